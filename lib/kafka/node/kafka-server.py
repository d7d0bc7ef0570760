#!/usr/bin/env python3
# kafka-server ACTION
# Answers a roll-out's questions about the server in this container.
#   ready [--wait SECONDS] [--explain] [--without HOST]...   exits 0 when it is ready;
#                     with --explain, also fails for problems that must not block the deploy that fixes them
#   may-stop          exits 0 when the cluster can do without it, and 75 when it cannot yet
#   leads             exits 0 on the active controller
#   describe          prints its release, free space and role
#   check FOLDER      exits 0 when it would start with the files in FOLDER
#   upgrade VERSION   exits 0 when VERSION can read its metadata
import argparse
import contextlib
import hashlib
import os
import re
import subprocess
from pathlib import Path

import kafka_cluster as cluster
import kafka_logs as logs
import kafka_write_stop as write_stop
from kafka_cluster import CONTROLLERS, Member
from kafka_partitions import Partition, some
from kafka_protocol import Connection, NoAnswer
from kafka_room import size
from node_command import NOT_YET, CommandError, is_only_asked, main, until

CHECK_PASSED = Path("/run/brokers/check-passed")


def ready(*words: str) -> None:
    parser = argparse.ArgumentParser("kafka-node ready")
    parser.add_argument("--wait", type=int, default=0)
    parser.add_argument("--explain", action="store_true")
    parser.add_argument("--without", action="append", default=[])
    options = parser.parse_args(words)
    until(options.wait, lambda: assert_serves(cluster.myself(), options.without))
    if options.explain and cluster.myself() not in CONTROLLERS and "IGNORE_ALARMS" not in os.environ:
        assert_takes_writes()


def describe_segments() -> str:
    """Kafka deletes a partition's open segment only when the newest message in it has expired."""
    closed = active = 0
    for name in logs.partitions_on(logs.DATA):
        # Retention may delete a segment meanwhile.
        with contextlib.suppress(FileNotFoundError):
            sizes = [each.stat().st_size for each in logs.files_in(logs.DATA / name, logs.SEGMENT)]
            closed, active = closed + sum(sizes[:-1]), active + sum(sizes[-1:])
    return f"closed segments hold {size(closed)}, and open segments {size(active)}"


def assert_takes_writes() -> None:
    if cluster.FULL.exists():
        room = cluster.room()
        raise CommandError(
            f"stops all producers, since its disk has {size(room.free)} free and needs {size(room.ample)}: "
            + describe_segments(),
            cause="disk-full",
        )
    broker, me = cluster.myself().connect(), cluster.myself().id
    if orphans := [each for each in cluster.partitions(broker) if me in each.replicas and each.leader < 0]:
        reason = f"no broker leads {some(orphans)}: start the other brokers with a replica"
        raise CommandError(reason, cause="waiting")


def assert_serves(me: Member, without: list[str]) -> None:
    connection = cluster.connect_to_own()
    if me not in CONTROLLERS:
        if me.id not in cluster.serving(connection):
            raise CommandError("the controllers have fenced this broker", cause="waiting")
        return
    try:
        quorum = cluster.quorum()
    except NoAnswer:
        # It is not this controller's fault if the excluded hosts prevent a majority.
        if 2 * sum(each.host not in without for each in CONTROLLERS) > len(CONTROLLERS):
            raise
        return
    if me.id not in quorum.caught_up():
        raise CommandError("the controller has not caught up as a voter", cause="waiting")


def may_stop() -> None:
    me = cluster.myself()
    # Nothing relies on a server that has not started.
    if cluster.WAITING.exists():
        return
    if me in CONTROLLERS:
        assert_majority_without(me)
        return
    assert_in_sync_without(me)
    if "admissionSeconds" in cluster.DECLARED and not is_only_asked():
        cluster.await_admission()
        assert_in_sync_without(me)


def assert_majority_without(me: Member) -> None:
    """Lets a controller stop if the others that caught up are a majority, or if no others are declared."""
    # Controllers that have left in the same deploy would count against the majority forever.
    if not is_only_asked():
        until(30, cluster.remove_old_voters)
    quorum = cluster.quorum()
    voters, others = len(quorum.voters), len(quorum.caught_up() - {me.id})
    if len(CONTROLLERS) > 1 and 2 * others <= voters:
        message = f"only {others} other of {voters} controllers caught up, which is not a majority"
        raise CommandError(message, NOT_YET)


def assert_in_sync_without(me: Member) -> None:
    """Lets a broker stop if no partition falls below its minimum, except those with no spare replica."""
    broker = me.connect()
    own = [each for each in cluster.partitions(broker) if me.id in each.in_sync]
    least = cluster.minimum_in_sync(broker, own)
    tight = [each for each in own if len(each.in_sync) <= least[each.topic]]
    if len(cluster.BROKERS) > 1 and (tight or cluster.REPLICATING.exists()):
        assert_replicated()
    if needed := [each for each in tight if least[each.topic] < len(each.replicas)]:
        raise CommandError(f"{some(needed)} would have too few replicas in sync", NOT_YET)


def assert_replicated() -> None:
    """Runs the program that knows the declared topics, which a controller's container does not have."""
    command = ["/opt/brokers/bin/kafka-replicas", "may-stop"]
    result = subprocess.run(command, capture_output=True, text=True, check=False)
    if result.returncode:
        raise CommandError(result.stderr.strip(), result.returncode)


def leads() -> None:
    if cluster.quorum().leader != cluster.myself().id:
        raise CommandError("another controller is active")


def describe() -> None:
    me = cluster.myself()
    facts = [f"Kafka {cluster.release()}", f"{me.role} {me.id}", f"{size(cluster.room().free)} free"]
    # Free space matters most when the server does not respond.
    with contextlib.suppress(CommandError):
        if me in CONTROLLERS:
            facts.append("active" if cluster.quorum().leader == me.id else "standby")
        else:
            facts.append(broker_role(me.connect(), me))
    print(", ".join(facts))


def broker_role(broker: Connection, me: Member) -> str:
    partitions = cluster.partitions(broker)
    own = [each for each in partitions if me.id in each.replicas]
    led, behind = sum(each.leader == me.id for each in own), sum(me.id not in each.in_sync for each in own)
    role = f"leads {led} of its {len(own)} partitions, {behind} out of sync"
    problems = cluster_problems(broker, partitions)
    return f"{role}; cluster: {', '.join(problems)}" if problems else role


def cluster_problems(broker: Connection, partitions: list[Partition]) -> list[str]:
    """Counts the partitions of all brokers that are less safe than they should be."""
    short = [each for each in partitions if len(each.in_sync) < len(each.replicas)]
    least = cluster.minimum_in_sync(broker, short)
    counts = {
        "under-replicated": len(short),
        "under minimum": sum(
            len(each.in_sync) < min(least[each.topic], len(each.replicas)) for each in short
        ),
        "without leader": sum(each.leader < 0 for each in partitions),
        "with a single replica": sum(len(each.replicas) == 1 < len(cluster.BROKERS) for each in partitions),
    }
    stopped = ["producers stopped for a full disk"] if write_stop.is_on(broker) else []
    return [f"{count} {problem}" for problem, count in counts.items() if count] + stopped


def check(folder: str) -> None:
    properties = Path(folder + str(cluster.PROPERTIES))
    if properties.read_bytes() == cluster.PROPERTIES.read_bytes():
        return
    # A deploy does not repeat the check that its plan has passed.
    digest = hashlib.sha256(properties.read_bytes()).hexdigest()
    if CHECK_PASSED.exists() and CHECK_PASSED.read_text() == digest:
        return
    # This tool parses the file as the server does. Exit code 1 is no use: it also covers the disk.
    command = [*cluster.JAVA_TOOL, "kafka.tools.StorageTool", "info", "--config", str(properties)]
    result = subprocess.run(command, capture_output=True, text=True, check=False)
    if result.returncode not in (0, 1):
        raise CommandError("the configuration check was killed: deploy again, or free memory on the host")
    if reasons := re.findall(r"(?m)^(?:Exception in thread \S+|Caused by:) [\w.$]+: (.*)$", result.stderr):
        raise CommandError(f"Kafka rejects the properties: {reasons[-1]}")
    with contextlib.suppress(OSError):
        CHECK_PASSED.touch(0o600)
        CHECK_PASSED.write_text(digest)


def upgrade(version: str) -> None:
    running = cluster.release()
    if cluster.series_of(version) >= cluster.series_of(running):
        return
    used, known = cluster.metadata_levels(cluster.myself().connect())
    if used >= known:
        raise CommandError(f"Kafka {version} cannot read the metadata of {running}: keep that version")


main(
    {
        "ready": ready,
        "may-stop": may_stop,
        "leads": leads,
        "describe": describe,
        "check": check,
        "upgrade": upgrade,
    }
)

#!/usr/bin/env python3
# kafka-node ACTION
# Answers a roll-out's questions about the server in this container.
#   ready [--wait SECONDS] [--explain] [--without HOST]...   exits 0 when it serves
#   may-stop          exits 0 when the cluster can do without it, and 75 when it cannot yet
#   leads             exits 0 on the active controller
#   describe          prints its release and role
#   check FOLDER      exits 0 when it would start with the files in FOLDER
#   upgrade VERSION   exits 0 when VERSION can read its metadata
import argparse
import re
import subprocess
from pathlib import Path

import kafka_cluster as cluster
from kafka_cluster import CONTROLLERS, Member
from kafka_protocol import NoAnswer
from node_command import NOT_YET, Trouble, main, until


def ready(*words: str) -> None:
    parser = argparse.ArgumentParser("kafka-node ready")
    parser.add_argument("--wait", type=int, default=0)
    parser.add_argument("--explain", action="store_true")
    parser.add_argument("--without", action="append", default=[])
    options = parser.parse_args(words)
    until(options.wait, lambda: assert_serves(cluster.myself(), options.without))


def assert_serves(me: Member, without: list[str]) -> None:
    try:
        raise Trouble(cluster.WAITING.read_text())
    except FileNotFoundError:
        connection = me.connect()
    if me not in CONTROLLERS:
        if cluster.registered(connection).get(me.id, {"IsFenced": True})["IsFenced"]:
            raise Trouble("the controllers have fenced this broker")
        return
    try:
        quorum = cluster.quorum()
    except NoAnswer:
        # The trouble is not its own if the excluded hosts keep a majority from forming.
        if 2 * sum(each.host not in without for each in CONTROLLERS) > len(CONTROLLERS):
            raise
        return
    if me.id not in quorum.caught_up():
        raise Trouble("the controller has not caught up as a voter")


def may_stop() -> None:
    me = cluster.myself()
    if me in CONTROLLERS:
        assert_majority_without(me)
        return
    assert_in_sync_without(me)
    if "admissionSeconds" in cluster.DECLARED:
        cluster.await_admission()
        assert_in_sync_without(me)


def assert_majority_without(me: Member) -> None:
    """Lets a controller stop if the others that caught up are a majority, or never could be."""
    # Controllers that have left in the same deploy would count against the majority for ever.
    until(30, cluster.remove_former_voters)
    quorum = cluster.quorum()
    voters, others = len(quorum.voters), len(quorum.caught_up() - {me.id})
    if voters > 2 and 2 * others <= voters:
        raise Trouble(f"only {others} other of {voters} controllers caught up, which is no majority", NOT_YET)


def assert_in_sync_without(me: Member) -> None:
    """Lets a broker stop if no partition falls under its minimum, but those with no replica to spare."""
    broker = me.connect()
    own = [each for each in cluster.partitions(broker) if me.id in each.in_sync]
    settings = cluster.configs(broker, cluster.TOPIC, {each.topic for each in own}, ["min.insync.replicas"])
    least = {topic: int(values[0]["Value"]) for topic, values in settings.items()}
    if needed := [each for each in own if len(each.in_sync) <= least[each.topic] < len(each.replicas)]:
        raise Trouble(f"{cluster.some(needed)} would have too few replicas in sync", NOT_YET)


def leads() -> None:
    if cluster.quorum().leader != cluster.myself().id:
        raise Trouble("another controller is active")


def describe() -> None:
    me = cluster.myself()
    if me in CONTROLLERS:
        role = "active" if cluster.quorum().leader == me.id else "standby"
    else:
        own = [each for each in cluster.partitions(me.connect()) if me.id in each.replicas]
        led, behind = (
            sum(each.leader == me.id for each in own),
            sum(me.id not in each.in_sync for each in own),
        )
        role = f"leads {led} of its {len(own)} partitions, {behind} out of sync"
    print(f"Kafka {cluster.release()}, {me.role} {me.id}, {role}")


def check(folder: str) -> None:
    if Path(folder, "etc/kafka/tls.pem").exists():
        program = Path(__file__).with_name("kafka-certificate")
        if subprocess.run([program, "check", folder], check=False).returncode:
            raise SystemExit(1)
    properties = Path(folder + str(cluster.PROPERTIES))
    if properties.read_bytes() == cluster.PROPERTIES.read_bytes():
        return
    # This tool parses the file as the server does. Its exit code also tells of the disk.
    command = [*cluster.JAVA_TOOL, "kafka.tools.StorageTool", "info", "--config", str(properties)]
    told = subprocess.run(command, capture_output=True, text=True, check=False).stderr
    if reasons := re.findall(r"(?m)^(?:Exception in thread \S+|Caused by:) [\w.$]+: (.*)$", told):
        raise Trouble(f"Kafka refuses the properties: {reasons[-1]}")


def upgrade(version: str) -> None:
    running = cluster.release()
    if cluster.series_of(version) >= cluster.series_of(running):
        return
    used, known = cluster.metadata_levels(cluster.myself().connect())
    if used >= known:
        raise Trouble(f"Kafka {version} cannot read the metadata of {running}: keep that version")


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

#!/usr/bin/env python3
# kafka-replicas ACTION
# Moves replicas between brokers, and prints what it has moved.
#   place           gives topics their replication factor on the declared brokers, and rebalances if asked to;
#                   reverts an unfinished shrink; then raises the minimum of replicas in sync,
#                   and reverts the configs that weaken durability
#   may-stop        exits 75 while partitions that need this broker are missing replicas; starts `replicate`
#   replicate       adds those replicas, and changes nothing else
#   leave HOST...   empties the brokers of these hosts; exits 3 if it has moved nothing and cannot
#   settle          waits for replicas to catch up, and elects the preferred leaders
#   progress        prints the bytes that the recorded moves have copied, and have left
#   warnings        prints lines for `status` about unfinished moves, and unread messages near their expiry
import contextlib
import fcntl
import json
import subprocess
from collections.abc import Iterator
from pathlib import Path

import kafka_cluster as cluster
import kafka_durability as durability
import kafka_expiry
import kafka_move_record as record
import kafka_moves as moves
import kafka_replication as replication
from kafka_cluster import BROKER, BROKERS, REPLICATING, TOPIC, Member
from kafka_moves import broker
from kafka_partitions import Partition, some
from kafka_placement import Placement, planned
from kafka_protocol import Message
from kafka_replication import MINIMUM
from kafka_room import size
from node_command import NOT_YET, UNCHANGED, CommandError, is_only_asked, main, until

DECLARED: Message = json.loads(Path("/etc/kafka/declared.json").read_text())
# Partitions that move at the same time. Their copying competes with clients.
BATCH = 20
CATCH_UP_SECONDS, REST_SECONDS = 300, 60


def default_minimum() -> int:
    return replication.read_default_minimum(broker())


def plan(staying: list[Member], rebalance: bool) -> tuple[Placement, Placement]:
    """Returns the placement once the present moves are done, and its changes."""
    connection = broker()
    registered = cluster.registered(connection)
    if down := [each for each in staying if registered.get(each.id, {"IsFenced": True})["IsFenced"]]:
        raise CommandError(f"{some(down)} is not ready")
    partitions = replication.read_settled(connection)
    exact, at_least, _ = replication.read_factors(connection, DECLARED, partitions)
    before = {each.key: each.replicas for each in partitions}
    racks = {each.id: registered[each.id]["Rack"] or "" for each in staying}
    origins = record.find_origins(before, set(racks))
    try:
        after = origins | planned(before | origins, racks, exact, rebalance, at_least)
    except ValueError as error:
        raise CommandError(f"{error}: deploy a lower replicationFactor first, or keep the hosts") from None
    changes = {key: ids for key, ids in after.items() if ids != before[key]}
    if offline := [each for each in partitions if each.leader < 0 and each.key in changes]:
        raise CommandError(f"{some(offline)} cannot move without a leader: start the brokers that have it")
    return before, changes


def await_rest() -> None:
    """Waits briefly for reassignments by an operator, and fails if they continue."""

    def assert_at_rest() -> None:
        if moving := moves.under_way():
            names = some(f"{topic}-{number}" for topic, number in moving)
            left = size(moves.bytes_to_copy(moving, {}).total())
            raise CommandError(
                f"{names} must finish an earlier move, with {left} to copy: deploy again later"
            )

    until(REST_SECONDS, assert_at_rest)


def move(before: Placement, changes: Placement) -> None:
    items = list(changes.items())
    for first in range(0, len(items), BATCH):
        moves.move_together(before, dict(items[first : first + BATCH]))
    numbers: dict[str, list[int]] = {}
    for (topic, number), replicas in items:
        old, new = set(before[topic, number]), set(replicas)
        ways = [
            f"{way} broker {', '.join(map(str, sorted(ids)))}"
            for way, ids in (("off", old - new), ("to", new - old))
            if ids
        ]
        if ways:
            numbers.setdefault(f"moved {topic} {' '.join(ways)}", []).append(number)
    for deed, each in numbers.items():
        print(f"{deed}: partitions {', '.join(map(str, each))}")


def apply_minimum() -> None:
    """Raises the minimum once the replicas exist. Internal topics keep the one they were created with."""
    wanted, partitions = DECLARED["minInSyncReplicas"], cluster.partitions(broker())
    own = cluster.configs(broker(), TOPIC, {each.topic for each in partitions if each.internal}, [MINIMUM])
    for name, (config,) in own.items():
        if config["ConfigSource"] == moves.SET_ON_TOPIC and int(config["Value"]) < wanted:
            cluster.alter_configs([cluster.config_change(TOPIC, name, {MINIMUM: str(wanted)})])
            print(f"set {MINIMUM} of {name} to {wanted}")
    if default_minimum() == wanted:
        return
    cluster.alter_configs([cluster.config_change(BROKER, "", {MINIMUM: str(wanted)})])
    print(f"set {MINIMUM} to {wanted}")
    reverted = {each.owner for each in durability.find_in_topics(broker(), DECLARED) if each.name == MINIMUM}
    others = {each.topic for each in partitions} - own.keys() - reverted
    settings = cluster.configs(broker(), TOPIC, others, [MINIMUM])
    for name, (config,) in settings.items():
        if config["ConfigSource"] == moves.SET_ON_TOPIC and int(config["Value"]) < wanted:
            print(f"topic {name} keeps its own {MINIMUM} of {config['Value']}: raise it in its config")


def place() -> None:
    def planning() -> tuple[Placement, Placement]:
        return until(30, lambda: plan(BROKERS, DECLARED["rebalance"]))

    # An operator's move that blocks nothing is left to finish.
    is_unfinished = moves.UNTHROTTLING.exists() or record.read_valid(until(30, moves.under_way))
    if planning()[1] or default_minimum() < DECLARED["minInSyncReplicas"] or is_unfinished:
        with moves.take_over():
            moves.resume({each.id for each in BROKERS})
            await_rest()
            before, changes = planning()
            if changes:
                moves.assert_room(before, changes)
                record.add(before, changes, {each.id for each in BROKERS})
                cluster.await_admission()
                move(before, changes)
            elect_preferred()
    # Also ends a cancelled shrink that has yet to move its first replica.
    moves.OWNER.unlink(missing_ok=True)
    record.RECORD.unlink(missing_ok=True)
    until(60, apply_minimum)
    until(60, assert_minimum_known)
    durability.revert(DECLARED)
    until(60, lambda: replication.record_factors(broker(), DECLARED, replication.read_settled(broker())))


def assert_minimum_known() -> None:
    if default_minimum() != DECLARED["minInSyncReplicas"]:
        raise CommandError(f"the broker has not got the new {MINIMUM}: deploy again")


def find_at_risk() -> list[Partition]:
    """Lists the partitions that are missing replicas, and would take no writes without this broker."""
    connection, me = broker(), cluster.myself().id
    partitions = cluster.partitions(connection)
    factors = replication.read_factors(connection, DECLARED, partitions)
    # A single host restarts before its topics are copied.
    if factors.is_growing:
        return []
    own = [each for each in factors.find_short(partitions) if me in each.in_sync]
    least = cluster.minimum_in_sync(connection, own)
    return [each for each in own if len(each.in_sync) <= least[each.topic]]


def may_stop() -> None:
    """Copies in the background, since a roll-out asks again, and waits while the replicas make progress."""
    with REPLICATING.open("a+") as log:
        try:
            fcntl.flock(log, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise CommandError("missing replicas are being added", NOT_YET) from None
        if not (short := find_at_risk()):
            REPLICATING.unlink()
            return
        reason = f"{some(short)} must get the missing replicas first"
        if not is_only_asked():
            reason = ": ".join([reason, *REPLICATING.read_text().splitlines()[-1:]])
            log.truncate(0)
            # The process holds the lock through its standard error.
            command, nothing = ["/opt/brokers/bin/kafka-replicas", "replicate"], subprocess.DEVNULL
            subprocess.Popen(command, stdin=nothing, stdout=nothing, stderr=log, start_new_session=True)
    raise CommandError(reason, NOT_YET)


def replicate() -> None:
    await_rest()
    with moves.take_over():
        short = {each.key for each in find_at_risk()}
        before, planned_changes = plan(BROKERS, rebalance=False)
        changes = {key: ids for key, ids in planned_changes.items() if key in short}
        moves.assert_room(before, changes)
        move(before, changes)


def hand_over(before: Placement, staying: set[int]) -> None:
    """Moves leadership to the remaining brokers first, since a leaving broker's forwarded port closes
    early.
    """
    ordered = {key: sorted(ids, key=lambda each: each not in staying) for key, ids in before.items()}
    move(before, {key: ids for key, ids in ordered.items() if ids != before[key]})
    elect_preferred()


@contextlib.contextmanager
def report_as_unchanged() -> Iterator[None]:
    try:
        yield
    except CommandError as failure:
        raise CommandError(str(failure), UNCHANGED) from None


def leave(*hosts: str) -> None:
    staying = [each for each in BROKERS if each.host not in hosts]
    # A deploy that cannot succeed leaves the moves of an earlier one alone.
    with report_as_unchanged():
        until(30, lambda: plan(staying, rebalance=False))
    with moves.take_over():
        moves.resume({each.id for each in staying})
        with report_as_unchanged():
            await_rest()
            before, changes = plan(staying, rebalance=False)
            moves.assert_room(before, changes)
        # A topic that is created in the meantime may be placed on a leaving broker.
        while changes:
            moves.assert_owner()
            record.add(before, changes, {each.id for each in staying})
            hand_over(before, {each.id for each in staying})
            move(before, changes)
            before, changes = until(60, lambda: plan(staying, rebalance=False))
    print(f"{hosts[0]} holds no replicas")


def assert_in_sync() -> None:
    if behind := [each for each in cluster.partitions(broker()) if len(each.in_sync) < len(each.replicas)]:
        raise CommandError(f"replicas of {some(behind)} are still catching up")


def elect_preferred() -> None:
    def elect() -> None:
        connection = broker()
        cluster.elect(
            connection, [each for each in cluster.partitions(connection) if each.leader != each.replicas[0]]
        )

    until(60, elect)


def settle() -> None:
    try:
        until(CATCH_UP_SECONDS, assert_in_sync)
    except CommandError as failure:
        print(failure)
    cluster.await_admission()
    elect_preferred()


def print_progress() -> None:
    print(moves.describe_progress())


def warn() -> None:
    with contextlib.suppress(CommandError):
        for line in kafka_expiry.describe(cluster.connect_to_own()):
            print(line)
    if progress := moves.describe_progress():
        state = "is moving replicas" if moves.under_way() else "has not finished, and no replica is moving"
        print(f"a deploy {state}: {progress}. If it was cancelled, deploy to finish or revert the move.")


main(
    {
        "place": place,
        "may-stop": may_stop,
        "replicate": replicate,
        "leave": leave,
        "settle": settle,
        "progress": print_progress,
        "warnings": warn,
    }
)

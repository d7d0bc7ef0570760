#!/usr/bin/env python3
# kafka-replicas ACTION
# Moves replicas between brokers, and prints what it has moved.
#   place           gives topics their replication factor on the declared brokers, and rebalances if asked to
#   leave HOST...   empties the brokers of these hosts; exits 3 if it has moved nothing and cannot
#   settle          waits for replicas to catch up, and returns the lead to the preferred ones
import json
from pathlib import Path

import kafka_cluster as cluster
from kafka_cluster import BROKERS, Member, Partition
from kafka_placement import Placement, planned
from kafka_protocol import Connection, Message
from node_command import UNCHANGED, Trouble, main, until

DECLARED: Message = json.loads(Path("/etc/kafka/declared.json").read_text())
# Partitions that move at the same time. Their copying competes with clients.
BATCH = 20
MOVE_SECONDS = 24 * 3600
CATCH_UP_SECONDS = 300
TIMEOUT_MILLISECONDS = 60_000


def broker() -> Connection:
    return cluster.myself().connect()


def assert_at_rest() -> None:
    moving = broker().ask("ListPartitionReassignments", TimeoutMs=TIMEOUT_MILLISECONDS)["Topics"]
    if moving:
        raise Trouble(f"replicas of {cluster.some(each['Name'] for each in moving)} are still moving")


def placement(partitions: list[Partition]) -> Placement:
    return {(each.topic, each.number): each.replicas for each in partitions}


def plan(staying: list[Member], rebalance: bool) -> tuple[Placement, Placement]:
    """Returns the present placement, and its changes."""
    connection = broker()
    partitions, registered = cluster.partitions(connection), cluster.registered(connection)
    if down := [each for each in staying if registered.get(each.id, {"IsFenced": True})["IsFenced"]]:
        raise Trouble(f"{cluster.some(down)} does not serve")
    least = DECLARED["replicationFactor"]
    factors = {each.topic: least for each in partitions if each.internal and len(each.replicas) < least}
    factors |= {
        each["name"]: each["replicationFactor"] for each in DECLARED["topics"] if "replicationFactor" in each
    }
    racks = {each.id: registered[each.id]["Rack"] or "" for each in staying}
    try:
        changes = planned(placement(partitions), racks, factors, rebalance)
    except ValueError as error:
        raise Trouble(f"{error}: deploy a lower replicationFactor first, or keep the hosts") from None
    if offline := [each for each in partitions if each.leader < 0 and (each.topic, each.number) in changes]:
        raise Trouble(f"{cluster.some(offline)} cannot move without a leader: start the brokers that have it")
    return placement(partitions), changes


def move(before: Placement, changes: Placement) -> None:
    moves = list(changes.items())
    for first in range(0, len(moves), BATCH):
        move_together(dict(moves[first : first + BATCH]))
    numbers: dict[str, list[int]] = {}
    for (topic, number), replicas in moves:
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


def move_together(batch: Placement) -> None:
    topics: dict[str, list[Message]] = {}
    for (topic, number), replicas in batch.items():
        topics.setdefault(topic, []).append({"PartitionIndex": number, "Replicas": replicas})
    request = [{"Name": name, "Partitions": partitions} for name, partitions in topics.items()]
    until(
        60,
        lambda: broker().ask("AlterPartitionReassignments", TimeoutMs=TIMEOUT_MILLISECONDS, Topics=request),
    )

    def assert_moved() -> None:
        assert_at_rest()
        # A partition that is gone has no replicas to move.
        now = placement(cluster.partitions(broker()))
        if any(now.get(key, replicas) != replicas for key, replicas in batch.items()):
            raise Trouble(f"replicas of {cluster.some(topics)} are still moving")

    until(MOVE_SECONDS, assert_moved)


def place() -> None:
    until(MOVE_SECONDS, assert_at_rest)
    before, changes = until(30, lambda: plan(BROKERS, DECLARED["rebalance"]))
    if changes:
        cluster.await_admission()
        move(before, changes)
        elect_preferred()


def hand_over(before: Placement, staying: set[int]) -> None:
    """Lets staying brokers lead at once, since a forwarded port goes before its broker is empty."""
    ordered = {key: sorted(ids, key=lambda each: each not in staying) for key, ids in before.items()}
    move(before, {key: ids for key, ids in ordered.items() if ids != before[key]})
    elect_preferred()


def leave(*hosts: str) -> None:
    staying = [each for each in BROKERS if each.host not in hosts]
    until(MOVE_SECONDS, assert_at_rest)
    try:
        before, changes = plan(staying, rebalance=False)
    except Trouble as trouble:
        raise Trouble(str(trouble), UNCHANGED) from None
    hand_over(before, {each.id for each in staying})
    # A topic that is made meanwhile may land on a leaving broker.
    while changes:
        move(before, changes)
        before, changes = until(60, lambda: plan(staying, rebalance=False))
    print(f"{hosts[0]} holds no replicas")


def assert_in_sync() -> None:
    if behind := [each for each in cluster.partitions(broker()) if len(each.in_sync) < len(each.replicas)]:
        raise Trouble(f"replicas of {cluster.some(behind)} are still catching up")


def elect_preferred() -> None:
    until(60, lambda: cluster.elect(broker()))


def settle() -> None:
    try:
        until(CATCH_UP_SECONDS, assert_in_sync)
    except Trouble as trouble:
        print(trouble)
    cluster.await_admission()
    elect_preferred()


main({"place": place, "leave": leave, "settle": settle})

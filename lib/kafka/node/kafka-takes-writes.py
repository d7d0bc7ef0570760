#!/usr/bin/env python3
# kafka-takes-writes check
# Exits 0 if producers with acks=all can write to any partition that this broker knows, and prints the others.
# Otherwise prints the cause, and says why not.
# Producing would add records to the users' topics, so it asks the brokers that would acknowledge them.
import contextlib
import sys
from concurrent.futures import ThreadPoolExecutor
from typing import NoReturn

import kafka_cluster as cluster
import kafka_protocol as protocol
import kafka_write_stop as write_stop
from kafka_cluster import BROKERS, CONTROLLERS, Member
from node_command import CommandError, main

protocol.ANSWER_SECONDS = 5


def reject(cause: str, reason: str) -> NoReturn:
    """Prints the cause itself, since the modules of earlier releases do not."""
    print("cause:", cause, file=sys.stderr)
    raise CommandError(reason)


def answers(member: Member) -> bool:
    """Logs in, because the kernel accepts connections even for a server that hangs."""
    with contextlib.suppress(CommandError):
        return bool(member.connect())
    return False


def check() -> None:
    try:
        broker = cluster.connect_to_own()
    except CommandError:
        reject("not-serving", "no broker accepts clients")
    if write_stop.is_on(broker):
        reject("writes-rejected", "all producers are stopped, since a disk is nearly full")
    if write_stop.has(broker, write_stop.DENIAL):
        reject("writes-denied", "an ACL denies all users to write to any topic")
    members = [*BROKERS, *CONTROLLERS]
    with ThreadPoolExecutor(len(members)) as pool:
        alive = {each.id for each, answer in zip(members, pool.map(answers, members), strict=True) if answer}
    partitions = [each for each in cluster.partitions(broker) if not each.internal]
    least = cluster.minimum_in_sync(broker, partitions)
    # Only a controller takes a dead broker out of the in-sync replicas, which a leader waits for until then.
    has_quorum = 2 * sum(each.id in alive for each in CONTROLLERS) > len(CONTROLLERS)
    failing = [
        each
        for each in partitions
        if each.leader not in alive
        or len(alive.intersection(each.in_sync)) < min(least[each.topic], len(each.replicas))
        or not (has_quorum or alive.issuperset(each.in_sync))
    ]
    if not partitions and not has_quorum:
        reject("writes-rejected", "there is no topic, and no controller is active to create one")
    if not failing:
        return
    if failing == partitions:
        reject("writes-rejected", "no partition has a leader with enough in-sync replicas")
    # A working partition with one replica does not make up for the loss of all replicated ones.
    replicated = {str(each) for each in partitions if len(each.replicas) > 1}
    if replicated and replicated.issubset(map(str, failing)):
        reject("writes-rejected", "no replicated partition has a leader with enough in-sync replicas")
    print(f"{len(failing)} of {len(partitions)} partitions take no writes, such as {failing[0]}")


main({"check": check})

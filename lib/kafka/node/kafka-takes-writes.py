#!/usr/bin/env python3
# kafka-takes-writes check
# Exits 0 if producers with acks=all can write to any partition that this broker knows, or says why not.
import contextlib
import socket
from concurrent.futures import ThreadPoolExecutor

import kafka_cluster as cluster
import kafka_write_stop as write_stop
from kafka_cluster import BROKERS, CONTROLLERS, Member
from kafka_protocol import CONNECT_SECONDS
from node_command import CommandError, main


def listens(member: Member) -> bool:
    address = (member.address, member.port)
    with contextlib.suppress(OSError), socket.create_connection(address, CONNECT_SECONDS):
        return True
    return False


def check() -> None:
    members = [*BROKERS, *CONTROLLERS]
    with ThreadPoolExecutor(len(members)) as pool:
        alive = {each.id for each, answer in zip(members, pool.map(listens, members), strict=True) if answer}
    broker = cluster.connect_to_own()
    if write_stop.is_on(broker):
        raise CommandError("all producers are stopped, since a disk is nearly full")
    partitions = [each for each in cluster.partitions(broker) if not each.internal]
    least = cluster.minimum_in_sync(broker, partitions)
    # Only a controller takes a dead broker out of the in-sync replicas, which a leader waits for until then.
    can_shrink = 2 * sum(each.id in alive for each in CONTROLLERS) > len(CONTROLLERS)
    if partitions and not any(
        each.leader in alive
        and len(alive.intersection(each.in_sync)) >= min(least[each.topic], len(each.replicas))
        and (can_shrink or alive.issuperset(each.in_sync))
        for each in partitions
    ):
        raise CommandError("no partition has a leader with enough in-sync replicas")


main({"check": check})

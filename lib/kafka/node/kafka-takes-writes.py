#!/usr/bin/env python3
# kafka-takes-writes check
# Exits 0 if producers with acks=all can write to any partition that this broker knows, and prints the others.
# Otherwise prints the cause, and says why not.
# Producing would add records to the users' topics, so it asks the brokers that would acknowledge them.
import contextlib
import json
import socket
import ssl
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NoReturn

import kafka_client_listener as client_listener
import kafka_cluster as cluster
import kafka_protocol as protocol
import kafka_watchers as watchers
import kafka_write_stop as write_stop
from kafka_cluster import BROKERS, CONTROLLERS, Member
from kafka_partitions import Partition, some
from kafka_room import MIB, Room, size
from node_command import CommandError, main

protocol.ANSWER_SECONDS = watchers.ANSWER_SECONDS = 5
ESTABLISHED = "01"
MIN_FREE_LIMIT_MIB = 16


def reject(cause: str, reason: str) -> NoReturn:
    print("cause:", cause, file=sys.stderr)
    raise CommandError(reason)


def is_tls_failure(error: CommandError) -> bool:
    """An expired inter-node certificate prevents new connections. The brokers' open ones keep working."""
    return isinstance(error.__context__, ssl.SSLError)


def answers(member: Member) -> bool:
    """Sends a request, because the kernel accepts connections even for a server that hangs."""
    try:
        return bool(member.connect())
    except CommandError as error:
        if member in BROKERS and is_tls_failure(error):
            with contextlib.suppress(CommandError):
                return bool(client_listener.ClientConnection(member))
    return False


def connect() -> tuple[protocol.Connection, bool]:
    """Also returns whether brokers can open new connections to each other."""
    try:
        return cluster.connect_to_own(), True
    except CommandError as error:
        if is_tls_failure(error):
            users = json.loads(Path("/etc/kafka/declared.json").read_text())["users"]
            administrator = next(each for each in users if each["name"] == cluster.DECLARED["administrator"])
            with contextlib.suppress(CommandError):
                return client_listener.log_in(administrator), False
    reject("not-serving", "no broker accepts clients")


def find_disconnected(partitions: list[Partition]) -> set[str]:
    """Names this broker's partitions in which an in-sync follower has no open connection to the leader."""
    rows = [
        line.split() for table in Path("/proc/net").glob("tcp*") for line in table.read_text().splitlines()
    ]
    # Java lists IPv4 addresses at the end of IPv6 ones.
    links = [(row[1][-13:], row[2][-13:]) for row in rows if row[3] == ESTABLISHED]
    ports = {
        each.id: f"{socket.inet_aton(each.address)[::-1].hex()}:{each.port:04x}".upper() for each in BROKERS
    }
    me, leaders = cluster.myself().id, {remote for _, remote in links}
    followers = {remote[:8] for local, remote in links if local == ports[me]} - {ports[me][:8]}
    return {
        str(each)
        for each in partitions
        if me in each.in_sync
        and (
            len(followers) < len(each.in_sync) - 1
            if each.leader == me
            else ports.get(each.leader) not in leaders
        )
    }


def reject_for_full_disks() -> NoReturn:
    disks = watchers.answers(BROKERS, "room")
    full = {member.host: Room(*disk["room"]) for member, disk in disks.items() if disk["stopsProducers"]}
    if not full:
        reject(
            "writes-resuming", "all producers are still stopped, but no running broker reports a full disk"
        )
    for host in full:
        print("cause: disk-full", host, file=sys.stderr)
    room = min(full.values())
    limit = room.free // 2 // MIB
    raise CommandError(
        f"all producers are stopped, since the disk of {some(full)} is nearly full, "
        f"with {size(room.free)} free: they resume at {size(room.ample)}"
        + (f", or with diskFreeLimitMiB: {limit}" if limit >= MIN_FREE_LIMIT_MIB else "")
    )


def check() -> None:
    broker, can_reconnect = connect()
    if write_stop.is_on(broker):
        reject_for_full_disks()
    if write_stop.has(broker, write_stop.DENIAL):
        reject("writes-denied", "an ACL denies all users to write to any topic")
    members = [*BROKERS, *CONTROLLERS]
    with ThreadPoolExecutor(len(members)) as pool:
        alive = {each.id for each, answer in zip(members, pool.map(answers, members), strict=True) if answer}
    partitions = [each for each in cluster.partitions(broker) if not each.internal]
    least = cluster.minimum_in_sync(broker, partitions)
    # Only a controller takes a dead broker out of the in-sync replicas, which a leader waits for until then.
    has_quorum = 2 * sum(each.id in alive for each in CONTROLLERS) > len(CONTROLLERS)
    disconnected = set() if can_reconnect else find_disconnected(partitions)
    failing = [
        each
        for each in partitions
        if each.leader not in alive
        or str(each) in disconnected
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

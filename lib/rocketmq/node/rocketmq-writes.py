#!/usr/bin/env -S python3 -B
# rocketmq-writes ACTION
# Finds out whether a master that this host reaches can confirm messages.
#   check    sends a message to each, exits 0 if one confirms it, and says why the others do not
#   report   prints the answer for each broker group as a metric
#   await    for a starting proxy: waits while this host is cut off
#   watch    for a running proxy: ends it when this host is cut off, so that its clients connect to another
# A host is cut off if it reaches less than half of the hosts, and no master that can confirm messages.
import contextlib
import os
import signal
import socket
import sys
import threading
import time
from collections.abc import Collection
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

import rocketmq_remoting as remoting
from rocketmq_remoting import CLUSTER, Told, Trouble

BROKER_CONFIGURATION, WRITE_PERMISSION, PROXY_PORT = 26, 2, 8081
SEND, ROUTE = 10, 105
# A host counts as unreachable after this long, so that a pause of 5 s changes nothing.
SILENT_SECONDS = 7
OTHERS = [address for host, address in CLUSTER["nameServers"].items() if host != remoting.HOST]


class Obstacle(NamedTuple):
    reason: str
    cause: str = "writes-rejected"


def obstacle(address: str, status: Told, running: Collection[str]) -> Obstacle | None:
    """Says why a master confirms no message. `running` has the IP addresses of the brokers that answer."""
    settings = settings_of(address)
    if not int(settings["brokerPermission"]) & WRITE_PERMISSION:
        return Obstacle("has a read-only master", f"read-only {remoting.host_of(address)} {address}")
    if int(settings["startAcceptSendRequestTimeStamp"]) > time.time() * 1000:
        return Obstacle("has a full disk", "disk-full")
    is_elected = settings["enableControllerMode"] == "true"
    links = [
        link
        for link in status.get("haConnectionInfo") or []
        if link["addr"].strip("/").partition(":")[0] in running and (link["inSync"] or not is_elected)
    ]
    needed = (
        max(status["inSyncSlaveNums"], int(settings["minInSyncReplicas"]) - 1)
        if is_elected
        else int(settings["inSyncReplicas"]) - 1
    )
    return Obstacle("waits for a replica that does not answer") if len(links) < needed else None


def status_of(address: str) -> Told | None:
    with contextlib.suppress(OSError, Trouble):
        return dict(remoting.told(address, remoting.HA_STATUS, signed=True, seconds=2))
    return None


def settings_of(address: str) -> dict[str, str]:
    _, body = remoting.ask(address, BROKER_CONFIGURATION, signed=True)
    return dict(line.split("=", 1) for line in body.decode().splitlines() if "=" in line)


def send_message(group: str, address: str) -> Obstacle | None:
    """Sends to the topic that deploys write to. A cluster without a roll-out does not have it."""
    fields = {
        **dict.fromkeys(("producerGroup", "topic"), remoting.PROBE),
        **dict.fromkeys(("queueId", "sysFlag", "flag", "reconsumeTimes"), 0),
        **{"defaultTopic": "TBW102", "defaultTopicQueueNums": 1, "bornTimestamp": int(time.time() * 1000)},
    }
    try:
        header, _ = remoting.ask(address, SEND, fields, b"checked", signed=True, seconds=8)
    except OSError:
        return Obstacle("confirms no message in time")
    if header["code"] not in (0, remoting.NO_SUCH_TOPIC):
        return Obstacle(f"rejects messages: {remoting.reason(header)}")
    # Clients send only to the brokers that the name server lists as writable.
    with contextlib.suppress(OSError, Trouble):
        route = remoting.told(CLUSTER["nameServers"][remoting.HOST], ROUTE, {"topic": remoting.PROBE})
        if group in [its["brokerName"] for its in route["queueDatas"] if not its["perm"] & WRITE_PERMISSION]:
            return Obstacle("has a read-only route", f"read-only-route {remoting.HOST} {group}")
    return None


def obstacles(sends: bool = False) -> dict[str, Obstacle | None]:
    """Asks all brokers at once, and returns the obstacle of each broker group."""
    brokers = remoting.brokers()
    with ThreadPoolExecutor(len(brokers)) as pool:
        statuses = dict(zip(brokers, pool.map(status_of, brokers), strict=True))

    def find_obstacle(group: str) -> Obstacle | None:
        own = {each: status for each in remoting.members(group).values() if (status := statuses[each])}
        running = [address.partition(":")[0] for address in own]
        found = []
        for address in (each for each in own if own[each]["master"]):
            with contextlib.suppress(OSError, KeyError):
                known = obstacle(address, own[address], running)
                found.append(known or (send_message(group, address) if sends else None))
        return None if None in found else next(iter(found), Obstacle("has no master"))

    with ThreadPoolExecutor(len(CLUSTER["groups"])) as pool:
        return dict(zip(CLUSTER["groups"], pool.map(find_obstacle, CLUSTER["groups"]), strict=True))


def check() -> None:
    failing = {group: found for group, found in obstacles(sends=True).items() if found}
    for found in failing.values():
        print("cause:", found.cause, file=sys.stderr)
    reasons = "; ".join(f"{group} {found.reason}" for group, found in failing.items())
    if len(failing) == len(CLUSTER["groups"]):
        raise Trouble(reasons)
    if not any(remoting.listens(f"{address}:{PROXY_PORT}") for address in CLUSTER["hosts"].values()):
        raise Trouble("no proxy runs")
    print(reasons)


def report() -> None:
    for group, reason in obstacles().items():
        print(f'brokers_rocketmq_takes_writes{{broker_group="{group}"}} {int(reason is None)}')


def is_cut_off(unreachable: int) -> bool:
    return 2 * unreachable > len(OTHERS) + 1 and all(obstacles().values())


def connect(address: str) -> socket.socket:
    host, port = address.split(":")
    return socket.create_connection((host, int(port)), SILENT_SECONDS)


def is_unreachable(address: str) -> bool:
    """A host that refuses the connection is reachable."""
    try:
        connect(address).close()
    except OSError as error:
        return not isinstance(error, ConnectionError)
    return False


def await_majority() -> None:
    with ThreadPoolExecutor(len(OTHERS) + 1) as pool:
        while is_cut_off(sum(pool.map(is_unreachable, OTHERS))):
            remoting.explain("its host is cut off from most other hosts, so it accepts no clients")
            time.sleep(1)
    remoting.explain("")


def follow(address: str, unreachable: set[str]) -> None:
    """Keeps a connection open. The kernel's keep-alive probes notice a silent host, and cost no CPU."""
    while True:
        try:
            with connect(address) as connection:
                unreachable.discard(address)
                connection.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
                connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPIDLE, 1)
                connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPINTVL, 1)
                connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPCNT, SILENT_SECONDS)
                connection.settimeout(None)
                connection.recv(1)
        except ConnectionError:
            unreachable.discard(address)
        except OSError:
            unreachable.add(address)
        time.sleep(1)


def watch() -> None:
    unreachable: set[str] = set()
    for address in OTHERS:
        threading.Thread(target=follow, args=(address, unreachable), daemon=True).start()
    while not is_cut_off(len(unreachable)):
        time.sleep(0.5)
    print("This host is cut off from most other hosts: the proxy ends, and starts again when they answer")
    sys.stdout.flush()
    # An orderly stop would keep the clients waiting for brokers that do not answer.
    os.kill(int(remoting.text_of("/run/rocketmq/pid")), signal.SIGKILL)


if __name__ == "__main__":
    remoting.main({"check": check, "report": report, "await": await_majority, "watch": watch}[sys.argv[1]])

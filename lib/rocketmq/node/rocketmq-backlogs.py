#!/usr/bin/env python3
# rocketmq-backlogs PORT COUNT
# Prints the COUNT largest lags of a consumer group on a topic, as `ProductCommands.backlogs` describes.
# PORT is the remoting port of the proxies.
import collections
import contextlib
import functools
import json
import re
import socket
import ssl
import sys
from concurrent.futures import ThreadPoolExecutor

import rocketmq_remoting as remoting
from rocketmq_remoting import CLUSTER, Told, Trouble

ALL_TOPICS, ALL_OFFSETS, ALL_GROUPS, CONSUMER_CONNECTIONS = 21, 43, 201, 203
CONSUMER_NOT_ONLINE = 206
CONNECT_SECONDS, ANSWER_SECONDS = 2, 5
PARALLEL_REQUESTS = 4
# The servers' own groups, and broadcasting groups, in which each client has its own offsets.
UNLISTED_GROUPS = re.compile("^CID_RMQ_SYS_|^CID_DefaultHeartBeatSyncerTopic|@broadcast$")

Lags = collections.Counter[tuple[str, str]]


def count_lags(broker: str) -> Lags:
    """Counts the unread messages on one broker, by consumer group and topic."""

    def read_table(code: int, name: str) -> Told:
        return dict(remoting.told(broker, code, signed=True, seconds=ANSWER_SECONDS)[name])

    existing = read_table(ALL_TOPICS, "topicConfigTable")
    # The offsets of a deleted group remain on slaves, and return when one becomes the master.
    groups = read_table(ALL_GROUPS, "subscriptionGroupTable")
    readers = collections.defaultdict(list)
    for key, offsets in read_table(ALL_OFFSETS, "offsetTable").items():
        topic, _, group = key.partition("@")
        if topic in existing and group in groups and not UNLISTED_GROUPS.search(group):
            readers[topic].append((group, offsets))
    lags = Lags()
    with ThreadPoolExecutor(PARALLEL_REQUESTS) as pool:
        answers = pool.map(lambda topic: remoting.read_bounds(broker, topic, ANSWER_SECONDS), readers)
        for topic, queues in zip(readers, answers, strict=True):
            if not queues:
                raise Trouble(f"{broker} does not describe the topic {topic}")
            for group, offsets in readers[topic]:
                for queue, (first, end) in queues.items():
                    lags[group, topic] += max(0, end - max(first, offsets.get(queue, 0)))
    return lags


def count_in_broker_group(name: str) -> tuple[str, Lags] | None:
    """Asks the master, or else a slave, whose offsets are a few seconds old. Returns who has answered."""
    master = None
    with contextlib.suppress(OSError, Trouble):
        master = remoting.registered(CLUSTER["nameServers"][remoting.HOST], name).get("0")
    for broker in sorted(remoting.members(name).values(), key=lambda each: each != master):
        with contextlib.suppress(OSError, Trouble):
            return broker, count_lags(broker)
    return None


def ask_over_tls(address: str, code: int, fields: Told) -> tuple[Told, bytes]:
    """Does not verify the certificate, which is issued for another name. The request holds no secret."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    host, port = address.split(":")
    with context.wrap_socket(socket.create_connection((host, int(port)), CONNECT_SECONDS)) as connection:
        connection.sendall(remoting.frame(code, fields, signed=True))
        return remoting.receive(connection)


def list_clients(address: str, group: str) -> set[str]:
    fields = {"consumerGroup": group}
    try:
        header, body = remoting.ask(address, CONSUMER_CONNECTIONS, fields, signed=True)
    except OSError:
        # A proxy with `tls.plain: false` closes a plain connection.
        header, body = ask_over_tls(address, CONSUMER_CONNECTIONS, fields)
    if header["code"] == CONSUMER_NOT_ONLINE:
        return set()
    if header["code"]:
        raise remoting.Refusal(address, header)
    return {each["clientId"] for each in json.loads(body)["connectionSet"]}


@functools.cache
def find_proxy(port: str) -> str | None:
    hosts = sorted(CLUSTER["hosts"], key=lambda host: host != remoting.HOST)
    return next(filter(remoting.listens, (f"{CLUSTER['hosts'][host]}:{port}" for host in hosts)), None)


def count_consumers(group: str, brokers: list[str], port: str) -> Told:
    """A broker knows only its direct clients. Each proxy knows the clients of all proxies."""
    if proxy := find_proxy(port):
        with contextlib.suppress(OSError, Trouble):
            clients = {client for server in [proxy, *brokers] for client in list_clients(server, group)}
            return {"consumers": len(clients)}
    return {}


def print_backlogs(port: str, count: str) -> None:
    with ThreadPoolExecutor(len(CLUSTER["groups"])) as pool:
        answers = dict(
            zip(CLUSTER["groups"], pool.map(count_in_broker_group, CLUSTER["groups"]), strict=True)
        )
    by_broker = dict(filter(None, answers.values()))
    if not by_broker:
        raise Trouble("no broker reports its offsets")
    brokers = list(by_broker)
    largest = [
        {"consumerGroup": group, "topic": topic, "messages": lag, **count_consumers(group, brokers, port)}
        for (group, topic), lag in sum(by_broker.values(), Lags()).most_common(int(count))
    ]
    missing = ", ".join(name for name, answer in answers.items() if answer is None)
    problem = {"problem": f"no broker of {missing} reports its offsets"} if missing else {}
    print(json.dumps({"largest": largest, **problem}))


remoting.main(lambda: print_backlogs(*sys.argv[1:]))

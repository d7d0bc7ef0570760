#!/usr/bin/env -S python3 -B
# rocketmq-report ACTION
# Prints the metrics of this server that RocketMQ does not provide, in Prometheus's text format.
#   masters     for a name server: whether each broker group has a master, and whether its controller leads
#   copies      for a broker: whether its disk is full; for a master also the size of its in-sync set
#   consumers   for a master: the lag, the offsets and the unread dead letters of each consumer group
# RocketMQ's own metric forgets the lag of a group whose consumers are all gone.
import collections
import contextlib
import functools
import os
import re
import sys

import rocketmq_remoting as remoting
from rocketmq_remoting import CLUSTER, HOST, Trouble

ALL_TOPICS, ALL_OFFSETS, ALL_GROUPS = 21, 43, 201
DEAD_LETTERS = "%DLQ%"
GROUP = os.environ.get("BROKER_GROUP", "")
# The servers' own groups, and broadcasting groups, in which each client has its own offsets.
UNLISTED_GROUPS = re.compile("^CID_RMQ_SYS_|^CID_DefaultHeartBeatSyncerTopic|@broadcast$")


def own() -> str:
    return remoting.members(GROUP)[HOST]


def is_master() -> bool:
    return bool(remoting.told(own(), remoting.HA_STATUS, signed=True)["master"])


def masters() -> None:
    for group in CLUSTER["groups"]:
        has_master = "0" in remoting.registered(CLUSTER["nameServers"][HOST], group)
        print(f'brokers_rocketmq_has_master{{broker_group="{group}"}} {int(has_master)}')
    # RocketMQ's own metric `role` sums up changes, and misses those before its page opens.
    if HOST in CLUSTER["controllers"]:
        with contextlib.suppress(OSError, Trouble):
            info = remoting.told(CLUSTER["controllers"][HOST], remoting.CONTROLLER_INFO)
            print("brokers_rocketmq_controller_active", int(info.get("isLeader") == "true"))


def in_sync() -> int:
    if CLUSTER["controllers"]:
        return len(remoting.copies(GROUP)["inSyncReplicas"])
    return sum(each == own() or remoting.copied_to(GROUP, each) for each in remoting.members(GROUP).values())


def copies() -> None:
    print("brokers_rocketmq_disk_full", int(bool(remoting.text_if_any(remoting.FULL))))
    # A full disk must be reported even while a server does not respond.
    with contextlib.suppress(OSError, Trouble):
        if is_master():
            print("brokers_rocketmq_in_sync_copies", in_sync())


@functools.cache
def bounds(topic: str) -> dict[str, tuple[int, int]]:
    return remoting.read_bounds(own(), topic)


def unread(topic: str, offsets: dict[str, int]) -> int:
    """Counts the stored messages from these offsets on. A queue without one counts whole."""
    queues = bounds(topic).items()
    return sum(max(0, end - max(first, offsets.get(queue, 0))) for queue, (first, end) in queues)


def consumers() -> None:
    if not is_master():
        return
    lags: collections.Counter[str] = collections.Counter()
    consumed: collections.Counter[str] = collections.Counter()
    readers = collections.defaultdict(list)
    # The offsets of a deleted group remain on slaves, and return when one becomes the master.
    groups = remoting.command(own(), ALL_GROUPS, {})["subscriptionGroupTable"]
    for key, offsets in remoting.command(own(), ALL_OFFSETS, {})["offsetTable"].items():
        topic, _, group = key.partition("@")
        readers[topic].append(offsets)
        if group in groups and not UNLISTED_GROUPS.search(group):
            lags[group] += unread(topic, offsets)
            consumed[group] += sum(offsets.values())
    dead = dict.fromkeys(lags, 0)
    for topic in remoting.command(own(), ALL_TOPICS, {})["topicConfigTable"]:
        if topic.startswith(DEAD_LETTERS):
            counts = [unread(topic, offsets) for offsets in readers[topic] or [{}]]
            dead[topic.removeprefix(DEAD_LETTERS)] = min(counts)
    for metric, values in ("consumer_lag", lags), ("consumer_offset", consumed), ("dead_letters", dead):
        for group, count in values.items():
            # A broker takes only letters, digits and %|_- in the name of a group.
            print(f'brokers_rocketmq_{metric}{{consumer_group="{group}"}} {count}')


remoting.main({"masters": masters, "copies": copies, "consumers": consumers}[sys.argv[1]])

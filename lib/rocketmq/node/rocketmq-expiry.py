#!/usr/bin/env -S python3 -B
# rocketmq-expiry ACTION
# Finds the consumer groups whose unread messages retention is about to delete, or has deleted.
#   warnings   for a name server: prints the lines of `status`, if it is the first name server that runs
#   report     for a master: prints the number of those messages as a metric
import bisect
import contextlib
import functools
import json
import os
import re
import sys
import time
from collections import defaultdict
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import NamedTuple

import rocketmq_remoting as remoting
from expiry_lines import NEAR, describe_first, describe_losses
from rocketmq_remoting import CLUSTER, HOST, Trouble

ALL_TOPICS, ALL_OFFSETS, ALL_GROUPS, OFFSET_AT_TIME = 21, 43, 201, 29
# The topics that the code lets each group read.
READERS = Path("/etc/rocketmq/readers.json")
DEAD_LETTERS = "%DLQ%"
# The servers' own groups, and broadcasting groups, in which each client has its own offsets.
UNLISTED_GROUPS = re.compile("^CID_RMQ_SYS_|^CID_DefaultHeartBeatSyncerTopic|@broadcast$")


class Unread(NamedTuple):
    """Counts the messages of a topic on one broker that a group has not read."""

    group: str
    topic: str
    hours: int
    expiring: int
    deleted: int
    # Takes several requests, so only `status` asks for it.
    find_minutes_left: Callable[[], int]


def list_readers(broker: str) -> Iterator[tuple[str, str, dict[str, int]]]:
    """Lists group, topic and offsets. Dead letters that no group reads count for their own group."""
    topics = remoting.told(broker, ALL_TOPICS, signed=True)["topicConfigTable"]
    # The offsets of a deleted group can remain.
    groups = remoting.told(broker, ALL_GROUPS, signed=True)["subscriptionGroupTable"]
    unread = {topic for topic in topics if topic.startswith(DEAD_LETTERS)}
    granted = json.loads(remoting.text_if_any(READERS) or "{}")
    stored = remoting.told(broker, ALL_OFFSETS, signed=True)["offsetTable"]
    # A group has no offsets before its first consumer connects. Afterwards they show which grants it uses.
    for group in granted.keys() - {key.split("@")[1] for key in stored}:
        stored |= {f"{topic}@{group}": {} for topic in granted[group]}
    for key, offsets in sorted(stored.items()):
        topic, _, group = key.partition("@")
        if topic in topics and group in groups and not UNLISTED_GROUPS.search(group):
            unread.discard(topic)
            yield group, topic, offsets
    for topic in sorted(unread):
        if (group := topic.removeprefix(DEAD_LETTERS)) in groups:
            yield group, topic, {}


def find(broker: str) -> Iterator[Unread]:
    hours = int(remoting.parse_settings(remoting.read_settings(broker))["fileReservedTime"])
    near, now = int(hours * 60 * (1 - NEAR)), time.time()
    read_bounds = functools.cache(lambda topic: remoting.read_bounds(broker, topic))

    @functools.cache
    def find_kept(topic: str, queue: str, minutes: int) -> int:
        """Returns the first offset that has not expired in so many minutes."""
        since = max(0, int((now + minutes * 60 - hours * 3600) * 1000))
        fields = {"topic": topic, "queueId": queue, "timestamp": since}
        return int(remoting.told(broker, OFFSET_AT_TIME, fields, signed=True)["offset"])

    def count_expired(topic: str, starts: dict[str, int], minutes: int) -> int:
        return sum(max(0, find_kept(topic, queue, minutes) - start) for queue, start in starts.items())

    for group, topic, offsets in list_readers(broker):
        queues = read_bounds(topic)
        starts = {queue: max(first, offsets.get(queue, 0)) for queue, (first, _) in queues.items()}
        behind = {queue: start for queue, start in starts.items() if start < queues[queue][1]}
        count = functools.partial(count_expired, topic, behind)
        deleted = sum(start - offsets.get(queue, start) for queue, start in starts.items())
        if count(near) or deleted:
            find_minutes_left = functools.partial(bisect.bisect_left, range(near), 1, key=count)
            yield Unread(group, topic, hours, count(near), deleted, find_minutes_left)


def describe_time(minutes: int) -> str:
    if minutes == 0:
        return "at any time"
    return f"in {minutes} minutes" if minutes < 120 else f"in {minutes // 60} hours"


def count_expiring(parts: list[Unread]) -> int:
    return sum(part.expiring for part in parts)


def describe(parts: list[Unread]) -> str:
    """Describes what a group has left of a topic on all masters."""
    group, topic, hours, *_ = parts[0]
    losses = describe_losses(sum(part.deleted for part in parts), count_expiring(parts))
    if count_expiring(parts):
        losses += f", the first {describe_time(min(part.find_minutes_left() for part in parts))}"
    subject, advice = "has not read messages of", "Start or add consumers"
    if topic == DEAD_LETTERS + group:
        subject, advice = "has unread dead letters in", "Read that topic"
    return (
        f"consumer group {group} {subject} topic {topic}, which keeps {hours} hours: "
        f"{losses}. {advice}, raise retentionHours, or delete the group if it is unused."
    )


def warn() -> None:
    name_servers = CLUSTER["nameServers"]
    if next(filter(remoting.listens, name_servers.values()), None) != name_servers[HOST]:
        return
    found = defaultdict(list)
    for group in CLUSTER["groups"]:
        # The status of its hosts reports a broker group that does not answer.
        with contextlib.suppress(OSError, Trouble):
            for unread in find(remoting.master_of(group)):
                found[unread.group, unread.topic].append(unread)
    for line in describe_first(list(found.values()), count_expiring, describe):
        print(line)


def report() -> None:
    own = remoting.members(os.environ["BROKER_GROUP"])[HOST]
    for each in find(own) if remoting.told(own, remoting.HA_STATUS, signed=True)["master"] else []:
        # A broker takes only letters, digits and %|_- in names.
        labels = f'consumer_group="{each.group}",topic="{each.topic}"'
        print(f"brokers_rocketmq_consumer_expiring{{{labels}}} {each.expiring + each.deleted}")


remoting.main({"warnings": warn, "report": report}[sys.argv[1]])

"""Finds the consumer groups whose unread messages retention is about to delete, or has deleted."""

import contextlib
import math
import time
from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping
from typing import NamedTuple

import kafka_cluster as cluster
import kafka_offsets
from drift_lines import replace_control_characters
from expiry_lines import NEAR, describe_first, describe_losses
from kafka_logs import BATCH_HEAD
from kafka_offsets import ANY_ERROR, CONSUMER, EARLIEST, LATEST, NO_EPOCH, Key, is_resumable, offsets
from kafka_protocol import VERSIONS, Connection, NoAnswer
from kafka_retention import POLICY, extent_of, words_of

VERSIONS.update(Fetch=12)
CONTROL_BATCH, NO_SESSION = 0x20, -1


class Retention(NamedTuple):
    milliseconds: float
    bytes: float

    def __str__(self) -> str:
        hours = self.milliseconds / 3_600_000
        age = f"{hours / 24:.3g} days" if hours >= 48 else f"{hours:.3g} hours"
        limits = {age: self.milliseconds, f"{self.bytes / 2**20:,.0f} MiB for each partition": self.bytes}
        return " or ".join(text for text, limit in limits.items() if limit < math.inf)


class Log(NamedTuple):
    """The offsets of a partition. The messages before `safe` are near their expiry."""

    leader: Connection
    first: int
    safe: int


class Unread(NamedTuple):
    """Counts the messages of a topic that a group has not read."""

    group: str
    topic: str
    retention: Retention
    expiring: int
    deleted: int

    def __str__(self) -> str:
        return (
            f"consumer group {replace_control_characters(self.group)} has not read messages of topic "
            f"{self.topic}, which keeps {self.retention}: {describe_losses(self.deleted, self.expiring)}. "
            "Start or add consumers, raise the retention, or delete the group if it is unused."
        )


def read_retentions(broker: Connection, topics: set[str]) -> dict[str, Retention]:
    """Leaves out the topics that never delete a message, or only by compaction."""
    found = {}
    names = [POLICY.config, "retention.ms", "retention.bytes"]
    for topic, configs in cluster.configs(broker, cluster.TOPIC, topics, names).items():
        policy, age, size = map({each["Name"]: each["Value"] for each in configs}.__getitem__, names)
        if "delete" in words_of(policy) and min(extent_of(age), extent_of(size)) < math.inf:
            found[topic] = Retention(extent_of(age), extent_of(size))
    return found


def read_logs(leader: Connection, limits: Mapping[Key, Retention]) -> Iterator[tuple[Key, Log]]:
    first, end = offsets(leader, limits, EARLIEST), offsets(leader, limits, LATEST)
    recent: dict[Key, int] = {}
    for age in {each.milliseconds for each in limits.values()}:
        keys = [key for key, each in limits.items() if each.milliseconds == age]
        recent |= offsets(leader, keys, int(max(0, time.time() * 1000 - NEAR * age)))
    sizes = cluster.read_sizes(leader) if any(each.bytes < math.inf for each in limits.values()) else {}
    for key in first.keys() & end.keys() & recent.keys():
        # Assumes messages of equal size.
        fitting = (end[key] - first[key]) * min(1, NEAR * limits[key].bytes / max(1, sizes.get(key, 0)))
        by_age = end[key] if recent[key] < 0 else recent[key]
        yield key, Log(leader, first[key], max(by_age, end[key] - int(fitting)))


def is_marker(leader: Connection, key: Key, offset: int) -> bool:
    """Whether an offset has the end of a transaction, which some clients never commit."""
    wanted = {"Partition": key[1], "FetchOffset": offset, "PartitionMaxBytes": 1}
    epochs = {"CurrentLeaderEpoch": NO_EPOCH, "LastFetchedEpoch": NO_EPOCH}
    topics = [{"Topic": key[0], "Partitions": [wanted | epochs]}]
    request = {"ReplicaId": CONSUMER, "SessionEpoch": NO_SESSION, "ForgottenTopicsData": [], "RackId": ""}
    answer = leader.ask("Fetch", ANY_ERROR, MaxBytes=1, Topics=topics, **request)
    batch = answer["Responses"][0]["Partitions"][0]["Records"]
    return bool(batch and BATCH_HEAD.unpack_from(batch)[5] & CONTROL_BATCH)


def find(broker: Connection) -> list[Unread]:
    """Looks at the groups that `broker` coordinates. Leaves out partitions whose leader does not answer."""
    stored = {
        group: own for group, own in kafka_offsets.committed(broker, ANY_ERROR).items() if is_resumable(group)
    }
    groups = kafka_offsets.add_unread_partitions(broker, stored, ANY_ERROR)
    led = kafka_offsets.list_leaders(broker, {key for own in groups.values() for key in own})
    retentions = read_retentions(broker, {topic for keys in led.values() for topic, _ in keys})
    logs: dict[Key, Log] = {}
    for member, keys in led.items():
        with contextlib.suppress(NoAnswer):
            limits = {key: retentions[key[0]] for key in keys if key[0] in retentions}
            logs.update(read_logs(member.connect(), limits))
    counts: dict[tuple[str, str], Counter[str]] = defaultdict(Counter)
    for group, positions in groups.items():
        for key in positions.keys() & logs.keys():
            leader, first, safe = logs[key]
            expiring = safe - max(first, positions[key])
            if expiring > 1 or (expiring == 1 and not is_marker(leader, key, safe - 1)):
                counts[group, key[0]]["expiring"] += expiring
            # A single deleted offset may have been a marker.
            if (deleted := first - stored[group].get(key, first)) > 1:
                counts[group, key[0]]["deleted"] += deleted
    return [
        Unread(group, topic, retentions[topic], each["expiring"], each["deleted"])
        for (group, topic), each in sorted(counts.items())
    ]


def describe(broker: Connection) -> list[str]:
    return describe_first(find(broker), lambda each: each.expiring, str)

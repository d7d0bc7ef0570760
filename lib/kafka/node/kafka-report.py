#!/usr/bin/env python3
# kafka-report disk | lag
# Prints the metrics of this broker that no MBean has, in Prometheus's text format.
#   disk   whether it stops all producers
#   lag    the lag of the consumer groups that it coordinates; each group has one such broker
import collections
import contextlib
from collections.abc import Collection

import kafka_cluster as cluster
from kafka_protocol import VERSIONS, Connection, NoAnswer
from node_command import main

Key = tuple[str, int]

VERSIONS.update(ListGroups=4, ListOffsets=7, OffsetFetch=8)
EARLIEST, LATEST, CONSUMER, NO_EPOCH = -2, -1, -1, -1
# One group or partition in trouble must not hide the others.
ANY_ERROR = tuple(range(-1, 256))


def disk() -> None:
    print("brokers_kafka_stops_producers", int(cluster.FULL.exists()))


def committed(broker: Connection) -> dict[str, dict[Key, int]]:
    """Returns the offsets of each group that the broker coordinates."""
    groups = broker.ask("ListGroups", ANY_ERROR, StatesFilter=[])["Groups"]
    if not groups:
        return {}
    return {
        group["GroupId"]: {
            (topic["Name"], each["PartitionIndex"]): each["CommittedOffset"]
            for topic in group["Topics"]
            for each in topic["Partitions"]
            if each["CommittedOffset"] >= 0
        }
        for group in broker.ask("OffsetFetch", ANY_ERROR, Groups=groups)["Groups"]
    }


def offsets(leader: Connection, keys: Collection[Key], time: int) -> dict[Key, int]:
    found = {}
    asked = {"CurrentLeaderEpoch": NO_EPOCH, "Timestamp": time}
    for topics in cluster.by_topic({key: {"PartitionIndex": key[1], **asked} for key in keys}):
        request = [{"Name": name, "Partitions": each} for name, each in topics.items()]
        for topic in leader.ask("ListOffsets", ANY_ERROR, ReplicaId=CONSUMER, Topics=request)["Topics"]:
            for each in topic["Partitions"]:
                if not each["ErrorCode"]:
                    found[topic["Name"], each["PartitionIndex"]] = each["Offset"]
    return found


def bounds(broker: Connection, keys: Collection[Key]) -> dict[Key, tuple[int, int]]:
    """Returns where partitions begin and end. Leaves out those whose leader does not answer."""
    found: dict[Key, tuple[int, int]] = {}
    partitions = [each for each in cluster.partitions(broker) if each.key in keys] if keys else []
    for member in cluster.BROKERS:
        if led := [each.key for each in partitions if each.leader == member.id]:
            with contextlib.suppress(NoAnswer):
                leader = member.connect()
                first, end = offsets(leader, led, EARLIEST), offsets(leader, led, LATEST)
                found |= {key: (first[key], end[key]) for key in first.keys() & end.keys()}
    return found


def label(text: str) -> str:
    """Escapes a name that a client has chosen."""
    return text.replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n")


def lag() -> None:
    broker = cluster.connect_to_own()
    groups = committed(broker)
    known = bounds(broker, {key for each in groups.values() for key in each})
    for group, positions in groups.items():
        lags: collections.Counter[str] = collections.Counter()
        for key in positions.keys() & known.keys():
            first, end = known[key]
            # Nobody can read what retention has deleted.
            lags[key[0]] += max(0, end - max(first, positions[key]))
        for topic, count in lags.items():
            print(f'brokers_kafka_consumer_lag{{consumer_group="{label(group)}",topic="{topic}"}} {count}')


main({"disk": disk, "lag": lag})

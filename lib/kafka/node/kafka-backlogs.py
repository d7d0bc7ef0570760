#!/usr/bin/env python3
# kafka-backlogs list COUNT
# Prints the COUNT largest lags of a consumer group on a topic, as `ProductCommands.backlogs` describes.
import collections
import contextlib
import json

import kafka_cluster as cluster
from kafka_offsets import Key, bounds, read_positions
from kafka_protocol import VERSIONS, Connection, Message
from node_command import CommandError, main

VERSIONS.update(ConsumerGroupDescribe=0, DescribeGroups=5)
OFFSETS_TOPIC = "__consumer_offsets"
# A share group has no offsets of this kind.
GROUP_ID_NOT_FOUND = 69


def read_groups(leaders: set[int]) -> tuple[dict[str, tuple[Connection, dict[Key, int]]], bool]:
    """Returns the coordinator and the offsets of each group, and whether all coordinators have answered."""
    groups, answered = {}, set()
    for member in cluster.BROKERS:
        if member.id in leaders:
            with contextlib.suppress(CommandError):
                coordinator = member.connect()
                for group, positions in read_positions(coordinator, (GROUP_ID_NOT_FOUND,)).items():
                    groups[group] = coordinator, positions
                answered.add(member.id)
    return groups, answered == leaders


def count_consumers(coordinator: Connection, group: str) -> Message:
    """Each group protocol has its own request. The classic one calls the groups of the others dead."""
    for api, field in ("ConsumerGroupDescribe", "GroupIds"), ("DescribeGroups", "Groups"):
        with contextlib.suppress(CommandError):
            (described,) = coordinator.ask(api, (), **{field: [group]})["Groups"]
            if described["GroupState"] != "Dead":
                return {"consumers": len(described["Members"])}
    return {}


def print_backlogs(count: str) -> None:
    broker = cluster.connect_to_own()
    partitions = cluster.partitions(broker)
    groups, has_all = read_groups({each.leader for each in partitions if each.topic == OFFSETS_TOPIC})
    consumed = {key for _, positions in groups.values() for key in positions}
    consumed &= {each.key for each in partitions}
    known = bounds(broker, consumed)
    lags: collections.Counter[tuple[str, str]] = collections.Counter()
    for group, (_, positions) in sorted(groups.items()):
        for key in sorted(positions.keys() & known.keys()):
            first, end = known[key]
            # Nobody can read what retention has deleted.
            lags[group, key[0]] += max(0, end - max(first, positions[key]))
    largest = [
        {"consumerGroup": group, "topic": topic, "messages": lag, **count_consumers(groups[group][0], group)}
        for (group, topic), lag in (+lags).most_common(int(count))
    ]
    problems = [] if has_all else ["the coordinator of some groups does not answer"]
    if missing := len(consumed) - len(known):
        problems.append(f"no leader reports the end of {missing} of {len(consumed)} partitions")
    print(json.dumps({"largest": largest} | ({"problem": "; ".join(problems)} if problems else {})))


main({"list": print_backlogs})

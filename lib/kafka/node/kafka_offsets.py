"""Reads and writes the offsets of consumer groups, and reads where partitions begin and end."""

import contextlib
from collections.abc import Collection, Mapping

import kafka_cluster as cluster
from kafka_protocol import VERSIONS, Connection, NoAnswer

Key = tuple[str, int]
# Has the offsets of each group.
Positions = dict[str, dict[Key, int]]

VERSIONS.update(FindCoordinator=4, ListGroups=4, ListOffsets=7, OffsetCommit=8, OffsetFetch=8)
EARLIEST, LATEST, CONSUMER, NO_EPOCH = -2, -1, -1, -1
# An error in one group or partition must not hide the others.
ANY_ERROR = tuple(range(-1, 256))


def committed(broker: Connection, ignoring: tuple[int, ...]) -> Positions:
    """Returns the offsets of each group that the broker coordinates."""
    groups = broker.ask("ListGroups", ignoring, StatesFilter=[])["Groups"]
    if not groups:
        return {}
    return {
        group["GroupId"]: {
            (topic["Name"], each["PartitionIndex"]): each["CommittedOffset"]
            for topic in group["Topics"]
            for each in topic["Partitions"]
            if each["CommittedOffset"] >= 0
        }
        for group in broker.ask("OffsetFetch", ignoring, Groups=groups)["Groups"]
    }


def is_resumable(group: str) -> bool:
    """Nobody resumes a console's group."""
    return not group.startswith("console-consumer-")


def read_positions(broker: Connection, ignoring: tuple[int, ...]) -> Positions:
    return add_unread_partitions(broker, committed(broker, ignoring), ignoring)


def add_unread_partitions(broker: Connection, stored: Positions, ignoring: tuple[int, ...]) -> Positions:
    """Puts a group whose subscribers are gone at 0 in the partitions of its topics where it has no offset.

    A running member may be at the end of such a partition. A consumer that never subscribed may not want it.
    """
    groups = dict(stored)
    listed = broker.ask("ListGroups", ignoring, StatesFilter=[])["Groups"]
    stopped = {each["GroupId"] for each in listed if each["GroupState"] == "Empty" and each["ProtocolType"]}
    partitions = cluster.partitions(broker) if stopped else []
    for group in stopped & groups.keys():
        topics = {topic for topic, _ in groups[group]}
        groups[group] = {each.key: 0 for each in partitions if each.topic in topics} | groups[group]
    return groups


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


def list_leaders(broker: Connection, keys: Collection[Key]) -> dict[cluster.Member, list[Key]]:
    """Groups the partitions by their leaders. Leaves out those that have none, or no longer exist."""
    partitions = [each for each in cluster.partitions(broker) if each.key in keys] if keys else []
    led = {
        member: [each.key for each in partitions if each.leader == member.id] for member in cluster.BROKERS
    }
    return {member: own for member, own in led.items() if own}


def bounds(broker: Connection, keys: Collection[Key]) -> dict[Key, tuple[int, int]]:
    """Returns where partitions begin and end. Leaves out those whose leader does not answer."""
    found: dict[Key, tuple[int, int]] = {}
    for member, led in list_leaders(broker, keys).items():
        with contextlib.suppress(NoAnswer):
            leader = member.connect()
            first, end = offsets(leader, led, EARLIEST), offsets(leader, led, LATEST)
            found |= {key: (first[key], end[key]) for key in first.keys() & end.keys()}
    return found


def coordinator(broker: Connection, group: str) -> Connection:
    number = broker.ask("FindCoordinator", CoordinatorKeys=[group])["Coordinators"][0]["NodeId"]
    return next(each for each in cluster.BROKERS if each.id == number).connect()


def commit(broker: Connection, group: str, positions: Mapping[Key, int]) -> None:
    """Sets offsets at the coordinator of a group. Kafka rejects that while the group has members."""
    parts = {
        key: {"PartitionIndex": key[1], "CommittedOffset": offset, "CommittedLeaderEpoch": NO_EPOCH}
        for key, offset in positions.items()
    }
    for topics in cluster.by_topic(parts):
        request = [{"Name": name, "Partitions": each} for name, each in topics.items()]
        outsider = {"GenerationIdOrMemberEpoch": NO_EPOCH, "MemberId": ""}
        broker.ask("OffsetCommit", (), GroupId=group, Topics=request, **outsider)

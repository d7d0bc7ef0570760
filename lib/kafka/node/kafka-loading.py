#!/usr/bin/env python3
# Prints how far this server is with loading its logs, or with catching up.
import kafka_cluster as cluster
import kafka_logs as logs
from kafka_cluster import BROKERS, CONTROLLERS, Member
from kafka_partitions import Partition
from node_command import CommandError
from server_progress import list_open_files, report


def report_loading() -> None:
    """Kafka opens the segments of a partition when it recovers it, and keeps them open."""
    partitions = logs.partitions_on(logs.DATA)
    loaded = partitions & {each.parent.name for each in list_open_files(logs.DATA)}
    if loaded != partitions:
        report("is loading its logs", len(loaded), len(partitions), "partitions")


def read_sizes(broker: Member, partitions: list[Partition]) -> dict[tuple[str, int], int]:
    sizes = {}
    for topics in cluster.by_topic({each.key: each.number for each in partitions}):
        request = [{"Topic": name, "Partitions": numbers} for name, numbers in topics.items()]
        for folder in broker.connect().ask("DescribeLogDirs", Topics=request)["Results"]:
            for topic in folder["Topics"]:
                for each in topic["Partitions"]:
                    sizes[topic["Name"], each["PartitionIndex"]] = each["PartitionSize"]
    return sizes


def report_replicas(me: Member) -> None:
    own = [each for each in cluster.partitions(me.connect()) if me.id in each.replicas]
    behind = [each for each in own if me.id not in each.in_sync]
    if not behind:
        return
    # The sizes of compacted replicas differ even when they are in sync.
    report("is rejoining the in-sync replicas", len(own) - len(behind), len(own), "partitions")
    held, left = read_sizes(me, own), 0
    for leader in BROKERS:
        sizes = read_sizes(leader, [each for each in behind if each.leader == leader.id])
        left += sum(max(size - held.get(key, 0), 0) for key, size in sizes.items())
    report("is catching up", sum(held.values()), sum(held.values()) + left)


def report_metadata(me: Member) -> None:
    quorum = cluster.quorum()
    ends = [each["LogEndOffset"] for each in quorum.voters + quorum.observers if each["ReplicaId"] == me.id]
    if me.id not in quorum.caught_up():
        report("is copying the metadata", max([0, *ends]), quorum.committed, "records")


try:
    if cluster.myself() in CONTROLLERS:
        report_metadata(cluster.myself())
    else:
        report_loading()
        report_replicas(cluster.myself())
except CommandError as error:
    raise SystemExit(error.exit_code) from None

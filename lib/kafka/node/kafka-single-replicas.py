#!/usr/bin/env python3
# kafka-single-replicas list
# Prints JSON that names, for each host, the topics that are unavailable while its broker is stopped.
# These are the topics that `kafka-node may-stop` does not wait for, because they have no spare replica.
import json

import kafka_cluster as cluster
from kafka_partitions import Partition
from node_command import main, until

MAX_NAMES = 5
RETRY_SECONDS = 3


def is_growing(partitions: list[Partition]) -> bool:
    """A single host that grows restarts before its topics are copied, whatever they declare."""
    is_alone = all(each.replicas == [cluster.BROKERS[0].id] for each in partitions)
    return is_alone and any(each.internal for each in partitions)


def find_without_spare() -> list[Partition]:
    broker = cluster.connect_to_own()
    found = cluster.partitions(broker)
    # Kafka's own topics cannot be declared, and a deploy replicates them anyway.
    partitions = [] if is_growing(found) else [each for each in found if not each.internal]
    minimum = cluster.minimum_in_sync(broker, partitions)
    return [each for each in partitions if len(each.replicas) <= minimum[each.topic]]


def name_topics(partitions: list[Partition]) -> list[str]:
    """Lists the topics with one replica first. The others can still be read."""
    offline = {each.topic for each in partitions if len(each.replicas) == 1}
    readable = {each.topic for each in partitions} - offline
    return sorted(offline) + [f"{topic} (for writes)" for topic in sorted(readable)]


def print_topics() -> None:
    # A client may delete a topic between the two requests.
    partitions = until(RETRY_SECONDS, find_without_spare) if len(cluster.BROKERS) > 1 else []
    by_host = {}
    for broker in cluster.BROKERS:
        if names := name_topics([each for each in partitions if broker.id in each.replicas]):
            by_host[broker.host] = {"count": len(names), "names": names[:MAX_NAMES]}
    print(json.dumps(by_host))


main({"list": print_topics})

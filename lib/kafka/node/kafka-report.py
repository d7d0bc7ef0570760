#!/usr/bin/env python3
# kafka-report disk | lag | expiry
# Prints the metrics of this broker that no MBean has, in Prometheus's text format.
#   disk   whether it stops all producers
#   lag    the lag of the consumer groups that it coordinates; each group has one such broker
#          also the offsets of those that have messages to read
#   expiry the unread messages of those groups that retention is about to delete, or has deleted
import collections

import kafka_cluster as cluster
import kafka_expiry
from kafka_offsets import ANY_ERROR, bounds, is_resumable, read_positions
from node_command import main


def disk() -> None:
    print("brokers_kafka_stops_producers", int(cluster.FULL.exists()))


def label(text: str) -> str:
    """Escapes a name that a client has chosen."""
    return text.replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n")


def format_labels(group: str, topic: str) -> str:
    return f'{{consumer_group="{label(group)}",topic="{topic}"}}'


def lag() -> None:
    broker = cluster.connect_to_own()
    groups = read_positions(broker, ANY_ERROR)
    known = bounds(broker, {key for each in groups.values() for key in each})
    for group, positions in groups.items():
        lags = collections.defaultdict(list)
        for key in positions.keys() & known.keys():
            first, end = known[key]
            # Nobody can read what retention has deleted.
            lags[key[0]].append(max(0, end - max(first, positions[key])))
        for topic, counts in lags.items():
            labels = format_labels(group, topic)
            print(f"brokers_kafka_consumer_lag{labels} {sum(counts)}")
            # Some clients never commit the marker that ends a transaction.
            if max(counts) > 1 and is_resumable(group):
                offset = sum(each for key, each in positions.items() if key[0] == topic)
                print(f"brokers_kafka_consumer_offset{labels} {offset}")


def expiry() -> None:
    for group, topic, _, expiring, deleted in kafka_expiry.find(cluster.connect_to_own()):
        print(f"brokers_kafka_consumer_expiring{format_labels(group, topic)} {expiring + deleted}")


main({"disk": disk, "lag": lag, "expiry": expiry})

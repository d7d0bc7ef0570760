#!/usr/bin/env python3
# kafka-report disk | lag
# Prints the metrics of this broker that no MBean has, in Prometheus's text format.
#   disk   whether it stops all producers
#   lag    the lag of the consumer groups that it coordinates; each group has one such broker
#          also the offsets of those that have messages to read
import collections

import kafka_cluster as cluster
from kafka_offsets import ANY_ERROR, bounds, read_positions
from node_command import main


def disk() -> None:
    print("brokers_kafka_stops_producers", int(cluster.FULL.exists()))


def label(text: str) -> str:
    """Escapes a name that a client has chosen."""
    return text.replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n")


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
            labels = f'{{consumer_group="{label(group)}",topic="{topic}"}}'
            print(f"brokers_kafka_consumer_lag{labels} {sum(counts)}")
            # Some clients never commit the marker that ends a transaction. Nobody resumes a console's group.
            if max(counts) > 1 and not group.startswith("console-consumer-"):
                offset = sum(each for key, each in positions.items() if key[0] == topic)
                print(f"brokers_kafka_consumer_offset{labels} {offset}")


main({"disk": disk, "lag": lag})

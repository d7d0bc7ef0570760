"""Knows how many replicas the partitions should have, and finds those that have lost some."""

from collections import defaultdict
from collections.abc import Iterator
from typing import NamedTuple

import kafka_acls
import kafka_cluster as cluster
from kafka_acls import MARK_PREFIX, Acl
from kafka_cluster import BROKER, BROKERS
from kafka_partitions import Partition, some
from kafka_protocol import Connection, Message

MINIMUM = "min.insync.replicas"
# Has a mark with the replication factor that each declared topic had after the last deploy.
PRINCIPAL = "Replicas:cdktf-brokers"
# Takes the place of a topic's name for the cluster's default.
CLUSTER = ""


class Factors(NamedTuple):
    """Replica counts by topic."""

    exact: dict[str, int]
    # A partition may have more.
    at_least: dict[str, int]
    # Whether a deploy has yet to finish growing the cluster from one host.
    is_growing: bool

    def count_wanted(self, partition: Partition) -> int:
        present = max(len(partition.replicas), self.at_least.get(partition.topic, 0))
        return self.exact.get(partition.topic, present)

    def find_short(self, partitions: list[Partition]) -> list[Partition]:
        """Lists the partitions that have too few replicas on the declared brokers."""
        ids = {each.id for each in BROKERS}
        return [each for each in partitions if len(ids.intersection(each.replicas)) < self.count_wanted(each)]


def read_default_minimum(broker: Connection) -> int:
    """Reads the cluster's default. Kafka takes it from the controllers' files only at bootstrap."""
    return int(next((each["Value"] for each in cluster.configs(broker, BROKER, [""], [MINIMUM])[""]), 0))


def count_replicas(partitions: list[Partition]) -> dict[str, int]:
    """Returns the highest replica count among the partitions of each topic."""
    counts: dict[str, int] = defaultdict(int)
    for each in partitions:
        counts[each.topic] = max(counts[each.topic], len(each.replicas))
    return counts


def parse_marks(marks: set[Acl]) -> dict[str, int]:
    pairs = [acl.ResourceName.removeprefix(MARK_PREFIX).partition("=") for acl in sorted(marks)]
    return {topic: int(count) for topic, _, count in pairs}


def read_factors(broker: Connection, declared: Message, partitions: list[Partition]) -> Factors:
    """Internal topics, and all topics of a single host that grows, get the default.

    A declared topic without a `replicationFactor` keeps the replicas that it has had, up to the default.
    """
    default, counts = declared["replicationFactor"], count_replicas(partitions)
    recorded = parse_marks(kafka_acls.existing_acls(broker, PRINCIPAL))
    # The minimum is raised last, so that the next deploy resumes an interrupted scale-up.
    is_growing = (
        recorded.get(CLUSTER) != default and 0 < read_default_minimum(broker) < declared["minInSyncReplicas"]
    )
    names = [each["name"] for each in declared["topics"]]
    at_least = {name: min(default, max(counts[name], recorded.get(name, 0))) for name in names}
    at_least |= {
        each.topic: default
        for each in partitions
        if each.internal or (is_growing and len(each.replicas) == 1)
    }
    given = [each for each in declared["topics"] if "replicationFactor" in each]
    return Factors({each["name"]: each["replicationFactor"] for each in given}, at_least, is_growing)


def record_factors(broker: Connection, declared: Message, partitions: list[Partition]) -> None:
    counts = count_replicas(partitions)
    topics = declared["topics"]
    factors = {each["name"]: each.get("replicationFactor", counts[each["name"]]) for each in topics}
    factors[CLUSTER] = declared["replicationFactor"]
    wanted = {kafka_acls.mark(PRINCIPAL, f"{topic}={count}") for topic, count in factors.items()}
    marks = kafka_acls.existing_acls(broker, PRINCIPAL)
    kafka_acls.create(broker, wanted - marks)
    kafka_acls.delete(broker, marks - wanted)


def read_settled(broker: Connection) -> list[Partition]:
    """Lists the partitions with the replicas that they have once the present moves are done."""
    moving, partitions = cluster.list_reassignments(broker), cluster.partitions(broker)
    return [each._replace(replicas=moving.get(each.key, each.replicas)) for each in partitions]


def describe_short(factors: Factors, partitions: list[Partition]) -> Iterator[tuple[str, str]]:
    """Yields a topic and a sentence for each way in which its partitions are missing replicas."""
    groups: dict[tuple[str, str], list[int]] = defaultdict(list)
    for each in factors.find_short(partitions):
        if undeclared := sorted(set(each.replicas) - {broker.id for broker in BROKERS}):
            problem = f"a replica on the undeclared broker {some(undeclared)}"
        else:
            problem = f"{len(each.replicas)} of {factors.count_wanted(each)} replicas"
        groups[each.topic, problem].append(each.number)
    for (topic, problem), numbers in groups.items():
        yield topic, f"topic {topic} has {problem} for partition {some(numbers)}"

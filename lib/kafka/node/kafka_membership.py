"""Compares the voters, brokers and replicas that the controllers know with the declared ones."""

from collections.abc import Iterator

import kafka_cluster as cluster
import kafka_replication as replication
from drift_lines import format_members
from kafka_cluster import BROKERS, CONTROLLERS, Quorum
from kafka_protocol import Connection, Message, NoAnswer


def compare_voters(quorum: Quorum) -> Iterator[str]:
    voters = {each["ReplicaId"]: each for each in quorum.voters}
    for number in sorted(voters.keys() - {each.id for each in CONTROLLERS}):
        yield f"controller {number} is a voter, but is not declared"
    for member in CONTROLLERS:
        if member.id not in voters:
            yield f"{member} is not a voter"
        # The leader also lists a previous disk as an observer for some minutes.
        elif any(
            each["ReplicaId"] == member.id
            and each["LastFetchTimestamp"] > voters[member.id]["LastFetchTimestamp"]
            for each in quorum.observers
        ):
            yield f"{member} is a voter only with the directory id of a previous disk"


def list_differences(broker: Connection, declared: Message) -> Iterator[str]:
    """Lists nothing without an active controller, since the members are unknown then."""
    try:
        quorum = cluster.quorum()
    except NoAnswer:
        return
    for sentence in compare_voters(quorum):
        yield format_members("the controller quorum", sentence)
    registered = cluster.registered(broker)
    for number in sorted(registered.keys() - {each.id for each in BROKERS}):
        yield format_members("the cluster", f"broker {number} is registered, but is not declared")
    for member in BROKERS:
        if member.id not in registered:
            yield format_members("the cluster", f"{member} is not registered")
    partitions = replication.read_settled(broker)
    factors = replication.read_factors(broker, declared, partitions)
    for topic, sentence in replication.describe_short(factors, partitions):
        yield format_members(f"topic {topic}", sentence)

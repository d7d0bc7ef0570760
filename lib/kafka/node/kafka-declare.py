#!/usr/bin/env python3
# kafka-declare ACTION
# Applies the declared users, ACLs, quotas and topics. Prints each change, except for passwords.
# Deletes a topic only if its removalPolicy says so, and ignores what was never declared.
#   check      exits 0 if Kafka accepts the topics and no unset option deletes data, or if Kafka is down
#   apply      checks in the same way, makes the changes, and waits until all brokers have them
#   drift      prints how the cluster differs from the declarations
#   remember   starts the record of managed objects for a cluster that an earlier release deployed
import contextlib
import json
from pathlib import Path

import kafka_acls
import kafka_cluster as cluster
import kafka_overrides
import kafka_topics
import kafka_users
import ledger
from kafka_overrides import BrokerConfigs
from kafka_partitions import some
from kafka_protocol import Connection, Message, NoAnswer, Rejection
from kafka_retention import broker_losses, file_losses
from kafka_topics import Topic
from node_command import CommandError, main, until

DECLARED: Message = json.loads(Path("/etc/kafka/declared.json").read_text())
ENTRIES = ledger.entries_of("topic", DECLARED["topics"]) | kafka_users.entries_of(DECLARED)
# REQUEST_TIMED_OUT and NOT_CONTROLLER come from a controller that hands over.
# INVALID_PARTITIONS and TOPIC_ALREADY_EXISTS come from a slow one, which a broker has asked twice.
# The latter also comes when a client was first. The next attempt then compares its topic.
PASSING = 7, 41, 37, 36
MOST_PROBLEMS = 8


def configs_of(member: cluster.Member) -> BrokerConfigs:
    return kafka_overrides.read(member.connect(), member.id, DECLARED["properties"])


def assert_harmless(broker: Connection, topics: list[Topic], brokers: list[BrokerConfigs]) -> None:
    """Raises one error that lists everything Kafka would reject or an unset option would delete."""
    problems: list[str] = []
    for defaults, overrides, written in brokers:
        # The broker's next start compares these too.
        problems += file_losses(written, defaults.given)
        problems += broker_losses(defaults, {each.name for each in overrides})
        problems += [problem for topic in topics for problem in topic.problems(defaults)]
    # The previous series may not know a config of the declared one. Without a controller, nothing can be
    # checked.
    if cluster.series_of(cluster.release()) >= cluster.series_of(DECLARED["series"]):
        with contextlib.suppress(NoAnswer):
            # A broker would wait long for controllers that are down.
            cluster.quorum()
            for topic in topics:
                problems += topic.rejections(broker, DECLARED)
    if found := list(dict.fromkeys(problems)):
        more = [f"and {len(found) - MOST_PROBLEMS} more"] if found[MOST_PROBLEMS:] else []
        raise CommandError("; ".join(found[:MOST_PROBLEMS] + more))


def check() -> None:
    brokers = []
    for member in cluster.BROKERS:
        with contextlib.suppress(NoAnswer, Rejection):
            brokers.append(configs_of(member))
    # A deploy must be able to fix a cluster that does not answer.
    with contextlib.suppress(NoAnswer, Rejection):
        broker = cluster.first_answer(cluster.BROKERS, lambda connection: connection, "no broker is ready")
        assert_harmless(broker, kafka_topics.read(broker, DECLARED), brokers)


def assert_known_to_all(offset: int) -> None:
    fetched = {each["ReplicaId"] for each in cluster.quorum().observers if each["LogEndOffset"] >= offset}
    if behind := [each for each in cluster.BROKERS if each.id not in fetched]:
        raise CommandError(f"the declarations have not reached {some(behind)}")


def attempt() -> list[Topic] | CommandError:
    """Returns the topics as they were before, or an error that a retry would not fix."""
    try:
        broker, brokers = cluster.myself().connect(), [configs_of(each) for each in cluster.BROKERS]
        topics = kafka_topics.read(broker, DECLARED)
        assert_harmless(broker, topics, brokers)
        acls = kafka_acls.existing_acls(broker)
        entered = kafka_acls.ledger_in(acls)
        kafka_acls.create(broker, kafka_acls.marks_of(ENTRIES - entered))
        kafka_users.read(broker, DECLARED, acls).apply(broker)
        for topic in topics:
            topic.apply(broker, DECLARED)
        revert(brokers)
        ledger.tell(kafka_topics.retire(broker, ledger.left(entered, ENTRIES)))
        kafka_acls.delete(broker, kafka_acls.marks_of(entered - ENTRIES))
    except CommandError as error:
        if isinstance(error, NoAnswer) or (isinstance(error, Rejection) and error.code in PASSING):
            raise
        return error
    return topics


def revert(brokers: list[BrokerConfigs]) -> None:
    """Reverts the configs that override the code. Only a broker itself accepts changes of its configs."""
    members = {str(each.id): each for each in cluster.BROKERS}
    for override in sorted({each for configs in brokers for each in configs.overrides}):
        override.revert(members.get(override.broker, cluster.myself()).connect())


def assert_served(before: list[Topic]) -> None:
    for member in cluster.BROKERS:
        kafka_topics.assert_served(member.connect(), DECLARED, before)


def apply() -> None:
    before = until(120, attempt)
    if isinstance(before, CommandError):
        raise before
    offset = until(60, cluster.quorum).committed
    until(60, lambda: assert_known_to_all(offset))
    until(60, lambda: assert_served(before))


def drift() -> None:
    broker = cluster.myself().connect()
    users = kafka_users.read(broker, DECLARED, kafka_acls.existing_acls(broker))
    lines = [*users.differences(broker)]
    lines += [line for topic in kafka_topics.read(broker, DECLARED) for line in topic.differences()]
    for member in cluster.BROKERS:
        # A broker that is down is reported in the status of its host.
        with contextlib.suppress(NoAnswer):
            lines += [f"{each} was set by hand" for each in sorted(configs_of(member).overrides)]
    ledger.tell(lines)


def remember() -> None:
    """If the broker is down, only the notice about a retained topic is lost. Users always had markers."""
    with contextlib.suppress(CommandError):
        broker = cluster.connect_to_own()
        if not kafka_acls.ledger_in(kafka_acls.existing_acls(broker)):
            kept = {entry._replace(policy=ledger.RETAIN) for entry in ENTRIES}
            kafka_acls.create(broker, kafka_acls.marks_of(kept))


main({"check": check, "apply": apply, "drift": drift, "remember": remember})

#!/usr/bin/env python3
# kafka-backup take | count | check FILE | preview FILE [FLAG...] | restore FILE MINUTE [FLAG...]
# Saves topic configs, ACLs, quotas and consumer offsets, but no messages or passwords.
import functools
import json
from collections.abc import Collection, Iterator
from pathlib import Path

import kafka_acls
import kafka_backup_plan
import kafka_cluster as cluster
import kafka_offsets
import restore_report
from kafka_acls import MARK_PREFIX
from kafka_backup_plan import Plan
from kafka_offsets import Key
from kafka_overrides import is_operation
from kafka_partitions import some
from kafka_protocol import Connection, Message, Rejection
from kafka_topics import SET_ON_TOPIC, TIMEOUT_MILLISECONDS
from node_command import NOT_YET, CommandError, main, until

DECLARED: Message = json.loads(Path("/etc/kafka/declared.json").read_text())
PARTS = "topics", "rights", "quotas", "offsets", "users"
UNKNOWN_MEMBER_ID, TOPIC_ALREADY_EXISTS, GROUP_ID_NOT_FOUND, RESOURCE_NOT_FOUND = 25, 36, 69, 91


def topics_of(broker: Connection) -> dict[str, Message]:
    found = broker.ask("Metadata", (cluster.LEADER_NOT_AVAILABLE, cluster.LISTENER_NOT_FOUND))["Topics"]
    own = {each["Name"]: each for each in found if not each["IsInternal"]}
    configs = cluster.configs(broker, cluster.TOPIC, own)
    return {
        name: {
            "id": topic["TopicId"].hex(),
            "partitions": len(topic["Partitions"]),
            # A partition that is being moved has extra replicas.
            "replicas": min(len(each["ReplicaNodes"]) for each in topic["Partitions"]),
            "config": {
                each["Name"]: each["Value"]
                for each in configs[name]
                if each["ConfigSource"] == SET_ON_TOPIC and not is_operation(each["Name"])
            },
        }
        for name, topic in sorted(own.items())
    }


def coordinators(broker: Connection) -> list[Connection]:
    """Raises `CommandError` while a group has no coordinator."""
    parts = [each for each in cluster.partitions(broker) if each.topic == "__consumer_offsets"]
    if any(each.leader < 0 for each in parts):
        raise CommandError("some consumer groups have no coordinator")
    return [each.connect() for each in cluster.BROKERS if any(part.leader == each.id for part in parts)]


def offsets_of(broker: Connection) -> dict[str, dict[Key, int]]:
    # Share groups and streams groups have no such offsets.
    answers = [kafka_offsets.committed(each, (GROUP_ID_NOT_FOUND,)) for each in coordinators(broker)]
    return {group: positions for answer in answers for group, positions in answer.items() if positions}


def users_of(broker: Connection) -> list[str]:
    found = broker.ask("DescribeUserScramCredentials", (RESOURCE_NOT_FOUND,))["Results"]
    return sorted(each["User"] for each in found)


def read() -> Message:
    try:
        broker = cluster.connect_to_own()
        if cluster.myself().id not in cluster.serving(broker):
            raise CommandError("the broker is not ready")
        topics, acls = topics_of(broker), kafka_acls.existing_acls(broker)
        return {
            "topics": topics,
            "rights": [
                each._asdict() for each in sorted(acls) if not each.ResourceName.startswith(MARK_PREFIX)
            ],
            "quotas": broker.ask("DescribeClientQuotas", Components=[])["Entries"],
            "offsets": {
                group: kept
                for group, positions in sorted(offsets_of(broker).items())
                if (kept := [[*key, offset] for key, offset in sorted(positions.items()) if key[0] in topics])
            },
            "users": users_of(broker),
            "brokers": len(cluster.BROKERS),
        }
    except CommandError as error:
        raise CommandError(str(error), NOT_YET) from None


def count(*_flags: str) -> None:
    now = read()
    print(sum(each["partitions"] for each in now["topics"].values()), "partitions")
    for part in ("topics", "rights", "quotas"):
        print(len(now[part]), part)
    print(len(now["offsets"]), "consumer groups")


def check(path: str, *_flags: str) -> Message:
    try:
        saved = json.loads(Path(path).read_bytes())
        # Earlier releases did not save the number of brokers.
        return {part: saved[part] for part in PARTS} | {"brokers": saved.get("brokers")}
    except (ValueError, KeyError, TypeError):
        raise CommandError("the file is not the metadata.json of a Kafka backup") from None


def cluster_for(saved: Message, flags: Collection[str]) -> kafka_backup_plan.Cluster:
    state, broker = read(), cluster.connect_to_own()
    keys = kafka_backup_plan.partitions_to_ask(saved, state, flags)
    bounds = kafka_offsets.bounds(broker, keys)
    if silent := sorted(keys - bounds.keys()):
        raise CommandError(f"no leader of {some(f'{topic}-{number}' for topic, number in silent)} answers")
    groups = [
        each for own in coordinators(broker) for each in own.ask("ListGroups", StatesFilter=[])["Groups"]
    ]
    busy = {each["GroupId"] for each in groups if each["GroupState"] not in ("Empty", "Dead")}
    return kafka_backup_plan.Cluster(state, DECLARED, bounds, busy)


def plan_for(saved: Message, flags: Collection[str]) -> tuple[Plan, list[str]]:
    """Returns the plan, and a note about the users that a restore cannot recreate."""
    present = until(60, lambda: cluster_for(saved, flags))
    missing = sorted({*saved["users"]} - {*present.state["users"]})
    note = restore_report.printable(
        f"Kafka cannot export passwords: create the users {some(missing)} again"
    )
    return kafka_backup_plan.plan(saved, present, flags), [note] if missing else []


def apply_topics(broker: Connection, plan: Plan) -> None:
    for name, topic in plan.new_topics.items():
        creation = {
            "Name": name,
            "NumPartitions": topic["partitions"],
            "ReplicationFactor": min(topic["replicas"], len(cluster.BROKERS)),
            "Assignments": [],
            "Configs": [{"Name": key, "Value": value} for key, value in topic["config"].items()],
        }
        broker.ask("CreateTopics", (TOPIC_ALREADY_EXISTS,), Topics=[creation], timeoutMs=TIMEOUT_MILLISECONDS)
    for name, (partitions, config, _) in plan.topic_changes.items():
        if config:
            broker.ask(
                "IncrementalAlterConfigs", Resources=[cluster.config_change(cluster.TOPIC, name, config)]
            )
        if partitions:
            growth = {"Name": name, "Count": partitions}
            broker.ask("CreatePartitions", Topics=[growth], TimeoutMs=TIMEOUT_MILLISECONDS)


def apply_access(broker: Connection, plan: Plan) -> None:
    kafka_acls.create(broker, plan.new_acls)
    kafka_acls.delete(broker, plan.surplus_acls)
    quotas = [
        {
            "Entity": [{"EntityType": kind, "EntityName": name} for kind, name in entity],
            "Ops": [{"Key": key, "Value": value, "Remove": value is None} for key, value in limits.items()],
        }
        for entity, limits in plan.quotas.items()
    ]
    for batch in kafka_acls.batches(quotas):
        broker.ask("AlterClientQuotas", Entries=batch)


def assert_known(broker: Connection, plan: Plan) -> None:
    """A broker learns of a change some moments after the controller has confirmed it."""
    topics, acls = topics_of(broker), kafka_acls.existing_acls(broker)
    wanted = {name: topic["partitions"] for name, topic in plan.new_topics.items()}
    wanted |= {name: change.partitions for name, change in plan.topic_changes.items()}
    if unknown := [
        name for name, count in wanted.items() if topics.get(name, {}).get("partitions", 0) < count
    ]:
        raise CommandError(f"the broker does not know {some(unknown)} yet")
    if {*plan.new_acls} - acls or acls & {*plan.surplus_acls}:
        raise CommandError("the broker does not have the restored ACLs yet")


def commit(broker: Connection, group: str, positions: dict[Key, int]) -> bool:
    """Returns false for a group with members."""
    try:
        kafka_offsets.commit(kafka_offsets.coordinator(broker, group), group, positions)
    except Rejection as rejection:
        if rejection.code != UNKNOWN_MEMBER_ID:
            raise
        return False
    return True


def apply_offsets(broker: Connection, plan: Plan) -> Iterator[str]:
    for group, positions in plan.offsets.items():
        if not until(120, functools.partial(commit, broker, group, positions)):
            yield restore_report.printable(f"group {group} now has members, so it keeps its offsets")


def preview(path: str, *flags: str) -> None:
    plan, notes = plan_for(check(path), flags)
    print(*restore_report.preview(plan.sections), *notes, sep="\n")


def restore(path: str, _minute: str, *flags: str) -> None:
    plan, notes = plan_for(check(path), flags)
    broker = cluster.connect_to_own()
    apply_topics(broker, plan)
    apply_access(broker, plan)
    until(60, lambda: assert_known(broker, plan))
    print(*restore_report.summary(plan.sections), *apply_offsets(broker, plan), *notes, sep="\n")


main(
    {
        "take": lambda: print(json.dumps(read())),
        "count": count,
        "check": check,
        "preview": preview,
        "restore": restore,
    }
)

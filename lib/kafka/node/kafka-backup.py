#!/usr/bin/env python3
# kafka-backup take | count | check FILE | restore FILE MINUTE [saved-offsets]
# Saves topics with their configs, rights, quotas and consumer offsets. Saves no message and no password.
import functools
import json
from collections.abc import Iterator
from pathlib import Path

import kafka_acls
import kafka_cluster as cluster
import kafka_offsets
import ledger
from kafka_acls import MARK_PREFIX, Acl
from kafka_offsets import Key
from kafka_overrides import is_operation
from kafka_protocol import Connection, Message, Refusal
from kafka_topics import SET_ON_TOPIC, TIMEOUT_MILLISECONDS
from node_command import NOT_YET, Trouble, main, until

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
            # A partition that moves has more.
            "replicas": min(len(each["ReplicaNodes"]) for each in topic["Partitions"]),
            "config": {
                each["Name"]: each["Value"]
                for each in configs[name]
                if each["ConfigSource"] == SET_ON_TOPIC and not is_operation(each["Name"])
            },
        }
        for name, topic in sorted(own.items())
    }


def offsets_of(broker: Connection) -> dict[str, dict[Key, int]]:
    """Asks every coordinator. Raises trouble while a group has none."""
    parts = [each for each in cluster.partitions(broker) if each.topic == "__consumer_offsets"]
    if any(each.leader < 0 for each in parts):
        raise Trouble("some consumer groups have no coordinator")
    coordinators = [each for each in cluster.BROKERS if any(part.leader == each.id for part in parts)]
    # Share groups and streams groups have no such offsets.
    answers = [kafka_offsets.committed(each.connect(), (GROUP_ID_NOT_FOUND,)) for each in coordinators]
    return {group: positions for answer in answers for group, positions in answer.items() if positions}


def users_of(broker: Connection) -> list[str]:
    found = broker.ask("DescribeUserScramCredentials", (RESOURCE_NOT_FOUND,))["Results"]
    return sorted(each["User"] for each in found)


def read() -> Message:
    try:
        broker = cluster.connect_to_own()
        if cluster.myself().id not in cluster.serving(broker):
            raise Trouble("the broker does not serve")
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
        }
    except Trouble as trouble:
        raise Trouble(str(trouble), NOT_YET) from None


def count() -> None:
    now = read()
    print(sum(each["partitions"] for each in now["topics"].values()), "partitions")
    for part in ("topics", "rights", "quotas"):
        print(len(now[part]), part)
    print(len(now["offsets"]), "consumer groups")


def check(path: str) -> Message:
    try:
        saved = json.loads(Path(path).read_bytes())
        return {part: saved[part] for part in PARTS}
    except (ValueError, KeyError, TypeError):
        raise Trouble("it is no metadata.json of a backup of Kafka") from None


def add_topics(broker: Connection, saved: dict[str, Message]) -> Iterator[str]:
    """Leaves a topic alone that exists: an older config might delete its messages."""
    present = topics_of(broker)
    missing = {name: topic for name, topic in saved.items() if name not in present}
    for name, topic in missing.items():
        creation = {
            "Name": name,
            "NumPartitions": topic["partitions"],
            "ReplicationFactor": min(topic["replicas"], len(cluster.BROKERS)),
            "Assignments": [],
            "Configs": [{"Name": key, "Value": value} for key, value in topic["config"].items()],
        }
        broker.ask("CreateTopics", (TOPIC_ALREADY_EXISTS,), Topics=[creation], timeoutMs=TIMEOUT_MILLISECONDS)
    yield f"topics added: {len(missing)}, left as they are: {len(saved) - len(missing)}"


def add_rights(broker: Connection, saved: Message) -> Iterator[str]:
    """Leaves alone the users and the default quota that the code declares."""
    declared = {each["name"] for each in DECLARED["users"]}
    rights = [
        Acl(**each) for each in saved["rights"] if each["Principal"].removeprefix("User:") not in declared
    ]
    kafka_acls.create(broker, rights)
    owned = [[{"EntityType": "user", "EntityName": name}] for name in declared]
    owned += [[{"EntityType": "user", "EntityName": None}]] if DECLARED.get("defaultQuota") else []
    quotas = [
        {"Entity": each["Entity"], "Ops": each["Values"]}
        for each in saved["quotas"]
        if each["Entity"] not in owned
    ]
    for batch in kafka_acls.batches(quotas):
        broker.ask("AlterClientQuotas", Entries=batch)
    yield f"rights set: {len(rights)}, quotas set: {len(quotas)}"
    if lacking := sorted({*saved["users"]} - {*users_of(broker)}):
        yield f"Kafka exports no password: make the users {cluster.some(lacking)} again"


def bounds_of(broker: Connection, keys: set[Key]) -> dict[Key, tuple[int, int]]:
    found = kafka_offsets.bounds(broker, keys)
    if silent := sorted(keys - found.keys()):
        raise Trouble(f"no leader of {cluster.some(f'{topic}-{number}' for topic, number in silent)} answers")
    return found


def await_topics(broker: Connection, names: set[str]) -> dict[str, Message]:
    topics = topics_of(broker)
    if unknown := sorted(names - topics.keys()):
        raise Trouble(f"the broker does not know {cluster.some(unknown)} yet")
    return topics


def commit(broker: Connection, group: str, positions: dict[Key, int]) -> bool:
    """Returns false for a group with members."""
    try:
        kafka_offsets.commit(kafka_offsets.coordinator(broker, group), group, positions)
    except Refusal as refusal:
        if refusal.code != UNKNOWN_MEMBER_ID:
            raise
        return False
    return True


def set_offsets(broker: Connection, saved: Message, as_saved: bool) -> Iterator[str]:
    """Lets no group skip a message. An offset of one topic means nothing in a new topic of its name."""
    topics = until(60, lambda: await_topics(broker, {*saved["topics"]}))
    groups = {
        group: {
            (topic, number): offset for topic, number, offset in each if number < topics[topic]["partitions"]
        }
        for group, each in saved["offsets"].items()
    }
    bounds = until(120, lambda: bounds_of(broker, {key for each in groups.values() for key in each}))
    present = until(60, lambda: offsets_of(broker))
    renewed = {name for name, topic in saved["topics"].items() if topic["id"] != topics[name]["id"]}
    busy = []
    for group, positions in groups.items():
        safe = {
            key: present.get(group, {}).get(key, bounds[key][0])
            if key[0] in renewed
            else max(bounds[key][0], min(offset, bounds[key][1]))
            for key, offset in positions.items()
        }
        if not until(120, functools.partial(commit, broker, group, positions if as_saved else safe)):
            busy.append(group)
    yield f"consumer groups with their offsets set: {len(groups) - len(busy)}"
    if busy:
        yield f"groups with members keep their offsets: {cluster.some(busy)}"
    if not as_saved and (anew := sorted(renewed & {key[0] for each in groups.values() for key in each})):
        yield f"topics without the saved messages are read from their beginning: {cluster.some(anew)}"


def restore(path: str, _minute: str, *flags: str) -> None:
    saved, broker = check(path), cluster.connect_to_own()
    ledger.tell(add_topics(broker, saved["topics"]))
    ledger.tell(add_rights(broker, saved))
    ledger.tell(set_offsets(broker, saved, "saved-offsets" in flags))


main({"take": lambda: print(json.dumps(read())), "count": count, "check": check, "restore": restore})

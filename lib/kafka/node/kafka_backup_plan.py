"""Decides what a restore changes. Compares two states of a cluster, each in the form of a backup."""

from collections.abc import Collection, Iterator, Mapping
from typing import NamedTuple

from kafka_acls import DENY, OPERATIONS, PREFIXED, RESOURCES, Acl
from kafka_protocol import Message
from kafka_retention import SETTINGS, reverted
from restore_report import Move, Section, offset_sections

Partition = tuple[str, int]
# Has the type and the name of each part. None names the default.
Entity = tuple[tuple[str, str | None], ...]
Quota = dict[str, float]

# An older value of one of these configs could delete messages.
RETENTION = {setting.config for setting in SETTINGS}


class Cluster(NamedTuple):
    """The cluster that a backup is restored into."""

    state: Message
    declared: Message
    # Has the first offset and the end of each of `partitions_to_ask`.
    bounds: Mapping[Partition, tuple[int, int]]
    groups_with_members: Collection[str]


class TopicChange(NamedTuple):
    # 0 where the number stays.
    partitions: int
    # None deletes a config.
    config: dict[str, str | None]
    # Describes the differences that stay.
    kept: list[str]


class Plan(NamedTuple):
    new_topics: dict[str, Message]
    topic_changes: dict[str, TopicChange]
    new_acls: list[Acl]
    surplus_acls: list[Acl]
    # None deletes a limit.
    quotas: dict[Entity, dict[str, float | None]]
    offsets: dict[str, dict[Partition, int]]
    sections: list[Section]


def partitions_to_ask(saved: Message, present: Message, flags: Collection[str]) -> set[Partition]:
    """Lists the partitions whose messages the plan depends on. The others may be offline."""
    offsets = {} if "no-offsets" in flags else offsets_in(saved)
    consumed = {partition for positions in offsets.values() for partition in positions}
    return {
        (name, number)
        for name, topic in present["topics"].items()
        for number in range(topic["partitions"])
        if (name, number) in consumed or saved["topics"].get(name, topic) != topic
    }


def topic_change(name: str, saved: Message, cluster: Cluster, is_undo: bool) -> TopicChange:
    """Changes only topics that were recreated since the backup. An undo also restores the configs."""
    present = cluster.state["topics"][name]
    declared = next((each for each in cluster.declared["topics"] if each["name"] == name), None)
    is_new = saved["id"] != present["id"]
    ends = [cluster.bounds.get((name, number)) for number in range(present["partitions"])]
    is_empty = all(each and each[0] == each[1] for each in ends)

    def partitions_reason() -> str:
        if saved["partitions"] < present["partitions"]:
            return "Kafka cannot remove partitions"
        if declared and "partitions" in declared:
            return "the code declares them"
        return "" if is_new and is_empty else "more partitions would change the partition of each key"

    def config_reason(key: str) -> str:
        if declared and (key in declared.get("config", {}) or reverted({key: ""}, declared.get("config"))):
            return "only the code sets it"
        if not is_undo and (not is_new or key in present["config"]):
            return "the topic keeps its own"
        return "" if is_empty or key not in RETENTION else "the change could delete messages"

    partitions, config, kept = 0, {}, []
    if saved["partitions"] != present["partitions"]:
        if reason := partitions_reason():
            kept.append(f"{present['partitions']} partitions, {saved['partitions']} in the backup: {reason}")
        else:
            partitions = saved["partitions"]
    for key in sorted(saved["config"].keys() | present["config"].keys()):
        then, now = saved["config"].get(key), present["config"].get(key)
        if then == now:
            continue
        if reason := config_reason(key):
            kept.append(f"{key} is {shown(now)}, {shown(then)} in the backup: {reason}")
        else:
            config[key] = then
    return TopicChange(partitions, config, kept)


def shown(value: str | float | None) -> str:
    return "unset" if value is None else str(value).removesuffix(".0") if isinstance(value, float) else value


def topic_sections(
    saved: Message, cluster: Cluster, changes: Mapping[str, TopicChange], is_undo: bool
) -> Iterator[Section]:
    present = cluster.state["topics"]
    yield Section("topics", "add", sorted(saved.keys() - present.keys()))
    changed = [
        f"{name}: {', '.join(parts)}"
        for name, (count, config, _) in changes.items()
        if (parts := [f"{count} partitions"] * bool(count) + [f"{k}={shown(v)}" for k, v in config.items()])
    ]
    yield Section("topics", "change", changed)
    kept = [f"{name}: {line}" for name, change in changes.items() for line in change.kept]
    yield Section("topic settings", "leave", kept)
    surplus = present.keys() - saved.keys() - {each["name"] for each in cluster.declared["topics"]}
    if is_undo:
        yield Section("topics", "leave", [f"{name}: the backup does not have it" for name in sorted(surplus)])


def acl_text(acl: Acl) -> str:
    operation = next((name for name, code in OPERATIONS.items() if code == acl.Operation), None)
    kind = next((name for name, code in RESOURCES.items() if code == acl.ResourceType), "resource")
    name = acl.ResourceName + "*" * (acl.ResourcePatternType == PREFIXED)
    host = "" if acl.Host == "*" else f" from {acl.Host}"
    verb = "deny" if acl.PermissionType == DENY else "allow"
    return f"{verb} {acl.Principal} {operation or f'operation {acl.Operation}'} on {kind} {name}{host}"


def quotas_in(state: Message) -> dict[Entity, Quota]:
    return {
        tuple(sorted((part["EntityType"], part["EntityName"]) for part in each["Entity"])): {
            value["Key"]: value["Value"] for value in each["Values"]
        }
        for each in state["quotas"]
    }


def quota_changes(saved: Message, cluster: Cluster, is_undo: bool) -> dict[Entity, dict[str, float | None]]:
    """Leaves alone the users and the default quota that the code declares."""
    owners = [each["name"] for each in cluster.declared["users"]]
    owners += [None] if cluster.declared.get("defaultQuota") else []
    then, now = quotas_in(saved), quotas_in(cluster.state)
    changes: dict[Entity, dict[str, float | None]] = {}
    for entity in sorted((then.keys() | now.keys()) - {(("user", name),) for name in owners}, key=str):
        wanted, held = then.get(entity, {}), now.get(entity, {})
        for key in sorted(wanted.keys() | held.keys() if is_undo else wanted):
            if wanted.get(key) != held.get(key):
                changes.setdefault(entity, {})[key] = wanted.get(key)
    return changes


def quota_text(entity: Entity, limits: Mapping[str, float | None]) -> str:
    owner = " and ".join(f"the default {kind}" if name is None else f"{kind} {name}" for kind, name in entity)
    return f"{owner}: {', '.join(f'{key}={shown(value)}' for key, value in limits.items())}"


def offsets_in(state: Message) -> dict[str, dict[Partition, int]]:
    return {
        group: {(topic, number): offset for topic, number, offset in rows}
        for group, rows in state["offsets"].items()
    }


def offset_changes(
    saved: Message, cluster: Cluster, partitions: Mapping[str, int], flags: Collection[str]
) -> tuple[dict[str, dict[Partition, int]], list[Section]]:
    """Never lets a group skip a message. Offsets do not carry over to a new topic of the same name."""
    if "no-offsets" in flags:
        return {}, []
    then, now, topics = offsets_in(saved), offsets_in(cluster.state), cluster.state["topics"]
    targets: dict[str, dict[Partition, int]] = {}
    moves, kept = [], set()
    for group, positions in then.items():
        for (topic, number), offset in positions.items():
            present = now.get(group, {}).get((topic, number))
            first, end = cluster.bounds.get((topic, number), (0, 0))
            is_new = saved["topics"][topic]["id"] != topics.get(topic, {}).get("id")
            safe = (first if present is None else present) if is_new else max(first, min(offset, end))
            target = offset if "saved-offsets" in flags else safe
            if number >= partitions[topic]:
                kept.add(f"group {group} on topic {topic}: only {partitions[topic]} partitions exist")
            elif target != present and group in cluster.groups_with_members:
                kept.add(f"group {group}: it has members")
            elif target != present:
                targets.setdefault(group, {})[topic, number] = target
                moves.append(Move(group, topic, offset, present, target))
    if "undo" in flags:
        kept |= {
            f"group {group} on topic {key[0]}: the backup has none"
            for group, positions in now.items()
            for key in positions.keys() - then.get(group, {}).keys()
        }
    return targets, [*offset_sections(moves), Section("offsets", "leave", sorted(kept))]


def count_replicas(name: str, saved: Message, declared: Message) -> int:
    """A single broker left its topics no choice, so they get the default, as when it grows."""
    count = declared["replicationFactor"] if saved.get("brokers") == 1 else saved["topics"][name]["replicas"]
    options: Message = next((each for each in declared["topics"] if each["name"] == name), {})
    return int(options.get("replicationFactor") or count)


def plan(saved: Message, cluster: Cluster, flags: Collection[str]) -> Plan:
    is_undo, present = "undo" in flags, cluster.state["topics"]
    new_topics = {
        name: topic | {"replicas": count_replicas(name, saved, cluster.declared)}
        for name, topic in saved["topics"].items()
        if name not in present
    }
    changes = {
        name: topic_change(name, topic, cluster, is_undo)
        for name, topic in saved["topics"].items()
        if name in present
    }
    partitions = {name: topic["partitions"] for name, topic in new_topics.items()}
    partitions |= {name: each.partitions or present[name]["partitions"] for name, each in changes.items()}

    declared = {f"User:{each['name']}" for each in cluster.declared["users"]}
    then, now = ({Acl(**each) for each in state["rights"]} for state in (saved, cluster.state))
    new_acls = sorted(acl for acl in then - now if acl.Principal not in declared)
    surplus = sorted(acl for acl in now - then if acl.Principal not in declared and is_undo)
    of_declared = [f"{acl_text(acl)}: only in the backup" for acl in sorted(then - now - {*new_acls})]

    quotas = quota_changes(saved, cluster, is_undo)
    offsets, of_offsets = offset_changes(saved, cluster, partitions, flags)
    sections = [
        Section("ACLs", "add", [acl_text(acl) for acl in new_acls]),
        Section("ACLs", "remove", [acl_text(acl) for acl in surplus]),
        Section("ACLs of declared users", "leave", of_declared),
        Section("quotas", "change", [quota_text(*each) for each in quotas.items()]),
        *of_offsets,
        *topic_sections(saved["topics"], cluster, changes, is_undo),
    ]
    return Plan(new_topics, changes, new_acls, surplus, quotas, offsets, sections)

"""Decides what a restore changes. Compares two states of a cluster, each in the form of a backup."""

from collections.abc import Callable, Collection, Iterator, Mapping
from typing import Any, NamedTuple

from restore_report import Move, Section, offset_sections

Entry = dict[str, Any]
# Has the broker group, the topic and the number.
Queue = tuple[str, str, int]

TYPE = "message.type"
# Names the option of the code that sets each field. A restore changes no other field of an existing topic.
TOPIC_OPTIONS = {
    "readQueueNums": "writeQueues",
    "writeQueueNums": "writeQueues",
    "perm": "permission",
    "order": "type",
    TYPE: "type",
}
GROUP_OPTIONS = {"consumeMessageOrderly": "ordered", "retryMaxTimes": "retries"}


class Cluster(NamedTuple):
    """The cluster that a backup is restored into."""

    state: Entry
    declared: Entry
    # Checks whether a topic has ever stored a message.
    is_used: Callable[[str], bool]
    # Returns the offset of the first message that a queue has stored after the backup, or its end.
    end_at_backup: Callable[[Queue], int]


class Plan(NamedTuple):
    # Have the fields that change, by the name of an existing topic or consumer group.
    topic_changes: dict[str, Entry]
    group_changes: dict[str, Entry]
    # Has all saved users that the code does not declare, since each broker has its own users.
    users: Entry
    surplus_users: list[str]
    offsets: dict[tuple[Queue, str], int]
    sections: list[Section]


def fields_of(entry: Entry) -> Entry:
    own = {name: value for name, value in entry.items() if name != "attributes"}
    return own | ({TYPE: "NORMAL"} if "topicName" in entry else {}) | dict(entry.get("attributes") or {})


def changes_of(
    things: str, saved: Entry, present: Entry, reason: Callable[[str, str], str]
) -> tuple[dict[str, Entry], list[Section]]:
    """Changes each differing field, unless `reason` returns a reason to keep it."""
    changes: dict[str, Entry] = {}
    kept = []
    for name in sorted(saved.keys() & present.keys()):
        then, now = fields_of(saved[name]), fields_of(present[name])
        for field in sorted(field for field in then if then[field] != now.get(field)):
            if why := reason(name, field):
                kept.append(
                    f"{name}: {field} is {now.get(field, 'unset')}, {then[field]} in the backup: {why}"
                )
            else:
                changes.setdefault(name, {})[field] = then[field]
    changed = [f"{name}: {', '.join(f'{k}={v}' for k, v in each.items())}" for name, each in changes.items()]
    return changes, [
        Section(f"{things}s", "add", sorted(saved.keys() - present.keys())),
        Section(f"{things}s", "change", changed),
        Section(f"{things} settings", "leave", kept),
    ]


def declarations(cluster: Cluster, kind: str) -> dict[str, Entry]:
    return {each["name"]: each for each in cluster.declared[kind]}


def topic_changes(saved: Entry, cluster: Cluster) -> tuple[dict[str, Entry], list[Section]]:
    present, declared = cluster.state["topics"], declarations(cluster, "topics")

    def reason(name: str, field: str) -> str:
        if field not in TOPIC_OPTIONS:
            return "it is set when a topic is created"
        if TOPIC_OPTIONS[field] in declared.get(name, {}):
            return "the code declares it"
        if field == "readQueueNums" and saved[name][field] < present[name][field]:
            return "delayed messages may be due in the other queues"
        return "the topic is in use" if cluster.is_used(name) else ""

    return changes_of("topic", saved, present, reason)


def group_changes(saved: Entry, cluster: Cluster, is_undo: bool) -> tuple[dict[str, Entry], list[Section]]:
    declared = declarations(cluster, "consumerGroups")
    used = {key.partition("@")[2] for table in cluster.state["offsets"].values() for key in table}

    def reason(name: str, field: str) -> str:
        if field not in saved[name]:
            return "it is set when a group is created"
        if GROUP_OPTIONS.get(field) in declared.get(name, {}):
            return "the code declares it"
        return "the group is in use" if name in used and not is_undo else ""

    return changes_of("consumer group", saved, cluster.state["groups"], reason)


def rules_in(users: Entry) -> dict[tuple[str, str], str]:
    """Describes the rule of each user and resource."""
    return {
        (name, resource): f"{decision.lower()} user {name} {','.join(actions)} on {resource}"
        + (f" from {','.join(sources)}" if sources else "")
        for name, user in users.items()
        for resource, (actions, decision, sources) in user["rules"].items()
    }


def user_sections(saved: Entry, present: Entry, surplus: Collection[str]) -> Iterator[Section]:
    """Names only the fields that differ, since one is the password."""
    added = [f"{name} ({user['info']['userType']})" for name, user in saved.items() if name not in present]
    yield Section("users", "add", sorted(added))
    replaced = [
        f"{name}: {', '.join(fields)}"
        for name in sorted(saved.keys() & present.keys())
        if (
            fields := [
                field if field == "password" else f"{field} {value}"
                for field, value in sorted(saved[name]["info"].items())
                if value != present[name]["info"].get(field)
            ]
        )
    ]
    yield Section("users", "replace", replaced)
    yield Section("users", "remove", sorted(surplus))
    then, now = rules_in(saved), rules_in({name: present[name] for name in saved if name in present})
    yield Section("ACLs", "add", [then[key] for key in sorted(then.keys() - now.keys())])
    yield Section(
        "ACLs", "replace", [then[key] for key in sorted(then) if now.get(key, then[key]) != then[key]]
    )
    yield Section("ACLs", "remove", [now[key] for key in sorted(now.keys() - then.keys())])


def offsets_in(state: Entry) -> dict[tuple[Queue, str], int]:
    return {
        ((brokers, topic, int(queue)), group): offset
        for brokers, table in state["offsets"].items()
        for key, offsets in table.items()
        for topic, _, group in [key.partition("@")]
        if topic in state["topics"] and group in state["groups"]
        for queue, offset in offsets.items()
    }


def list_later_queues(
    then: Collection[tuple[Queue, str]], cluster: Cluster, queues: Mapping[str, int]
) -> list[tuple[Queue, str]]:
    """Lists the queues of a group's topics that it has no saved offset for, such as those added since."""
    subscriptions = {(queue[1], group) for queue, group in then if not queue[1].startswith("%RETRY%")}
    return [
        ((brokers, topic, number), group)
        for topic, group in sorted(subscriptions)
        for brokers in cluster.state["offsets"]
        for number in range(queues[topic])
        if ((brokers, topic, number), group) not in then
    ]


def offset_changes(
    saved: Entry, cluster: Cluster, queues: Mapping[str, int], flags: Collection[str]
) -> tuple[dict[tuple[Queue, str], int], list[Section]]:
    """Lets no group skip a message that was stored after the backup."""
    if "no-offsets" in flags:
        return {}, []
    then, now = offsets_in(saved), offsets_in(cluster.state)
    targets, moves, kept = {}, [], set()
    for (queue, group), offset in then.items():
        brokers, topic, number = queue
        if brokers not in cluster.state["offsets"]:
            kept.add(f"group {group} on topic {topic}: this cluster has no {brokers}")
        elif number >= queues[topic]:
            kept.add(f"group {group} on topic {topic}: only {queues[topic]} queues exist")
        else:
            is_there = number < cluster.state["topics"].get(topic, {}).get("readQueueNums", 0)
            end = cluster.end_at_backup(queue) if is_there else 0
            target = offset if "saved-offsets" in flags else min(offset, end)
            if target != now.get((queue, group)):
                targets[queue, group] = target
                moves.append(Move(group, topic, offset, now.get((queue, group)), target))
    if "undo" in flags:
        kept |= {
            f"group {group} on topic {queue[1]}: the backup has none" for queue, group in now.keys() - then
        }
    for queue, group in [] if "undo" in flags else list_later_queues(then, cluster, queues):
        present = now.get((queue, group))
        target = min(present, cluster.end_at_backup(queue)) if present else 0
        if target != present:
            targets[queue, group] = target
            moves.append(Move(group, queue[1], target, present, target))
    return targets, [*offset_sections(moves), Section("offsets", "leave", sorted(kept))]


def left_by_undo(saved: Entry, cluster: Cluster) -> Iterator[Section]:
    """Deletes no topic, since delayed messages may be due in an empty one."""
    groups = declarations(cluster, "consumerGroups").keys()
    topics = {
        *declarations(cluster, "topics"),
        *(kind + name for name in groups for kind in ("%RETRY%", "%DLQ%")),
    }
    for things, part, declared in (("topics", "topics", topics), ("consumer groups", "groups", {*groups})):
        surplus = cluster.state[part].keys() - saved[part].keys() - declared
        yield Section(things, "leave", [f"{name}: the backup does not have it" for name in sorted(surplus)])


def plan(saved: Entry, cluster: Cluster, flags: Collection[str]) -> Plan:
    is_undo, present, declared = "undo" in flags, cluster.state, declarations(cluster, "users")
    users = {name: user for name, user in saved["users"].items() if name not in declared}
    surplus = sorted(present["users"].keys() - users.keys() - declared.keys()) if is_undo else []
    topics, of_topics = topic_changes(saved["topics"], cluster)
    groups, of_groups = group_changes(saved["groups"], cluster, is_undo)
    queues = {
        name: (present["topics"].get(name, topic) | topics.get(name, {}))["readQueueNums"]
        for name, topic in saved["topics"].items()
    }
    offsets, of_offsets = offset_changes(saved, cluster, queues, flags)
    sections = [*user_sections(users, present["users"], surplus), *of_offsets, *of_topics, *of_groups]
    sections += left_by_undo(saved, cluster) if is_undo else []
    return Plan(topics, groups, users, surplus, offsets, sections)

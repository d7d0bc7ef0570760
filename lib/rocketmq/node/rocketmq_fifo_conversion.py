"""Converts a FIFO topic that several broker groups take, as releases before 0.7 created it.

Once the other groups are read-only, their message groups move to the first. They must have no backlog then,
so these brokers first reject messages without a change of the routes. The first group's queues come first in
a route. Its message groups therefore keep their queues, and a producer with an old route cannot reorder them.
"""

import contextlib
import time
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence

import rocketmq_remoting as remoting
from rocketmq_fifo import FIRST_GROUP, PAUSED, WRITE, takes_fifo_messages
from rocketmq_offsets import list_subscriptions, read_offsets
from rocketmq_remoting import CLUSTER, Told, Trouble

GROUPS = 201
# How long consumers get to read what a topic has. Remoting consumers store their offsets every 5 s.
CATCH_UP_SECONDS = 20
# How long a broker may take to store a message that it has accepted.
SEND_SECONDS = 3

# The topics of each broker, by its address.
Tables = Mapping[str, Told]
# Applies a function to the settings of the named topics, on the brokers outside the first group.
Change = Callable[[Collection[str], Callable[[Told], Told]], object]


def list_spread(names: Collection[str], tables: Tables) -> dict[str, bool]:
    """Returns the topics to convert, and whether an interrupted conversion has paused each."""
    others = [table for address, table in tables.items() if remoting.group_of(address) != FIRST_GROUP]
    return {
        name: any(topic.get("topicSysFlag", 0) & PAUSED for topic in writable)
        for name in names
        if (writable := [table[name] for table in others if takes_fifo_messages(table.get(name, {}))])
    }


def describe_spread(name: str) -> str:
    return (
        f"FIFO topic {name} takes messages in several broker groups, so a failover can break their order. "
        "A deploy converts it once its consumers have caught up."
    )


def list_readers(name: str, masters: Sequence[str], declared: Sequence[Told]) -> set[str]:
    """Includes a declared group that has never connected, since it will start at the first message."""
    pairs = {each for master in masters for each in list_subscriptions(read_offsets(master))}
    existing = remoting.command(masters[0], GROUPS, {})["subscriptionGroupTable"]
    granted = {group["name"] for group in declared if name in group.get("fifoTopics", ())}
    started = {group for _, group in pairs}
    return {group for topic, group in pairs if topic == name and group in existing} | (granted - started)


def read_ends(master: str, name: str) -> dict[str, tuple[int, int]]:
    if bounds := remoting.read_bounds(master, name, 30):
        return bounds
    raise Trouble(f"{remoting.name_broker(master)} does not tell how many messages topic {name} has")


def await_readers(names: Collection[str], groups: Collection[str], declared: Sequence[Told]) -> Told:
    """Waits until consumers have read what `groups` have now. Names those that have not, by topic."""
    masters = {group: remoting.master_of(group) for group in CLUSTER["groups"]}
    readers = {name: list_readers(name, [*masters.values()], declared) or {"a consumer"} for name in names}
    ends = {(group, name): read_ends(masters[group], name) for group in groups for name in names}
    deadline = time.monotonic() + CATCH_UP_SECONDS
    while True:
        offsets = {group: read_offsets(masters[group]) for group in groups}
        behind: dict[str, set[str]] = {}
        for (group, name), bounds in ends.items():
            for reader in readers[name]:
                stored = offsets[group].get(f"{name}@{reader}", {})
                if any(max(stored.get(queue, 0), first) < end for queue, (first, end) in bounds.items()):
                    behind.setdefault(name, set()).add(reader)
        if not behind or time.monotonic() > deadline:
            return behind
        time.sleep(0.5)


def pause(topic: Told) -> Told:
    return {**topic, "topicSysFlag": topic.get("topicSysFlag", 0) | PAUSED}


def resume(topic: Told) -> Told:
    return {**topic, "topicSysFlag": topic.get("topicSysFlag", 0) & ~PAUSED}


def close(topic: Told) -> Told:
    return {**resume(topic), "perm": topic["perm"] & ~WRITE}


def drain(names: Collection[str], declared: Sequence[Told], change: Change) -> Told:
    """Pauses the topics outside the first group. Returns as `await_readers`, and resumes those topics."""
    try:
        change(names, pause)
        time.sleep(SEND_SECONDS)
        behind = await_readers(names, CLUSTER["groups"].keys() - {FIRST_GROUP}, declared)
    except (OSError, Trouble):
        with contextlib.suppress(OSError, Trouble):
            change(names, resume)
        raise
    change(behind, resume)
    return behind


def convert(spread: Mapping[str, bool], declared: Sequence[Told], change: Change) -> Iterator[str]:
    """Takes a result of `list_spread` and the consumer groups. Pauses no topic that has a backlog."""
    if not spread:
        return
    behind = await_readers([name for name in spread if not spread[name]], CLUSTER["groups"], declared)
    if ready := [name for name in spread if name not in behind]:
        behind |= drain(ready, declared, change)
        change([name for name in ready if name not in behind], close)
    for name in spread:
        if name in behind:
            yield f"WARNING: {describe_spread(name)} It waits for {', '.join(sorted(behind[name]))}."
        else:
            yield f"converted FIFO topic {name}: only {FIRST_GROUP} takes its messages now"

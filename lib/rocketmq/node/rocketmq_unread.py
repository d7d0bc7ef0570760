"""Counts the messages on a broker that consumers have not read. It asks no server."""

from collections.abc import Callable, Collection, Mapping

# The next offset to read in each queue, by TOPIC@GROUP. A queue that a group has never read is missing.
Offsets = Mapping[str, Mapping[str, int]]


def count_unread(
    topics: Mapping[str, Mapping[str, int]],
    offsets: Offsets,
    groups: Collection[str],
    internal: Collection[str],
    count_from: Callable[[str, int, int], int],
) -> dict[str, int]:
    """Counts for each consumer group, and for each topic without one.

    groups: the consumer groups that exist. The offsets of a deleted one can remain, and count only for a
        topic that no existing group consumes
    internal: the servers' own topics besides rmq_sys_*. In those, only a queue with an offset counts
    count_from: returns how many messages a topic has in a queue, from an offset on
    """
    queues = {
        name: range(max(topic["readQueueNums"], topic["writeQueueNums"]))
        for name, topic in topics.items()
        if name not in internal and not name.lower().startswith("rmq_sys_")
    }

    def count(topic: str, stored: Mapping[str, int]) -> int:
        starts = dict.fromkeys(queues.get(topic, ()), 0) | {int(queue): stored[queue] for queue in stored}
        # An offset beyond the end of one queue must not hide the messages of another.
        return sum(max(count_from(topic, queue, start), 0) for queue, start in starts.items())

    unread, consumed = {}, set()
    of_deleted_groups: dict[str, list[Mapping[str, int]]] = {}
    for key, stored in offsets.items():
        topic, group = key.rsplit("@", 1)
        if topic in queues and group not in groups:
            of_deleted_groups.setdefault(topic, []).append(stored)
            continue
        consumed.add(topic)
        if not topic.startswith("rmq_sys_REVIVE_LOG"):
            unread[f"of topic {topic} for consumer group {group}"] = count(topic, stored)
    for topic in queues.keys() - consumed:
        counts = [count(topic, stored) for stored in of_deleted_groups.get(topic, [{}])]
        unread[f"of topic {topic}, which nobody consumes"] = min(counts)
    return unread

"""Starts the consumer groups of a topic at the beginning of its new queues.

Without an offset, a group starts at the end of a queue once the first message has left the page cache.
Consumers that are stopped while queues are added would skip their backlog, and it would not count as lag.
"""

from collections.abc import Iterable, Iterator, Mapping

import rocketmq_remoting as remoting
from rocketmq_remoting import Told

SET_OFFSET, OFFSETS = 15, 43
# A returning master takes the offsets of a slave whose version is not older than its own.
OLDEST_VERSION = {"stateVersion": 0, "counter": 0, "timestamp": 0}


def read_offsets(address: str) -> Told:
    return dict(remoting.command(address, OFFSETS, {})["offsetTable"])


def list_subscriptions(keys: Iterable[str]) -> Iterator[tuple[str, str]]:
    """Yields topics and groups. Leaves out TOPIC@GROUP@broadcast, whose clients have their own offsets."""
    for topic, group, *rest in (key.split("@") for key in keys):
        if not rest:
            yield topic, group


def count_queues(topics: Told, name: str) -> int:
    return int(topics.get(name, {}).get("readQueueNums", 0))


def create_first_offsets(source: str, topics: Told) -> Told:
    """Returns the offset file of a new broker group, for the consumer groups that `source` knows."""
    table = {
        f"{topic}@{group}": dict.fromkeys(range(count_queues(topics, topic)), 0)
        for topic, group in list_subscriptions(read_offsets(source))
        if topic in topics
    }
    return {"offsetTable": table, "dataVersion": OLDEST_VERSION}


def start_added_queues(before: Mapping[str, Told], after: Mapping[str, Told]) -> None:
    """Takes the topics of each broker by its address, before and after a change."""
    added = {
        (address, topic): queues
        for address, topics in after.items()
        for topic in topics
        if (queues := range(count_queues(before[address], topic), count_queues(topics, topic)))
    }
    offsets = {address: read_offsets(address) for address in after} if added else {}
    for topic, group in sorted({each for table in offsets.values() for each in list_subscriptions(table)}):
        for address, table in offsets.items():
            for queue in added.get((address, topic), ()):
                if str(queue) not in table.get(f"{topic}@{group}", {}):
                    fields = {"topic": topic, "consumerGroup": group, "queueId": queue, "commitOffset": 0}
                    # A broker rejects the offset of a consumer group that was deleted.
                    remoting.ask(address, SET_OFFSET, fields, signed=True, seconds=30)

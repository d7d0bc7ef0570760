"""Starts consumer groups at the beginning of the queues where they have no offset.

Stock RocketMQ starts them at the end once retention has deleted a queue's first message. With
delivery.patch, a declared group needs no offset. One that reads a topic still gets offsets in its new
queues, so that their messages count as lag.
"""

from collections.abc import Iterable, Iterator, Sequence

import rocketmq_remoting as remoting
from rocketmq_remoting import Told

SET_OFFSET, TOPICS, OFFSETS = 15, 21, 43
NO_SUCH_GROUP = 26
# A bit of groupSysFlag. With it, a broker starts a group at the first message; see delivery.patch.
FROM_FIRST_MESSAGE = 0x10000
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


def start_queue(address: str, topic: str, group: str, queue: int) -> None:
    fields = {"topic": topic, "consumerGroup": group, "queueId": queue, "commitOffset": 0}
    try:
        remoting.command(address, SET_OFFSET, fields)
    except remoting.Refusal as rejection:
        # The offsets of a deleted consumer group can remain.
        if rejection.answer != NO_SUCH_GROUP:
            raise


def start_queues(brokers: Sequence[str], declared: Sequence[Told]) -> None:
    """Adds the offsets that the consumer groups of the `declared` topics lack.

    A broker takes the offset of a queue that does not exist yet. No consumer can then store one meanwhile.
    """
    wanted = {topic["name"]: topic.get("readQueues", 0) for topic in declared}
    offsets = {address: read_offsets(address) for address in brokers}
    pairs = sorted({each for table in offsets.values() for each in list_subscriptions(table)})
    for address, table in offsets.items():
        held = remoting.command(address, TOPICS, {})["topicConfigTable"]
        for topic, group in pairs:
            if topic in wanted and topic in held:
                for queue in range(max(wanted[topic], count_queues(held, topic))):
                    if str(queue) not in table.get(f"{topic}@{group}", {}):
                        start_queue(address, topic, group, queue)

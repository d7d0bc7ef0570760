"""Lets only the first broker group take the messages of a FIFO topic.

Producers and proxies hash a message group over the queues that are writable at that moment. With several
broker groups, a failover or a change of their number would move it to another queue, ahead of its backlog.
RocketMQ's `orderTopicConf` does not prevent that, because a proxy leaves out a group that has no master.
"""

from collections.abc import Iterable, Iterator, Mapping

import rocketmq_remoting as remoting
from rocketmq_remoting import CLUSTER, Told

WRITE = 2
# Lowering `groups` removes the last ones.
FIRST_GROUP = min(CLUSTER["groups"])


def is_fifo(topic: Told) -> bool:
    return (topic.get("attributes") or {}).get("message.type") == "FIFO"


def takes_fifo_messages(topic: Told) -> bool:
    return is_fifo(topic) and bool(topic["perm"] & WRITE)


def restrict(wanted: Told, group: str, held: Told) -> Told:
    """Returns a topic's settings for `group`. One that already takes its messages must go on doing so."""
    if group == FIRST_GROUP or not is_fifo(wanted) or takes_fifo_messages(held):
        return wanted
    return {**wanted, "perm": wanted["perm"] & ~WRITE}


def unrestrict(held: Told, group: str) -> Told:
    """Returns the settings of a topic on `group` as they were before `restrict`."""
    return {**held, "perm": held["perm"] | WRITE} if group != FIRST_GROUP and is_fifo(held) else held


def copy_between(held: Told, source: str, target: str) -> Told:
    """Returns the settings of a topic for a new broker of the group `target`, from one of `source`."""
    return held if source == target else restrict(unrestrict(held, source), target, {})


def warn_of_spread(names: Iterable[str], tables: Mapping[str, Told]) -> Iterator[str]:
    """Takes the topics of each broker by its address."""
    others = [table for address, table in tables.items() if remoting.group_of(address) != FIRST_GROUP]
    for name in names:
        if any(takes_fifo_messages(table.get(name, {})) for table in others):
            yield (
                f"WARNING: FIFO topic {name} takes messages in several broker groups, so a restart or a "
                "failover can break their order. To convert it, deploy it with permission 'read-only', wait "
                "a minute and then until its consumers have read everything, and deploy it with "
                "permission 'read-write'."
            )

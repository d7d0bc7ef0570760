"""Lets only the first broker group take the messages of a FIFO topic.

Producers and proxies hash a message group over the queues that are writable at that moment. With several
broker groups, a failover or a change of their number would move it to another queue, ahead of its backlog.
RocketMQ's `orderTopicConf` does not prevent that, because a proxy leaves out a group that has no master.
"""

from rocketmq_remoting import CLUSTER, Told

WRITE = 2
# A bit of topicSysFlag. With it, a broker rejects the messages of a FIFO topic; see delivery.patch.
PAUSED = 0x10000
# Lowering `groups` removes the last ones.
FIRST_GROUP = min(CLUSTER["groups"])


def is_fifo(topic: Told) -> bool:
    return (topic.get("attributes") or {}).get("message.type") == "FIFO"


def takes_fifo_messages(topic: Told) -> bool:
    return is_fifo(topic) and bool(topic["perm"] & WRITE)


def restrict(wanted: Told, group: str, held: Told) -> Told:
    """Returns a topic's settings for `group`. One that already takes its messages must go on doing so."""
    if group == FIRST_GROUP and wanted.get("topicSysFlag", 0) & PAUSED:
        # The settings were copied from another group during a conversion.
        return {**wanted, "topicSysFlag": wanted["topicSysFlag"] & ~PAUSED}
    if group == FIRST_GROUP or not is_fifo(wanted) or takes_fifo_messages(held):
        return wanted
    return {**wanted, "perm": wanted["perm"] & ~WRITE}


def unrestrict(held: Told, group: str) -> Told:
    """Returns the settings of a topic on `group` as they were before `restrict`."""
    return {**held, "perm": held["perm"] | WRITE} if group != FIRST_GROUP and is_fifo(held) else held


def copy_between(held: Told, source: str, target: str) -> Told:
    """Returns the settings of a topic for a new broker of the group `target`, from one of `source`."""
    return held if source == target else restrict(unrestrict(held, source), target, {})

"""Lets other brokers lead the partitions that this broker has lost, so that it copies them when it starts.

Kafka alone would elect the last known leader of a partition, even with an empty disk. The other replicas
would then cut their logs to match.
"""

from typing import NamedTuple

import kafka_cluster as cluster
import kafka_logs as logs
import kafka_watchers as watchers
from kafka_cluster import BROKERS, Member, Partition
from kafka_logs import DATA, End
from kafka_protocol import Connection, NoAnswer, Refusal
from node_command import Trouble

ALL, NEWEST = "all messages", "perhaps the newest messages"
EVERYTHING = "every topic"


class Plan(NamedTuple):
    """What must happen before the broker starts."""

    # The broker with the newest copy of each partition that has no leader.
    leaders: list[tuple[Partition, int]]
    # ALL or NEWEST, by the name of a partition.
    losses: dict[str, str]

    def lost(self, extent: str) -> list[str]:
        return [name for name, each in self.losses.items() if each == extent]


def is_registered(me: Member) -> bool:
    """Asks by a change of nothing, since controllers list no brokers."""
    change = cluster.config_change(cluster.BROKER, str(me.id), {})
    try:
        cluster.quorum().connection.ask("IncrementalAlterConfigs", Resources=[change], ValidateOnly=True)
    except Refusal as refusal:
        if refusal.code != cluster.BROKER_ID_NOT_REGISTERED:
            raise
        return False
    return True


def others() -> list[Member]:
    return [each for each in BROKERS if each != cluster.myself()]


def another_broker() -> Connection:
    return cluster.first_answer(others(), lambda connection: connection, "no other broker serves")


def without_copy(name: str) -> str:
    """Tells what a partition loses that no other broker has. A log that is cut short keeps its beginning."""
    end = logs.log_end(DATA / name)
    return ALL if end is None or end.epoch == logs.NO_EPOCH else NEWEST


def plan() -> Plan:
    """Changes nothing. Raises Trouble while a broker that may have a copy cannot tell."""
    me, vanished = cluster.myself(), None if logs.is_empty(DATA) else logs.vanished_from(DATA)
    if vanished == set():
        return Plan([], {})
    try:
        broker = another_broker()
    except NoAnswer:
        return plan_alone(me, vanished)
    own = [each for each in cluster.partitions(broker) if me.id in each.replicas]
    lacked = [each for each in own if vanished is None or str(each) in vanished]
    # Until it is fenced it may still become the last known leader.
    if counted := [each for each in lacked if me.id in each.in_sync and each.leader >= 0]:
        raise Trouble(f"the controllers still count on it for {cluster.some(counted)}")
    return plan_elections(broker, [each for each in lacked if each.leader < 0])


def plan_alone(me: Member, vanished: set[str] | None) -> Plan:
    """Plans while no other broker serves, so that nobody can list the partitions."""
    if vanished is None and not is_registered(me):
        return Plan([], {})
    for other, told in watchers.answers_of_all(others(), "its partitions", "partitions").items():
        if held := [name for name in told["partitions"] if vanished is None or name in vanished]:
            way = (
                "" if vanished is None else ": if all brokers wait, stop this one and copy these folders here"
            )
            raise Trouble(f"{other} has {cluster.some(held)}, but does not serve yet{way}")
    return Plan([], {name: without_copy(name) for name in sorted(vanished or [EVERYTHING])})


def plan_elections(broker: Connection, orphans: list[Partition]) -> Plan:
    ids = {number for each in orphans for number in each.replicas}
    if undeclared := ids - {each.id for each in BROKERS}:
        raise Trouble(f"broker {cluster.some(sorted(undeclared))} may have its partitions: declare it again")
    names = [str(each) for each in orphans]
    holders = [each for each in others() if each.id in ids]
    told = watchers.answers_of_all(holders, "the newest copy of its partitions", "ends", partitions=names)
    least = cluster.minimum_in_sync(broker, orphans)
    found = Plan([], {})
    for each in orphans:
        ends = {one.id: ends[str(each)] for one, ends in told.items() if one.id in each.replicas}
        copies = {number: End(*ends[number]) for number in each.replicas if ends.get(number)}
        if not copies:
            found.losses[str(each)] = without_copy(str(each))
            continue
        best = logs.newest(copies.values())
        found.leaders.append((each, next(number for number, end in copies.items() if end == best)))
        # An acknowledged message is on the minimum of replicas, and one of those must be left.
        if len(each.replicas) - len(copies) >= least[each.topic]:
            found.losses[str(each)] = NEWEST
    return found


def elect(leaders: list[tuple[Partition, int]]) -> None:
    """Elects these brokers. Kafka takes the first replica that serves, so the order changes for a moment."""
    broker = another_broker()
    serving = cluster.serving(broker)
    due = [(each, best) for each, best in leaders if best in serving]
    try:
        cluster.reassign(broker, {each.key: sorted(each.replicas, key=best.__ne__) for each, best in due})
        cluster.elect(broker, [each for each, _ in due], unclean=True)
    finally:
        cluster.reassign(broker, {each.key: each.replicas for each, _ in due})
    for number in sorted({best for _, best in due}):
        led = ", ".join(str(each) for each, best in due if best == number)
        print(f"elected broker {number}, which has the newest copy of {led}", flush=True)
    if late := [(each, best) for each, best in leaders if best not in serving]:
        raise Trouble(f"broker {late[0][1]} has the newest copy of {late[0][0]}, but does not serve yet")


def prepare(accepted: dict[str, str]) -> None:
    """Holds the elections that lose only what is accepted. Raises Trouble until the broker may start."""
    found = plan()
    open_losses = Plan([], {name: what for name, what in found.losses.items() if accepted.get(name) != what})
    if leaders := [(each, best) for each, best in found.leaders if str(each) not in open_losses.losses]:
        elect(leaders)
        raise Trouble("other brokers take over its partitions")
    if open_losses.losses:
        lost = [
            f"{what} of {cluster.some(names)}" for what in (ALL, NEWEST) if (names := open_losses.lost(what))
        ]
        way = "attach its disk, or give them up with /opt/brokers/bin/kafka-format accept-loss"
        raise Trouble(f"starting would lose {' and '.join(lost)}: {way}")

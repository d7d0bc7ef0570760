"""Lets other brokers lead the partitions that this broker has lost, so that it copies them when it starts.

Kafka alone would elect the last known leader of a partition, even with an empty disk. The other replicas
would then cut their logs to match.
"""

import kafka_cluster as cluster
import kafka_logs as logs
import kafka_refill_rules as rules
import kafka_watchers as watchers
from kafka_cluster import BROKERS, Member
from kafka_logs import DATA, End
from kafka_partitions import Partition
from kafka_protocol import Connection, NoAnswer, Rejection
from kafka_refill_rules import Plan
from node_command import CommandError


def is_registered(me: Member) -> bool:
    """Finds out by validating an empty config change, since controllers do not list brokers."""
    change = cluster.config_change(cluster.BROKER, str(me.id), {})
    try:
        cluster.quorum().connection.ask("IncrementalAlterConfigs", Resources=[change], ValidateOnly=True)
    except Rejection as rejection:
        if rejection.code != cluster.BROKER_ID_NOT_REGISTERED:
            raise
        return False
    return True


def others() -> list[Member]:
    return [each for each in BROKERS if each != cluster.myself()]


def another_broker() -> Connection:
    return cluster.first_answer(others(), lambda connection: connection, "no other broker is ready")


def own_end(name: str) -> End | None:
    return logs.log_end(DATA / name)


def partitions_of_others() -> dict[Member, list[str]]:
    told = watchers.answers_of_all(others(), "its partitions", "partitions")
    return {other: answer["partitions"] for other, answer in told.items()}


def plan() -> Plan:
    """Changes nothing. Raises CommandError while a broker that may have a replica does not respond."""
    me, vanished = cluster.myself(), None if logs.is_empty(DATA) else logs.vanished_from(DATA)
    if vanished == set():
        return Plan([], {})
    try:
        broker = another_broker()
    except NoAnswer:
        return rules.plan_alone(vanished, lambda: is_registered(me), partitions_of_others, own_end)
    leaderless = rules.leaderless(me.id, cluster.partitions(broker), vanished)
    ids = rules.holders(leaderless, {each.id for each in BROKERS})
    holders, names = [each for each in others() if each.id in ids], [str(each) for each in leaderless]
    told = watchers.answers_of_all(holders, "the newest replica of its partitions", "ends", partitions=names)
    ends = {one.id: {name: End(*end) for name, end in its.items() if end} for one, its in told.items()}
    return rules.plan_elections(leaderless, ends, cluster.minimum_in_sync(broker, leaderless), own_end)


def elect(leaders: list[tuple[Partition, int]]) -> None:
    """Elects these brokers. Kafka picks the first live replica, so the order is changed temporarily."""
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
        print(f"elected broker {number}, which has the newest replica of {led}", flush=True)
    if late := [(each, best) for each, best in leaders if best not in serving]:
        raise CommandError(
            f"broker {late[0][1]} has the newest replica of {late[0][0]}, but is not ready yet"
        )


def prepare(accepted: dict[str, str]) -> None:
    """Holds the elections that lose only what is accepted. Raises CommandError until the broker may start."""
    if leaders := rules.due_elections(plan(), accepted):
        elect(leaders)
        raise CommandError("other brokers take over its partitions")

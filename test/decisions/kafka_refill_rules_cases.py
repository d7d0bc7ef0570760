import kafka_refill_rules as rules
from decision_table import Case
from kafka_logs import NO_EPOCH, End
from kafka_partitions import Partition
from kafka_refill_rules import ALL, EVERYTHING, NEWEST, Plan


def partition(number: int = 0, leader: int = -1, replicas: str = "123", in_sync: str = "") -> Partition:
    return Partition("t", number, leader, list(map(int, replicas)), list(map(int, in_sync)), False)


T0, T1 = partition(0), partition(1)
CUT_SHORT = End(3, 10)


def leaderless(*partitions: Partition, vanished: set[str] | None = None) -> list[Partition]:
    """Decides for the broker 1."""
    return rules.leaderless(1, list(partitions), vanished)


def elect(*ends: End | None, min_in_sync: int = 2, own: End | None = None) -> Plan:
    """Takes the ends of t-0 on the brokers 2 and 3."""
    told = {number: {"t-0": end} if end else {} for number, end in enumerate(ends, 2)}
    return rules.plan_elections([T0], told, {"t": min_in_sync}, lambda _: own)


def alone(vanished: set[str] | None, *held: str, is_registered: bool = True) -> dict[str, str]:
    return rules.plan_alone(vanished, lambda: is_registered, lambda: {"b": list(held)}, lambda _: None).losses


def due(losses: dict[str, str], accepted: dict[str, str], *led: Partition) -> list[str]:
    plan = Plan([(each, 2) for each in led], losses)
    return [str(each) for each, _ in rules.due_elections(plan, accepted)]


CASES: list[Case] = [
    ("an empty disk needs all its elections", lambda: leaderless(T0, partition(1, replicas="23")), [T0]),
    ("a partly lost disk only some", lambda: leaderless(T0, T1, vanished={"t-1"}), [T1]),
    ("a partition with a leader needs none", lambda: leaderless(partition(leader=2, in_sync="23")), []),
    ("the last in-sync replica needs one", lambda: len(leaderless(partition(in_sync="1"))), 1),
    (
        "a broker that is not fenced waits",
        lambda: leaderless(partition(leader=2, in_sync="12")),
        "CommandError: the controllers still consider it in sync for t-0",
    ),
    ("all replicas are asked", lambda: rules.holders([T0], {1, 2, 3, 4}), {1, 2, 3}),
    (
        "an undeclared one is not given up",
        lambda: rules.holders([T0], {1, 2}),
        "CommandError: broker 3 may have",
    ),
    ("the longest replica leads", lambda: elect(End(1, 5), End(1, 9)), ([(T0, 3)], {})),
    ("a later epoch beats the length", lambda: elect(End(2, 5), End(1, 9)), ([(T0, 2)], {})),
    ("an expired log beats a shorter one", lambda: elect(End(2, 5), End(NO_EPOCH, 9)), ([(T0, 3)], {})),
    ("two lost replicas may lose the newest", lambda: elect(None, End(1, 9)), ([(T0, 3)], {"t-0": NEWEST})),
    (
        "so may one with a minimum of one",
        lambda: elect(End(1, 9), End(1, 9), min_in_sync=1).losses,
        {"t-0": NEWEST},
    ),
    ("without a replica all is lost", lambda: elect(None, None), ([], {"t-0": ALL})),
    ("also with an empty log", lambda: elect(own=End(NO_EPOCH, 0)).losses, {"t-0": ALL}),
    ("a log that is cut short keeps its start", lambda: elect(own=CUT_SHORT).losses, {"t-0": NEWEST}),
    ("a new broker loses nothing", lambda: alone(None, "t-0", is_registered=False), {}),
    ("the only disk loses every topic", lambda: alone(None), {EVERYTHING: ALL}),
    ("or what has vanished", lambda: alone({"t-0"}, "t-1", is_registered=False), {"t-0": ALL}),
    (
        "an empty disk awaits a replica",
        lambda: alone(None, "t-0"),
        "CommandError: b has t-0, but is not ready",
    ),
    (
        "a lost folder is copied by hand if all wait",
        lambda: alone({"t-0"}, "t-0", "t-1"),
        "CommandError: b has t-0, but is not ready yet: if all brokers wait",
    ),
    ("without losses or elections it starts", lambda: due({}, {}), []),
    ("elections without a loss go first", lambda: due({"t-0": NEWEST}, {}, T0, T1), ["t-1"]),
    (
        "a loss is named, and nothing is elected",
        lambda: due({"t-0": NEWEST, "t-1": ALL}, {}, T0),
        "CommandError: starting would lose all messages of t-1 and perhaps the newest messages of t-0",
    ),
    ("an accepted loss is elected", lambda: due({"t-0": NEWEST}, {"t-0": NEWEST}, T0), ["t-0"]),
    (
        "a loss that has grown is not",
        lambda: due({"t-0": ALL}, {"t-0": NEWEST}),
        "CommandError: starting would",
    ),
    ("only what is given up gets an empty leader", lambda: rules.given_up_among([T0, T1], ["t-1"]), [T1]),
    ("which may be everything", lambda: rules.given_up_among([T0, T1], [EVERYTHING]), [T0, T1]),
]

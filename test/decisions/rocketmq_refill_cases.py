import rocketmq_refill as rules
from decision_table import Case
from rocketmq_refill import Log, Present

RUNS: Present = {"b": {}}
LONG, LONGER = Log(200, 0, "b"), Log(300, 0, "c")


def waits(end: int) -> Present:
    return {"b": {"address": "b", "end": end}}


def awaited(present: Present, end: int = 100, waited: int = 0, unfilled: bool = False) -> list[str]:
    return rules.awaited_slaves(["b"], present, end, unfilled, waited)


def refill(*logs: Log, end: int = 100, continued_by: str = "bc") -> object:
    return rules.refill(list(logs), max(end - 10, 0), end, continued_by.__contains__)


CASES: list[Case] = [
    ("a running slave is not awaited", lambda: awaited(RUNS), []),
    ("a silent slave is awaited", lambda: awaited({}, waited=60), ["b"]),
    ("a starting slave with more is awaited", lambda: awaited(waits(101)), ["b"]),
    ("a starting slave with as much is not", lambda: awaited(waits(100)), []),
    ("a master with messages goes on after 60 s", lambda: awaited({}, waited=61), []),
    ("an empty master never does", lambda: awaited({}, end=0, waited=999), ["b"]),
    ("nor one whose refill was interrupted", lambda: awaited({}, waited=999, unfilled=True), ["b"]),
    ("the longest log refills the master", lambda: refill(LONG, LONGER), (LONGER, False)),
    ("a log that has diverged does not", lambda: refill(LONG, LONGER, continued_by="b"), (LONG, False)),
    ("a log that is no longer does not", lambda: refill(Log(100, 0, "b")), None),
    ("an empty master takes a whole log", lambda: refill(LONG, end=0, continued_by=""), (LONG, True)),
    ("an expired log is replaced", lambda: refill(Log(200, 91, "a")), (Log(200, 91, "a"), True)),
    ("an empty broker starts beside a running one", lambda: rules.has_replica(RUNS), True),
    ("or beside one with a log", lambda: rules.has_replica({**waits(0), "c": waits(1)["b"]}), True),
    ("not beside an empty one", lambda: rules.has_replica(waits(0)), False),
    ("a slave starts if its master is down", lambda: rules.starts_without_master(False, bool, 0), True),
    ("it waits for a busy master", lambda: rules.starts_without_master(False, lambda: True, 60), False),
    ("but only for 60 s", lambda: rules.starts_without_master(False, lambda: True, 61), True),
    ("one with more than its master waits", lambda: rules.starts_without_master(True, bool, 999), False),
]

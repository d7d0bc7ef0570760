import kafka_controller_rules as rules
from decision_table import Case
from kafka_controller_rules import Metadata, State
from kafka_logs import End

FOUNDERS = "1@a:9:d1,2@b:9:d2"


def state(directory: str, initial_controllers: str = "") -> State:
    return {"directory": directory, "founders": initial_controllers}


def initial_controllers(other: State | None, directory: str = "d1") -> str:
    return rules.initial_controllers_of(directory, {"1@a:9": state(directory), "2@b:9": other})


def log(*end: int, cluster: str | None = "x", recovers: bool = False) -> Metadata:
    return {"end": list(end), "cluster": cluster, "recovers": recovers}


def lost(*logs: Metadata, runs: bool = True) -> list[str]:
    """Decides for the controller a."""
    return rules.lost_controllers("a", dict(zip("abcd", logs, strict=False)), lambda _: runs)


def newest(*logs: Metadata, me: str = "a") -> str:
    return rules.newest_metadata(me, ["a", "b"], lambda: dict(zip("abcd", logs, strict=False)))[0]


def bootstrap_beside(**brokers: Metadata) -> None:
    rules.assert_no_previous_cluster(brokers, ["own", "second"][: len(brokers) or 1])


EMPTY, SEGMENTS = log(), ["0.log", "5.log"]
CASES: list[Case] = [
    ("a controller with metadata runs", lambda: rules.start_of(End(1, 0), True), "run"),
    ("one that has lost only its log never bootstraps", lambda: rules.start_of(None, True), "join"),
    ("an empty disk may bootstrap", lambda: rules.start_of(None, False), "bootstrap-or-join"),
    ("all empty controllers bootstrap", lambda: initial_controllers(state("d2")), FOUNDERS),
    ("not while one may have metadata", lambda: initial_controllers(None), ""),
    ("founders that another knows are taken", lambda: initial_controllers(state("d3", FOUNDERS)), FOUNDERS),
    ("not by a disk that was lost since", lambda: initial_controllers(state("d2", FOUNDERS), "d9"), ""),
    ("empty brokers allow the bootstrap", lambda: bootstrap_beside(own=EMPTY), None),
    (
        "a broker with metadata forbids it",
        lambda: bootstrap_beside(own=EMPTY, second=log(1, 5)),
        "CommandError: no controller is active, and second has the metadata",
    ),
    (
        "so does a silent broker on this host",
        lambda: bootstrap_beside(own=EMPTY, other=EMPTY),
        "CommandError: the broker on this host may have metadata",
    ),
    ("the format waits for the others", lambda: rules.is_informed(FOUNDERS, state("d2"), bool), False),
    ("until they know", lambda: rules.is_informed(FOUNDERS, state("d2", FOUNDERS), bool), True),
    ("or have lost their disks", lambda: rules.is_informed(FOUNDERS, state("d9"), bool), True),
    ("or run", lambda: rules.is_informed(FOUNDERS, None, lambda: True), True),
    ("it waits for a silent one", lambda: rules.is_informed(FOUNDERS, None, bool), False),
    ("one may join two of three voters", lambda: rules.assert_majority_runs({1, 2, 3}, {1, 4}), None),
    ("not one of two", lambda: rules.assert_majority_runs({1, 2}, {1}), "CommandError: the active"),
    ("two of three have lost the quorum", lambda: lost(EMPTY, log(1, 5), EMPTY), ["a", "c"]),
    ("one of three has not", lambda: lost(EMPTY, log(1, 5), log(1, 5)), "CommandError: a majority"),
    ("nor two of four", lambda: lost(EMPTY, EMPTY, log(1, 5), log(1, 5)), "CommandError: a majority"),
    ("one recovery runs at a time", lambda: lost(EMPTY, log(recovers=True)), "CommandError: b is already"),
    ("its own recovery is no obstacle", lambda: lost(log(recovers=True), EMPTY), ["a", "b"]),
    (
        "a survivor must run",
        lambda: lost(EMPTY, EMPTY, log(1, 5), runs=False),
        "CommandError: c has metadata",
    ),
    ("a broker beats a stale survivor", lambda: newest(EMPTY, EMPTY, log(1, 5), log(1, 6)), "d"),
    ("a later epoch beats a longer log", lambda: newest(EMPTY, EMPTY, log(2, 5), log(1, 9)), "c"),
    ("a log without its cluster id is ignored", lambda: newest(log(9, 9, cluster=None), log(1, 5)), "b"),
    (
        "only the first empty controller recovers",
        lambda: newest(log(1, 5), me="b"),
        "CommandError: only a can",
    ),
    (
        "two clusters are not mixed",
        lambda: newest(log(1, 5), log(1, 6, cluster="y")),
        "CommandError: the servers must have metadata of one cluster, but a has x, b has y",
    ),
    (
        "nothing is recovered without metadata",
        lambda: newest(EMPTY),
        "CommandError: the servers must have metadata of one cluster, but none has any",
    ),
    ("a recovered log is continued", lambda: rules.segments_kept(SEGMENTS, End(1, 9), End(1, 9)), SEGMENTS),
    (
        "a later snapshot replaces the log",
        lambda: rules.segments_kept(SEGMENTS, End(1, 12), End(1, 9)),
        ["00000000000000000012.log"],
    ),
]

import zookeeper_start_rules as rules
from decision_table import Case
from zookeeper_start_rules import Declared, Membership, Roll

DECLARED = Declared({}, {number: f"zk-{number}" for number in range(1, 6)}, {})
CONF = {
    "votes": "clientPort=2181",
    "serves": "server.2=b:1:2\nversion=f",
    "serves-first": "server.3=c:1:2",
    "serves-later": "server.3=c:1:2\nversion=10",
}
OBSERVED = "server.1=a:1:2:participant\nserver.2=b:1:2:observer;0.0.0.0:2181"
WAITS = "its disk is empty, so it waits for"


def roll(others: str, me: int = 1) -> Roll:
    """Takes a word for each other member: empty, founder, silent, or a key of CONF."""
    told = dict(zip([each for each in range(1, 6) if each != me], others.split(), strict=False))

    def that_are(*words: str) -> set[int]:
        return {number for number, word in told.items() if word in words}

    running = {number: CONF[told[number]] for number in that_are(*CONF)}
    return Roll(that_are("empty", "founder"), that_are("founder"), running, that_are("silent"))


def start(others: str, is_bootstrapping: bool = False, me: int = 1) -> object:
    return rules.start_of_empty(me, is_bootstrapping, roll(others, me), DECLARED)


def advises_loss(others: str, me: int = 1) -> bool:
    try:
        start(others, me=me)
    except Exception as error:
        return "accept-loss" in str(error)
    return False


def accept(others: str, *given_up: str) -> None:
    rules.assert_may_vote_empty(roll(others), given_up, DECLARED)


def is_blank(**heads: bytes) -> bool:
    return rules.is_first_snapshot_blank({name.replace("_", "."): head for name, head in heads.items()})


CASES: list[Case] = [
    ("all empty members become founders", lambda: rules.joins_bootstrap(roll("empty founder"), False), True),
    ("not beside a silent one", lambda: rules.joins_bootstrap(roll("empty silent"), False), False),
    ("not beside one with data", lambda: rules.joins_bootstrap(roll("empty votes"), False), False),
    ("founders start together", lambda: start("founder founder", True), "vote"),
    ("a founder awaits the others", lambda: start("founder empty", True), "CommandError: the members are"),
    ("a founder awaits a silent one", lambda: start("founder silent", True), f"CommandError: {WAITS} zk-3"),
    ("a founder follows one that has started", lambda: start("votes empty", True), "vote"),
    ("an ensemble is joined without a vote", lambda: start("serves silent", True), Membership({2: "b"}, "f")),
    (
        "its newest membership counts",
        lambda: start("serves serves-later serves-first"),
        Membership({3: "c"}, "10"),
    ),
    ("an observer is no voter", lambda: rules.parse_membership(OBSERVED).voters, {1: "a"}),
    ("so a reconfig must remove it", lambda: rules.parse_membership(OBSERVED).has_only({1: "a"}), False),
    ("an empty disk elects no stale one", lambda: start("votes silent"), f"CommandError: {WAITS} zk-2, zk-3"),
    ("the only disk left gets advice", lambda: advises_loss("votes empty"), True),
    ("on the first empty member only", lambda: advises_loss("votes empty", me=3), False),
    ("a silent disk may be fuller", lambda: advises_loss("votes silent"), False),
    ("a majority needs no advice", lambda: advises_loss("votes votes"), False),
    ("a vote for the only disk is accepted", lambda: accept("votes empty"), None),
    (
        "not without any data",
        lambda: accept("empty silent", "zk-3"),
        "CommandError: no member with data runs",
    ),
    (
        "not for a majority",
        lambda: accept("votes votes"),
        "CommandError: the members that run are a majority",
    ),
    (
        "not a second vote",
        lambda: accept("votes founder"),
        "CommandError: the members that run are a majority",
    ),
    ("a silent disk is given up by name", lambda: accept("votes silent", "zk-3"), None),
    (
        "each of them",
        lambda: accept("votes empty silent silent", "zk-4"),
        "CommandError: writes that only zk-4, zk-5 has would be lost",
    ),
    ("a log is data", lambda: rules.has_data("", ["log.1", "acceptedEpoch"]), True),
    ("a partial copy is not", lambda: rules.has_data("-1", ["snapshot.5"]), False),
    ("nor are epochs alone", lambda: rules.has_data("3", ["currentEpoch"]), False),
    ("a blank first snapshot is trusted", lambda: is_blank(snapshot_0=bytes(8), snapshot_5=b""), True),
    ("a blank later one is not", lambda: is_blank(snapshot_5=bytes(8)), False),
    ("a sound one needs no trust", lambda: is_blank(snapshot_0=b"", snapshot_5=b"ZKSN\0"), False),
    (
        "damaged data yields to an ensemble",
        lambda: rules.sets_aside("EOF", True, lambda: roll("serves")),
        True,
    ),
    ("not to an election", lambda: rules.sets_aside("EOF", True, lambda: roll("votes votes")), False),
    ("sound data never does", lambda: rules.sets_aside("", True, lambda: roll("serves")), False),
]

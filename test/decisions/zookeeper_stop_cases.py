from collections.abc import Callable
from typing import Any

from decision_table import Case
from fake_node import Ends, Outcome
from fake_zookeeper import FakeZooKeeper

COVERS = {
    "zookeeper-member": "may_stop choose_voters_for_stop leave joined degraded list_differences change",
    "zookeeper_ensemble": "serving ask_myself",
}
STATUS, THREE = {"ONLY_ASKING": "1"}, Ends(0, "", "voters [1, 2, 3]")
OBSERVED: dict[str, Any] = {"voters": [1, 2], "observers": [3]}
WEIGHTS = "group.1=1:2:3\nweight.3=0\n"
YES, ONE_DOWN = Ends(0), {3: "down"}
FIVE = {"declared": 5, "voters": [1, 2, 3, 4, 5]}


def run(action: str, **state: Any) -> Callable[[], Outcome]:
    return lambda: FakeZooKeeper(**state).run(f"zookeeper-member {action}")


def differs(sentence: str) -> Outcome:
    return Outcome(0, f"members\tthe ensemble\t{sentence}\n", [])


CASES: list[Case] = [
    ("a member with a leader is ready", run("ready", states=ONE_DOWN), YES),
    ("one without is not", run("ready", states={1: "electing"}), Ends(1, "has no leader")),
    (
        "the election after a start is no fault of the network",
        run("ready --explain", states={1: "electing"}, running_seconds=30),
        Ends(1, "cause: starting"),
    ),
    (
        "a later one may be",
        run("ready --explain", states={1: "electing"}, running_seconds=90),
        Ends(1, "cause: network"),
    ),
    ("a member that is down is not ready", run("ready", states={1: "down"}), Ends(1, "does not answer")),
    ("nor is one with a full disk", run("ready", free_mib=3), Ends(1, "disk")),
    ("a member stops beside two others", run("may-stop"), YES),
    ("not if one is down", run("may-stop", states=ONE_DOWN), Ends(75, "while zk-3 is not ready")),
    ("nor if one has no leader", run("may-stop", states={2: "electing"}), Ends(75, "while zk-2")),
    ("three of five are enough", run("may-stop", states=ONE_DOWN, **FIVE), YES),
    ("two of four are not", run("may-stop", states=ONE_DOWN, voters=[1, 2, 3, 4]), Ends(75, "no majority")),
    ("a member without a leader stops", run("may-stop", states={1: "electing", 3: "down"}), YES),
    ("so does one with a full disk", run("may-stop", states=ONE_DOWN, free_mib=3), YES),
    (
        "new members get their vote first",
        run("may-stop", declared=5, states={5: "down"}),
        Ends(0, "", "voters [1, 2, 3, 4]"),
    ),
    ("it waits if that fails", run("may-stop", declared=5, accepts_changes=False), Ends(75, "in progress")),
    ("status changes no votes", run("may-stop", declared=5, environment={"ONLY_ASKING": "1"}), YES),
    (
        "members leave a majority behind",
        run("leave zk-5 zk-4", states=ONE_DOWN, **FIVE),
        Ends(0, "", "voters [1, 2, 3]"),
    ),
    ("they stay if half of the rest is down", run("leave zk-2", states=ONE_DOWN), Ends(3, "while zk-3")),
    ("a member that is down leaves", run("leave zk-3", states=ONE_DOWN), Ends(0, "", "voters [1, 2]")),
    ("none leaves without a leader", run("leave zk-3", states={1: "electing"}), Ends(3, "no leader")),
    ("nor if it keeps its vote", run("leave zk-3", accepts_changes=False), Ends(1, "cannot be changed")),
    ("leaving twice changes nothing", run("leave zk-4"), YES),
    (
        "a deploy makes the declared members the voters",
        run("joined", voters=[1]),
        Ends(0, "", "voters [1, 2, 3]"),
    ),
    (
        "a member with a lower id than a voter gets its vote before it is healthy",
        run("degraded zk-2", voters=[1, 3], states={2: "electing"}),
        Ends(0, "", "voters [1, 2, 3]"),
    ),
    (
        "but not while it is down",
        run("degraded zk-2", voters=[1, 3], states={2: "down"}),
        Ends(1, "zk-2 gets no vote"),
    ),
    ("a healthy one gets it later", run("degraded zk-3", voters=[1, 3], states={3: "electing"}), YES),
    ("so do new members", run("degraded zk-4", declared=5, states={4: "electing"}), YES),
    ("a voter that is down needs none", run("degraded zk-2", states={2: "down"}), YES),
    ("a member that is down is no drift", run("drift", states=ONE_DOWN), Outcome(0, "", [])),
    ("a removed one is", run("drift", voters=[1, 2]), differs("zk-3 has no vote at its address")),
    ("so is an added one", run("drift", voters=[1, 2, 3, 4]), differs("server 4 votes, but is not declared")),
    ("and an observer", run("drift", **OBSERVED), differs("zk-3 has no vote, because it is an observer")),
    ("declared or not", run("drift", observers=[4]), differs("server 4 is an observer, but is not declared")),
    ("and a weight", run("drift", weights=WEIGHTS), Ends(0, "have groups and weights")),
    ("a deploy makes an observer a voter", run("joined", **OBSERVED), THREE),
    (
        "it first removes observers that the new majority needs",
        run("joined", voters=[1], observers=[2, 3]),
        Ends(0, "", "voters [1]", "voters [1, 2, 3]"),
    ),
    ("it removes an undeclared observer", run("joined", observers=[4]), THREE),
    ("and weights", run("joined", weights=WEIGHTS), THREE),
    ("a rotation leaves them", run("joined", weights=WEIGHTS, environment={"ONLY_USERS": "app"}), YES),
    ("an observer gets its vote before a member stops", run("may-stop", **OBSERVED), THREE),
    ("status names it", run("may-stop", environment=STATUS, **OBSERVED), Ends(75, "while zk-3 has no vote")),
    (
        "a dead voter that is not declared is dropped",
        run("may-stop", voters=[1, 2, 3, 4], states={4: "down"}),
        THREE,
    ),
    ("a deploy waits for a killed one", run("joined", voters=[1, 2], locked_seconds=60), THREE),
    ("but not forever", run("joined", locked_seconds=999), Ends(1, "an earlier deploy")),
    ("no member stops meanwhile", run("may-stop", locked_seconds=999), Ends(75, "an earlier deploy")),
]

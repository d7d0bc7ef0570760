from collections.abc import Callable
from typing import Any

from decision_table import Case
from fake_node import Ends, Outcome
from fake_rocketmq import FakeRocketMq

COVERS = {
    "rocketmq-node": "may_stop hand_over leads",
    "rocketmq_remoting": "copied_to master_of leader copies elect",
}
YES, ALONE, NO_MAJORITY = Ends(0), Ends(75, "of a is in sync"), Ends(75, "lose their majority")
STOP = "stop writes on 1"


def run(action: str, **state: Any) -> Callable[[], Outcome]:
    return lambda: FakeRocketMq(**state).run(f"rocketmq-node {action}")


def may_stop(**state: Any) -> Callable[[], Outcome]:
    return run("may-stop", **state)


CASES: list[Case] = [
    ("a broker stops if one other is in sync", may_stop(in_sync=[1, 3]), YES),
    ("the only one in sync does not", may_stop(in_sync=[1]), ALONE),
    ("unless it is down already", may_stop(in_sync=[1], down=[1]), YES),
    ("which a timeout does not prove", may_stop(in_sync=[1], down=[1], is_overloaded=True), Ends(69)),
    ("one without replicas stops", may_stop(in_sync=[1], replicas=1), YES),
    ("a fixed master stops if a slave has everything", may_stop(controllers=0, copied={2: 9, 3: 100}), YES),
    ("not if the slave is a byte behind", may_stop(controllers=0, copied={2: 99}), ALONE),
    ("nor if it is ahead", may_stop(controllers=0, copied={2: 101}), ALONE),
    ("nor if none is connected", may_stop(controllers=0, copied={}), ALONE),
    ("another host is not its slave", may_stop(controllers=0, replicas=2, copied={3: 100}), ALONE),
    ("the slave of a fixed master stops", may_stop(host=2, controllers=0, copied={}), YES),
    ("a controller stops beside two others", may_stop(role="name-server", in_sync=[1]), YES),
    ("not beside one", may_stop(role="name-server", down=[3]), NO_MAJORITY),
    ("a single controller stops", may_stop(role="name-server", controllers=1), YES),
    ("a name server without one stops", may_stop(role="name-server", controllers=0, down=[2, 3]), YES),
    (
        "a master stops writes before an election",
        run("hand-over", in_sync=[1, 3]),
        Ends(0, "", STOP, "elect 3"),
    ),
    ("it picks the first replica in sync", run("hand-over"), Ends(0, "", STOP, "elect 2")),
    ("it never hands over to a replica that is behind", run("hand-over", in_sync=[1]), ALONE),
    (
        "it takes writes again if a running replica does not catch up",
        run("hand-over", in_sync=[1, 3], catching_up=[2]),
        Ends(1, "timed out", STOP, "allow writes on 1"),
    ),
    ("a slave has nothing to hand over", run("hand-over", host=2), YES),
    ("nor has a fixed master", run("hand-over", controllers=0), YES),
    ("the master leads", run("leads"), YES),
    ("a slave does not", run("leads", host=2), Ends(1)),
]

from collections.abc import Callable
from typing import Any

from decision_table import Case
from fake_node import Ends, Json, Outcome
from fake_rocketmq import FakeRocketMq, address_of

COVERS = {
    "rocketmq-server": "may_stop list_synced assert_writes_go_on find_idle_replica hand_over leads",
    "rocketmq-stop": "find_obstacle hand_over",
    "rocketmq_remoting": "copied_to master_of leader copies elect",
}
YES, ALONE, NO_MAJORITY = Ends(0), Ends(75, "of a is in sync"), Ends(75, "lose their majority")
STOP = "stop writes on 1"


class Sharing(FakeRocketMq):
    def list_fakes(self) -> dict[str, object]:
        return super().list_fakes() | {"subprocess.call": lambda words: self.effects.append(words[-1])}


class Spread(FakeRocketMq):
    """The host 2 leads the group b."""

    def describe_group(self, group: str) -> Json:
        return super().describe_group(group) | ({"masterAddress": address_of(2, "b")} if group == "b" else {})


class Stopping(FakeRocketMq):
    """Its brokers have seen the epoch 1."""

    def list_fakes(self) -> dict[str, object]:
        return super().list_fakes() | {"rocketmq_remoting.epochs": lambda _: [(0, 0), (1, 50)]}


class Rebooting(Stopping):
    """Records a pause that comes before any other effect."""

    def sleep(self, seconds: float) -> None:
        self.effects += [] if self.effects else ["pause"]
        super().sleep(seconds)


def stop(node: type[Stopping] = Stopping, **state: Any) -> Callable[[], Outcome]:
    return lambda: node(**state).run("rocketmq-stop")


def require(name: str, count: int) -> dict[str, str]:
    return {"/run/rocketmq/broker.conf": f"{name}={count}\n"}


TWO, NEEDS_TWO = require("minInSyncReplicas", 2), Ends(75, "needs 2 replicas in sync")
SYNC = {"controllers": 0, "files": require("inSyncReplicas", 2)}


def run(action: str, **state: Any) -> Callable[[], Outcome]:
    return lambda: FakeRocketMq(**state).run(f"rocketmq-server {action}")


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
    ("one of three stops if two are required", may_stop(files=TWO), YES),
    ("one of the last two does not", may_stop(files=TWO, in_sync=[1, 2]), NEEDS_TWO),
    ("the replica that is behind does", may_stop(host=3, files=TWO, in_sync=[1, 2]), YES),
    (
        "so does one of two replicas, since none would ever",
        may_stop(files=TWO, replicas=2, in_sync=[1, 2]),
        YES,
    ),
    (
        "the last slave in sync with a fixed master stays",
        may_stop(host=2, **SYNC, copied={2: 100}),
        NEEDS_TWO,
    ),
    ("unless that master is down", may_stop(host=2, **SYNC, down=[1]), YES),
    ("one of two such slaves stops", may_stop(host=2, **SYNC), YES),
    ("and so does their master", may_stop(**SYNC, copied={2: 100}), YES),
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
    (
        "or one whose host leads no group",
        lambda: Spread(groups="ab").run("rocketmq-server hand-over"),
        Ends(0, "", STOP, "elect 3"),
    ),
    ("it never hands over to a replica that is behind", run("hand-over", in_sync=[1]), ALONE),
    (
        "it takes writes again if a running replica does not catch up",
        run("hand-over", in_sync=[1, 3], catching_up=[2]),
        Ends(1, "timed out", STOP, "allow writes on 1"),
    ),
    (
        "or if the replica only counts as in sync",
        run("hand-over", copied={2: 99}),
        Ends(1, "mq-2 has all messages", STOP, "allow writes on 1"),
    ),
    ("a slave has nothing to hand over", run("hand-over", host=2), YES),
    ("nor has a fixed master", run("hand-over", controllers=0), YES),
    (
        "but each passes on its lockouts",
        lambda: Sharing(host=2).run("rocketmq-server hand-over"),
        Ends(0, "", "share"),
    ),
    ("a stopped master hands over", stop(), Ends(0, "to mq-2", STOP, "elect 2")),
    ("to a replica that still runs", stop(down=[2]), Ends(0, "to mq-3", STOP, "elect 3")),
    ("and that is in sync", stop(down=[2], in_sync=[1, 2]), Ends(1, "of a is in sync")),
    ("it stops at once if all replicas stop", stop(replicas=2, down=[2]), Ends(1, "of a runs")),
    ("or the controllers", stop(controllers=2, down=[2]), Ends(1, "no majority")),
    ("or if they have forgotten its epoch", stop(epoch=0), Ends(1, "know too little")),
    ("it first lets its host's controller stop", stop(Rebooting), Ends(0, "", "pause", STOP, "elect 2")),
    (
        "but no other",
        stop(Rebooting, host=2, master=2, copied={1: 100}),
        Ends(0, "", "stop writes on 2", "elect 1"),
    ),
    ("a stopped slave does nothing", stop(host=2, down=[3], in_sync=[2]), YES),
    ("the master leads", run("leads"), YES),
    ("a slave does not", run("leads", host=2), Ends(1)),
]

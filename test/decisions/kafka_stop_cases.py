from collections.abc import Callable
from types import SimpleNamespace
from typing import Any

from decision_table import Case
from fake_kafka import WAITING, FakeKafka
from fake_node import Ends, Outcome

COVERS = {
    "kafka-server": "may_stop assert_majority_without assert_in_sync_without assert_replicated",
    "kafka_cluster": "caught_up remove_old_voters",
    "node_command": "is_only_asked",
}
YES, TOO_FEW, NO_MAJORITY = Ends(0), Ends(75, "orders-0 would have too few"), Ends(75, "not a majority")
STATUS, FOUR = {"ONLY_ASKING": "1"}, [11, 12, 13, 14]
BALANCED = {"admissionSeconds": 10}
REPLICATING, LOST = "/run/kafka/replicating", Ends(75, "missing replicas")
HOST = {"host": "kafka-1", "address": "192.0.2.1"}
ONE_HOST = {"brokers": [{**HOST, "id": 1, "port": 1}], "controllers": [{**HOST, "id": 11, "port": 11}]}


class LosingReplica(FakeKafka):
    """Broker 3 falls out of sync if the command waits."""

    def list_fakes(self) -> dict[str, object]:
        """`kafka-replicas may-stop` objects if the topic has a single replica, or while it is copying."""
        objects = len(self.replicas) == 1 or REPLICATING in self.files
        answer = SimpleNamespace(returncode=75 * objects, stderr="missing replicas")
        return super().list_fakes() | {"subprocess.run": lambda *_, **__: answer}

    def sleep(self, seconds: float) -> None:
        self.in_sync = [1, 2]
        super().sleep(seconds)


def may_stop(**state: Any) -> Callable[[], Outcome]:
    return lambda: LosingReplica(**state).run("kafka-server may-stop")


CASES: list[Case] = [
    ("a broker stops above min.insync.replicas", may_stop(), YES),
    ("not at the minimum", may_stop(in_sync=[2, 1]), TOO_FEW),
    ("nor below it", may_stop(in_sync=[1]), TOO_FEW),
    ("the topic's own minimum counts", may_stop(in_sync=[2, 1], min_in_sync=1), YES),
    ("a broker that is out of sync stops", may_stop(in_sync=[2, 3]), YES),
    ("a partition without a spare replica does not block", may_stop(replicas=[1, 2], in_sync=[1, 2]), YES),
    ("one that has lost replicas does", may_stop(replicas=[1], in_sync=[1]), LOST),
    ("until their throttle is removed", may_stop(files={REPLICATING: ""}), LOST),
    ("a single broker stops", may_stop(replicas=[1], in_sync=[1], settings=ONE_HOST), YES),
    ("a broker that has not started stops", may_stop(in_sync=[1], files=WAITING), YES),
    ("one that does not answer gives no permission", may_stop(down=[1]), Ends(69)),
    ("it checks again after waiting for a load balancer", may_stop(settings=BALANCED), TOO_FEW),
    ("status does not wait", may_stop(settings=BALANCED, environment=STATUS), YES),
    ("a controller stops beside two others", may_stop(me=11), YES),
    ("not beside one", may_stop(me=11, down=[13]), NO_MAJORITY),
    ("nor while the third has lost its vote", may_stop(me=11, voters=[11, 12]), NO_MAJORITY),
    ("a single controller stops", may_stop(me=11, voters=[11], settings=ONE_HOST), YES),
    (
        "a voter that has left is removed first",
        may_stop(me=11, voters=FOUR, down=[14]),
        Ends(0, "", "remove voter 14"),
    ),
    ("not while it runs", may_stop(me=11, voters=FOUR), Ends(1, "still runs")),
    (
        "nor by status, and half is no majority",
        may_stop(me=11, voters=FOUR, down=[14], environment=STATUS),
        NO_MAJORITY,
    ),
]

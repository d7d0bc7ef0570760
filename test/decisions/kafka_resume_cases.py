"""A cancelled shrink has left orders-0 on its way from the brokers 3 and 1 to the brokers 1 and 2."""

import json
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from decision_table import Case
from fake_kafka import DECLARED, FakeKafka
from fake_node import WAITS, Ends, Json, Outcome, locate

COVERS = {"kafka_moves": "resume cancel assert_owner", "kafka_move_record": "find_origins"}
MIB = 1024 * 1024
RECORD = "/var/lib/kafka/moves.json"


@dataclass
class Resuming(FakeKafka):
    replicas: list[int] = field(default_factory=lambda: [1, 2, 3])
    is_moving: bool = True
    arrives_at: int = 100
    # MiB that broker 2 has of 1000, by the time.
    copied: Callable[[int], int] = lambda seconds: 300 + seconds // 20
    is_taken_over: bool = False
    after_cancel: tuple[int, ...] = (1, 3)

    def sleep(self, _seconds: float) -> None:
        super().sleep(_seconds)
        if self.is_taken_over:
            locate("/run/kafka/mover").unlink(missing_ok=True)
        if self.is_moving and self.now >= self.arrives_at:
            self.is_moving, self.replicas = False, [1, 2]

    def answer_as_watcher(self, server: int, question: str) -> object:
        return {"disk": server, "room": [2000 * MIB, 0]}

    def list_fakes(self) -> dict[str, object]:
        def measure() -> object:
            return {("orders", 0): {1: 1000 * MIB, 2: self.copied(self.now) * MIB}}

        return super().list_fakes() | {"kafka_moves.sizes": measure}

    def answer(self, api: str, request: Json) -> Json:
        match api:
            case "IncrementalAlterConfigs":
                rate = request["Resources"][0]["Configs"][0]["Value"]
                self.effects.append(f"throttle {int(rate) // MIB}" if rate else "unthrottle")
            case "ListPartitionReassignments":
                move = {"PartitionIndex": 0, "Replicas": self.replicas, "RemovingReplicas": [3]}
                return {"Topics": [{"Name": "orders", "Partitions": [move] * self.is_moving}]}
            case "AlterPartitionReassignments":
                wanted = request["Topics"][0]["Partitions"][0]["Replicas"]
                self.is_moving, self.replicas = False, wanted or [*self.after_cancel]
                self.effects.append(f"assign {wanted}" if wanted else "cancel")
            case "ElectLeaders":
                pass
            case _:
                return super().answer(api, request)
        return {}

    def inspect_disk(self) -> list[str]:
        return [] if locate(RECORD).exists() else ["forget"]


def run(action: str, origin: tuple[int, ...] = (3, 1), **state: Any) -> Callable[[], Outcome]:
    files = {
        "/etc/kafka/declared.json": json.dumps(DECLARED | {"rebalance": False}),
        "/run/kafka/": "",
        RECORD: json.dumps([[["orders", 0], [[3, 1], [1, 2], origin]]]),
    }
    return lambda: Resuming(files, **state).run(f"kafka-replicas {action}")


LEAVE, THROTTLED = "leave kafka-3", ("throttle 1", "unthrottle")
TWO_HOURS: Json = {"arrives_at": 7200, "max_seconds": 8000}
MOVED: Json = {"is_moving": False, "replicas": [1, 2]}

CASES: list[Case] = [
    (
        "a shrink resumes at the rate of the new deploy",
        run(LEAVE, environment={"MOVE_MIB_PER_SECOND": "200"}),
        Ends(0, "holds no replicas", "throttle 200", "unthrottle"),
    ),
    ("it waits for the replica", run(LEAVE, arrives_at=300), Ends(WAITS, "", *THROTTLED)),
    ("for two hours while it advances", run(LEAVE, **TWO_HOURS), Ends(0, "finished", *THROTTLED)),
    (
        "even after falling behind once",
        run(LEAVE, copied=lambda seconds: 900 if seconds < 100 else seconds // 20, **TWO_HOURS),
        Ends(0, "finished", *THROTTLED),
    ),
    ("but not if it stalls", run(LEAVE, copied=lambda _: 1, **TWO_HOURS), Ends(1, "no progress", *THROTTLED)),
    ("a later deploy inherits the throttle", run(LEAVE, is_taken_over=True), Ends(1, "taken", "throttle 1")),
    ("keeping the host cancels the move", run("place"), Ends(0, "", "cancel", "assign [3, 1]", "forget")),
    ("and plans nothing on old metadata", run("place", after_cancel=(1, 2, 3)), Ends(1, "yet", "cancel")),
    (
        "a replica that has arrived moves back",
        run("place", **MOVED),
        Ends(0, "to broker 3", "throttle 1", "assign [3, 1]", "unthrottle", "forget"),
    ),
    ("unless an operator moved it", run("place", is_moving=False, replicas=[2, 3]), Ends(0, "", "forget")),
    ("or its host is gone", run("place", (4, 1), **MOVED), Ends(0, "", "forget")),
    ("a growth resumes", run("place", ()), Ends(0, "finished", *THROTTLED, "forget")),
    ("removing its new host cancels it", run("leave kafka-2", ()), Ends(0, "holds no replicas", "cancel")),
    ("status shows a move", run("warnings"), Ends(0, "is moving replicas: 300 MiB copied, 700 MiB left")),
    ("and an unfinished deploy", run("warnings", **MOVED), Ends(0, "no replica is moving")),
]

import json
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from decision_table import Case
from fake_kafka import DECLARED, FakeKafka
from fake_node import WAITS, Ends, Json, Outcome

COVERS = {
    "kafka-members": "leave unregister_brokers forget",
    "kafka-replicas": "leave hand_over await_rest",
    "kafka_moves": "assert_measured assert_room has_arrived",
}
PARTITION_BYTES = 100


@dataclass
class Moving(FakeKafka):
    replicas: list[int] = field(default_factory=lambda: [3, 1])
    in_sync: list[int] = field(default_factory=lambda: [3, 1])
    spare_bytes: int = PARTITION_BYTES
    is_moving: bool = False
    # Whether a new replica never catches up.
    stalls: bool = False
    # Adds a second partition, which stays on the brokers 1 and 3.
    has_stuck_partition: bool = False
    reports_sizes: bool = True

    def answer_as_watcher(self, server: int, question: str) -> object:
        return {"disk": server, "room": [1000 + self.spare_bytes, 1000]}

    def list_fakes(self) -> dict[str, object]:
        sizes = {("orders", 0): dict.fromkeys(self.replicas, PARTITION_BYTES), ("orders", 1): {}}
        return super().list_fakes() | {"kafka_moves.sizes": lambda: sizes if self.reports_sizes else {}}

    def answer(self, api: str, request: Json) -> Json:
        match api:
            case "Metadata" if self.has_stuck_partition:
                metadata = super().answer(api, request)
                stuck = {"PartitionIndex": 1, "LeaderId": 1, "ReplicaNodes": [1, 3], "IsrNodes": [1, 3]}
                metadata["Topics"][0]["Partitions"].append(stuck)
                return metadata
            case "IncrementalAlterConfigs":
                return {}
            case "ListPartitionReassignments":
                move = {"PartitionIndex": 0, "Replicas": self.replicas, "RemovingReplicas": []}
                return {"Topics": [{"Name": "orders", "Partitions": [move] * self.is_moving}]}
            case "AlterPartitionReassignments":
                wanted = request["Topics"][0]["Partitions"][0]["Replicas"]
                self.is_moving = self.stalls and set(wanted) != set(self.replicas)
                self.effects.append(f"assign {wanted}")
        return super().answer(api, request)


def move(action: str, topics: list[Json], **state: Any) -> Callable[[], Outcome]:
    declared = DECLARED | {"topics": topics, "rebalance": False}
    files = {"/etc/kafka/declared.json": json.dumps(declared), "/run/kafka/": "", "/var/lib/kafka/": ""}
    return lambda: Moving(files, **state).run(f"kafka-replicas {action}")


def leave(**state: Any) -> Callable[[], Outcome]:
    return move("leave kafka-3", [], **state)


def place(**options: int) -> Callable[[], Outcome]:
    return move("place", [{"name": "orders", **options}])


def members(action: str, **state: Any) -> Callable[[], Outcome]:
    return lambda: FakeKafka(**state).run(f"kafka-members {action}")


MOVES, FOUR = ("assign [1, 3]", "elect 1", "assign [1, 2]"), [1, 2, 3, 4]

CASES: list[Case] = [
    ("a partition of unknown size does not move", leave(reports_sizes=False), Ends(3, "size of orders-0")),
    ("a broker hands over, and then moves its replica", leave(), Ends(0, "holds no replicas", *MOVES)),
    ("it does not leave before the replica has arrived", leave(stalls=True), Ends(WAITS, "", *MOVES)),
    ("nor before all of them have", leave(has_stuck_partition=True), Ends(WAITS, "", *MOVES)),
    ("a move that stalls fails", leave(stalls=True, max_seconds=700), Ends(1, "no progress", *MOVES)),
    ("a broker without replicas leaves", leave(replicas=[1, 2], in_sync=[1, 2]), Ends(0)),
    ("it stays if too few brokers are left", leave(replicas=[3, 1, 2]), Ends(3, "lower replicationFactor")),
    ("or one of them is down", leave(down=[2]), Ends(3, "broker 2 on kafka-2 is not ready")),
    ("or is not registered", leave(registered=[1, 3]), Ends(3, "is not ready")),
    ("or has too little space", leave(spare_bytes=PARTITION_BYTES - 1), Ends(3, "enlarge the disks")),
    ("or its partition has no leader", leave(in_sync=[]), Ends(3, "without a leader")),
    ("or an earlier move continues", leave(is_moving=True), Ends(3, "earlier move")),
    ("a controller leaves a majority behind", members("leave kafka-3"), Ends(0, "2 of 3")),
    ("two of three stay", members("leave kafka-3 kafka-2"), Ends(3, "1 of 3")),
    ("one that is down does not count", members("leave kafka-3", down=[12]), Ends(3, "1 of 3")),
    ("half is no majority", members("leave kafka-3", voters=[11, 12, 13, 14]), Ends(3, "2 of 4")),
    ("none leaves without a quorum", members("leave kafka-3", down=[11, 12, 13]), Ends(3, "no controller")),
    ("a host without a controller needs none", members("leave kafka-4", down=[11, 12, 13]), Ends(0)),
    (
        "a broker that has left is unregistered",
        members("forget", registered=FOUR, down=[3, 4]),
        Ends(0, "", "unregister 4"),
    ),
    ("not while it runs", members("forget", registered=FOUR), Ends(1, "still runs")),
    (
        "nor while it has a replica",
        members("forget", registered=FOUR, down=[4], replicas=[1, 4]),
        Ends(1, "holds orders-0"),
    ),
    (
        "a lower replicationFactor deletes a replica",
        place(replicationFactor=1),
        Ends(0, "off broker 1", "assign [3]"),
    ),
    ("without the option, a topic keeps its replicas", place(), Ends(0)),
]

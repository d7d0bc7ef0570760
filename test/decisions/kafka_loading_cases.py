from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from decision_table import Case
from fake_kafka import FakeKafka
from fake_node import Json, locate

COVERS = {"kafka-loading": "report_loading report_replicas"}
SEGMENTS = {f"/var/lib/kafka/data/orders-{number}/{0:020}.log": "" for number in range(3)}
REJOINING = "0 1 partitions is rejoining the in-sync replicas"


@dataclass
class LoadingBroker(FakeKafka):
    sizes: dict[int, int] = field(default_factory=lambda: {1: 30, 2: 100, 3: 90})
    connected: int = 0

    def list_fakes(self) -> dict[str, object]:
        opened = {locate(next(iter(SEGMENTS))): 0}
        return super().list_fakes() | {"server_progress.list_open_files": lambda _: opened}

    def connect(self, title: str, _address: str, port: int, *_credentials: str) -> object:
        self.connected = port
        return super().connect(title, _address, port)

    def answer(self, api: str, request: Json) -> Json:
        if api != "DescribeLogDirs":
            return super().answer(api, request)
        partition = {"PartitionIndex": 0, "PartitionSize": self.sizes[self.connected]}
        return {"Results": [{"Topics": [{"Name": "orders", "Partitions": [partition]}]}]}


def measure(**state: Any) -> Callable[[], list[str]]:
    return lambda: LoadingBroker(**state).run("kafka-loading").output.replace("progress: ", "").splitlines()


CASES: list[Case] = [
    ("a broker in sync reports nothing", measure(), []),
    ("a starting one counts logs", measure(files=SEGMENTS, down=[1]), ["1 2 partitions is loading its logs"]),
    ("a replica follows its leader", measure(in_sync=[2, 3]), [REJOINING, "30 70 bytes is catching up"]),
    ("it has no lag without one", measure(in_sync=[]), [REJOINING, "30 0 bytes is catching up"]),
]

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from decision_table import Case
from fake_kafka import FakeKafka
from fake_node import Ends, Json, Outcome, create_error

COVERS = {"kafka-server": "ready assert_takes_writes assert_serves"}
FULL = {
    "/run/kafka/full": "",
    "/var/lib/kafka/data/orders-0/00000000000000000000.log": bytes(1 << 20),
    "/var/lib/kafka/data/orders-0/00000000000000000007.log": bytes(2 << 20),
}
YES = Ends(0)
LEADERLESS = {"me": 11, "has_quorum": False}


@dataclass
class RunningServer(FakeKafka):
    has_quorum: bool = True

    def describe_quorum(self) -> Json:
        if not self.has_quorum:
            raise create_error("kafka_protocol:NoAnswer", "no controller is active")
        return super().describe_quorum()


def ready(options: str = "", **state: Any) -> Callable[[], Outcome]:
    return lambda: RunningServer(**state).run(f"kafka-server ready {options}")


CASES: list[Case] = [
    ("a registered broker is ready", ready("--explain"), YES),
    ("a fenced one is not", ready(registered=[2, 3]), Ends(1, "have fenced this broker")),
    ("a partition without a leader blocks no deploy", ready(in_sync=[]), YES),
    ("but status names it", ready("--explain", in_sync=[]), Ends(1, "no broker leads orders-0")),
    ("only on brokers with a replica", ready("--explain", replicas=[2, 3], in_sync=[]), YES),
    (
        "status says what a retention can free on a full disk",
        ready("--explain", files=FULL),
        Ends(1, "closed segments hold 1 MiB, and open segments 2 MiB"),
    ),
    ("a roll-out ignores that disk", ready("--explain", files=FULL, environment={"IGNORE_ALARMS": "1"}), YES),
    ("a controller that votes is ready", ready("--explain", me=11), YES),
    ("an observer is not", ready(me=11, voters=[12, 13]), Ends(1, "has not caught up as a voter")),
    ("nor is one without a quorum", ready("--without kafka-2", **LEADERLESS), Ends(69)),
    ("unless the majority is excluded", ready("--without kafka-2 --without kafka-3", **LEADERLESS), YES),
]

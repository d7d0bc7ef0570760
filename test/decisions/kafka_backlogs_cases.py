import json
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from types import SimpleNamespace
from typing import Any

from decision_table import Case
from fake_kafka import FakeKafka
from fake_node import Json, create_error

COVERS = {"kafka-backlogs": "*"}
EARLIEST = -2


@dataclass
class Lagging(FakeKafka):
    """Each partition of `orders` has the offsets 10 to 100. Broker 2 coordinates all groups."""

    # The offset of each group in every partition.
    offsets: Mapping[str, int] = field(default_factory=lambda: {"billing": 60})
    leaders: tuple[int, ...] = (1, 3)
    protocol: str = "classic"
    topic: str = "orders"
    # The partitions in which the groups have an offset.
    committed: tuple[int, ...] = (0, 1)
    state: str = "Stable"
    protocol_type: str = "consumer"

    def connect(self, title: str, address: str, port: int, *_credentials: str) -> object:
        super().connect(title, address, port)
        return SimpleNamespace(ask=lambda api, *_, **request: self.answer_as(port, api, request))

    def answer_as(self, broker: int, api: str, request: Json) -> Json:
        def describe(name: str, *leaders: int) -> Json:
            state: Json = {"ReplicaNodes": [], "IsrNodes": []}
            partitions = [{"PartitionIndex": n, "LeaderId": each, **state} for n, each in enumerate(leaders)]
            return {"Name": name, "IsInternal": False, "Partitions": partitions}

        def list_offsets(offset: int) -> list[Json]:
            partitions = [{"PartitionIndex": n, "CommittedOffset": offset} for n in self.committed]
            return [{"Name": self.topic, "Partitions": partitions}]

        match api:
            case "Metadata":
                return {"Topics": [describe("orders", *self.leaders), describe("__consumer_offsets", 2)]}
            case "ListGroups":
                listed = {"GroupState": self.state, "ProtocolType": self.protocol_type}
                return {"Groups": [{"GroupId": each, **listed} for each in self.offsets if broker == 2]}
            case "OffsetFetch":
                return {
                    "Groups": [{"GroupId": g, "Topics": list_offsets(n)} for g, n in self.offsets.items()]
                }
            case "ListOffsets":
                found = [
                    each | {"ErrorCode": 0, "Offset": 10 if each["Timestamp"] == EARLIEST else 100}
                    for each in request["Topics"][0]["Partitions"]
                ]
                return {"Topics": [{"Name": "orders", "Partitions": found}]}
            case "ConsumerGroupDescribe" if self.protocol == "consumer":
                return {"Groups": [{"GroupState": "Stable", "Members": [{}] * 3}]}
            case "DescribeGroups":
                state = "Stable" if self.protocol == "classic" else "Dead"
                return {"Groups": [{"GroupState": state, "Members": [{}] * 2}]}
        raise create_error("kafka_protocol:Rejection", "not found", 69)


def find(**state: Any) -> Callable[[], object]:
    return lambda: json.loads(Lagging(**state).run("kafka-backlogs list 2").output)


def report(**state: Any) -> Callable[[], object]:
    return lambda: Lagging(me=2, **state).run("kafka-report lag").output.split()[1::2]


def lag(messages: int, group: str = "billing", **consumers: int) -> Json:
    return {"consumerGroup": group, "topic": "orders", "messages": messages, **consumers}


CASES: list[Case] = [
    ("the lags of all partitions add up", find(), {"largest": [lag(80, consumers=2)]}),
    (
        "a group of the new protocol has members",
        find(protocol="consumer"),
        {"largest": [lag(80, consumers=3)]},
    ),
    ("those of another protocol are unknown", find(protocol="streams"), {"largest": [lag(80)]}),
    ("deleted records do not count", find(offsets={"billing": 0}), {"largest": [lag(180, consumers=2)]}),
    ("a group that has read all is not listed", find(offsets={"billing": 100}), {"largest": []}),
    (
        "a stopped group has yet to read a partition without an offset",
        find(committed=(0,), state="Empty"),
        {"largest": [lag(130, consumers=2)]},
    ),
    ("the metrics count it too", report(committed=(0,), state="Empty"), ["130", "60"]),
    (
        "also if the group has read all of the others",
        report(committed=(0,), state="Empty", offsets={"billing": 100}),
        ["90", "100"],
    ),
    ("a running member may be at its end", report(committed=(0,)), ["40", "60"]),
    (
        "a consumer that never subscribed may not want it",
        report(committed=(0,), state="Empty", protocol_type=""),
        ["40", "60"],
    ),
    ("a deleted topic is not listed", find(topic="deleted"), {"largest": []}),
    (
        "only the largest are listed",
        find(offsets={"a": 99, 'b "\n': 50, "c": 90}),
        {"largest": [lag(100, 'b "\n', consumers=2), lag(20, "c", consumers=2)]},
    ),
    (
        "a partition whose leader is down is reported",
        find(down=[3]),
        {"largest": [lag(40, consumers=2)], "problem": "no leader reports the end of 1 of 2 partitions"},
    ),
    (
        "so is a coordinator",
        find(down=[2]),
        {"largest": [], "problem": "the coordinator of some groups does not answer"},
    ),
]

import struct
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

from decision_table import Case
from fake_node import Json
from kafka_backlogs_cases import EARLIEST, Lagging

COVERS = {"kafka_expiry": "*"}
LATEST, HOUR, MIB = -1, 3_600_000, 2**20
DEFAULTS = {"cleanup.policy": "delete", "retention.ms": str(168 * HOUR), "retention.bytes": "-1"}


@dataclass
class Aging(Lagging):
    """Each partition has 90 MiB. The message at offset N is `oldest` - N hours old."""

    me: int = 2
    oldest: int = 196
    config: Mapping[str, str] = field(default_factory=dict)
    markers: tuple[int, ...] = ()

    def list_fakes(self) -> dict[str, object]:
        return {**super().list_fakes(), "time.time": lambda: 1000 * HOUR / 1000}

    def answer_as(self, broker: int, api: str, request: Json) -> Json:
        match api:
            case "DescribeConfigs":
                values = [
                    {"Name": name, "Value": value} for name, value in {**DEFAULTS, **self.config}.items()
                ]
                return {"Results": [each | {"Configs": values} for each in request["Resources"]]}
            case "DescribeLogDirs":
                assert self.config.get("retention.bytes"), "only a limit of bytes needs the sizes"
                sizes = [{"PartitionIndex": n, "PartitionSize": 90 * MIB} for n in (0, 1)]
                return {"Results": [{"Topics": [{"Name": "orders", "Partitions": sizes}]}]}
            case "Fetch":
                is_marker = request["Topics"][0]["Partitions"][0]["FetchOffset"] in self.markers
                batch = struct.pack(">21xh40x", 0x30 if is_marker else 0x10)
                return {"Responses": [{"Partitions": [{"Records": batch}]}]}
            case "ListOffsets":
                asked = request["Topics"][0]["Partitions"]
                found = [each | {"ErrorCode": 0, "Offset": self.find(each["Timestamp"])} for each in asked]
                return {"Topics": [{"Name": "orders", "Partitions": found}]}
        return super().answer_as(broker, api, request)

    def find(self, time: int) -> int:
        later = [n for n in range(10, 100) if (1000 - self.oldest + n) * HOUR >= time]
        return {EARLIEST: 10, LATEST: 100}.get(time, [*later, -1][0])


def warn(**state: Any) -> Callable[[], object]:
    """Leaves out the beginning and the advice of each line."""

    def run() -> list[str]:
        node = Aging(files={"/etc/kafka/declared.json": "{}"}, **state)
        lines = node.run("kafka-replicas warnings").output.splitlines()
        return [line.split("which keeps ")[-1].split(". Start")[0] for line in lines]

    return run


def report(**state: Any) -> Callable[[], object]:
    return lambda: Aging(**state).run("kafka-report expiry").output.splitlines()


CASES: list[Case] = [
    ("messages that have used three quarters of their time", warn(), ["7 days: 20 will be deleted soon"]),
    ("a group that has read them", warn(offsets={"billing": 70}), []),
    ("no message is that old", warn(oldest=130), []),
    ("all are that old", warn(oldest=300), ["7 days: 80 will be deleted soon"]),
    ("a single message", warn(offsets={"billing": 69}), ["7 days: 2 will be deleted soon"]),
    ("the end of a transaction", warn(offsets={"billing": 69}, markers=(69,)), []),
    ("a message before it", warn(offsets={"billing": 68}, markers=(69,)), ["7 days: 4 will be deleted soon"]),
    ("deleted messages", warn(offsets={"billing": 3}, oldest=130), ["7 days: 14 were deleted"]),
    ("one deleted offset may be the end of a transaction", warn(offsets={"billing": 9}, oldest=130), []),
    ("both", warn(offsets={"billing": 3}), ["7 days: 14 were deleted, and 120 will be deleted soon"]),
    (
        "a stopped group without an offset in one partition",
        warn(committed=(0,), state="Empty"),
        ["7 days: 70 will be deleted soon"],
    ),
    (
        "a short retention",
        warn(config={"retention.ms": str(8 * HOUR)}, oldest=69),
        ["8 hours: 6 will be deleted soon"],
    ),
    (
        "a limit of bytes",
        warn(config={"retention.ms": "-1", "retention.bytes": str(40 * MIB)}),
        ["40 MiB for each partition: 20 will be deleted soon"],
    ),
    ("one that is far away", warn(config={"retention.bytes": str(400 * MIB)}, oldest=130), []),
    ("no limit", warn(config={"retention.ms": "-1"}, offsets={"billing": 3}), []),
    ("compaction", warn(config={"cleanup.policy": "compact"}), []),
    ("a console's group", warn(offsets={"console-consumer-1": 60}), []),
    ("a deleted topic", warn(topic="deleted"), []),
    ("a leader that is down", warn(down=[3]), ["7 days: 10 will be deleted soon"]),
    ("the groups of another coordinator", warn(me=1), []),
    (
        "many groups",
        warn(offsets={f"group-{n}": 67 - n for n in range(7)}),
        [
            *(f"7 days: {n} will be deleted soon" for n in (18, 16, 14, 12, 10)),
            "2 more consumer groups or topics have such messages.",
        ],
    ),
    (
        "the metric adds both",
        report(offsets={'a "b"': 3}),
        ['brokers_kafka_consumer_expiring{consumer_group="a \\"b\\"",topic="orders"} 134'],
    ),
]

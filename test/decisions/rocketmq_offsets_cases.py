import json
from collections.abc import Callable
from copy import deepcopy
from dataclasses import dataclass, field
from importlib import import_module

from decision_table import Case
from fake_node import Ends, Files, Json, Outcome
from fake_rocketmq import REQUESTS, address_of
from rocketmq_fifo_cases import Cluster, hold
from rocketmq_removal_cases import declare

COVERS = {"rocketmq_offsets": "*"}
A, B = address_of(1, "a"), address_of(1, "b")
READ = {"steps@billing": dict.fromkeys("01234567", 70)}
EVERYWHERE = {A: READ, B: READ}
NO_SUCH_GROUP = 26


@dataclass
class Consumed(Cluster):
    """Brokers with the topic `steps`, which has eight queues."""

    topics: dict[str, Json] = field(default_factory=lambda: hold("ab", kind="NORMAL"))
    offsets: dict[str, Json] = field(default_factory=dict)
    stopped: str = ""
    # The code with which brokers answer the write of an offset.
    offset_answer: int = 0

    def list_fakes(self) -> dict[str, object]:
        return super().list_fakes() | {"rocketmq_remoting.listens": lambda address: address != self.stopped}

    def ask(
        self, address: str, code: int, fields: Json | None = None, body: bytes = b"", **_: object
    ) -> tuple[Json, bytes]:
        if self.offset_answer and REQUESTS[code] == "put offset":
            return {"code": self.offset_answer}, b""
        return super().ask(address, code, fields, body)

    def answer(self, address: str, request: str, fields: Json, body: bytes) -> object:
        if request == "put offset":
            group, queues = (
                "a" if address == A else "b",
                self.topics[address][fields["topic"]]["readQueueNums"],
            )
            when = "early " if fields["queueId"] >= queues else ""
            self.effects.append(when + "{consumerGroup} {0}{queueId}={commitOffset}".format(group, **fields))
            stored = self.offsets.setdefault(address, {}).setdefault(
                "{topic}@{consumerGroup}".format(**fields), {}
            )
            stored[str(fields["queueId"])] = fields["commitOffset"]
        if request == "system topics":
            return {"topicList": []}
        if request == "offsets":
            return {"offsetTable": self.offsets.get(address, {})}
        return super().answer(address, request, fields, body)


def set_queues(
    count: int, offsets: dict[str, Json], groups: str = "ab", action: str = ""
) -> Callable[[], list[str]]:
    def deploy() -> list[str]:
        cluster = Consumed(
            topics=hold(groups, kind="NORMAL"), offsets={key: deepcopy(its) for key, its in offsets.items()}
        )
        if action:
            cluster.deploy({})
        return cluster.deploy(declare("topics", "steps", readQueues=count, writeQueues=count), action).effects

    return deploy


def reject_offsets(code: int) -> Callable[[], Outcome]:
    return lambda: Consumed(offsets={A: READ}, offset_answer=code).deploy(declare("topics", "steps"))


@dataclass
class NewBroker(Consumed):
    """Prints the offsets that it starts with, when it takes its topics from the group a."""

    group: str = "b"

    def configure(self) -> tuple[Files, dict[str, str]]:
        files, variables = super().configure()
        return files, variables | {"BROKER_GROUP": self.group}

    def execute(self, _program: str, _arguments: list[str]) -> None:
        files = import_module("rocketmq_provision").files_of(A)
        print(json.dumps(files.get("consumerOffset", {}).get("offsetTable")))


def provision(offsets: Json, group: str = "b", files: Files | None = None) -> Callable[[], object]:
    broker = NewBroker(files or {}, group=group, offsets={A: offsets})
    return lambda: json.loads(broker.run("rocketmq_provision").output)


def start_at(offset: int) -> Json:
    return {"steps@billing": dict.fromkeys("01234567", offset)}


def take_backup(stopped: str) -> Callable[[], Outcome]:
    return lambda: Consumed(offsets={B: READ}, stopped=stopped).run("rocketmq-backup take")


OWN_FILE = {"/var/lib/rocketmq/store/config/consumerOffset.json": "{}"}

CASES: list[Case] = [
    ("a new broker group starts each queue at 0", provision({"steps@billing": {0: 70}}), start_at(0)),
    ("a new replica takes its group's offsets", provision(READ, "a"), start_at(70)),
    ("a store keeps the offsets that it has", provision(READ, files=OWN_FILE), None),
    ("not for broadcasts or deleted topics", provision({"steps@all@broadcast": {}, "gone@billing": {}}), {}),
    (
        "added queues start at 0 in all broker groups, before a consumer can read them",
        set_queues(10, EVERYWHERE),
        ["early billing a8=0", "early billing a9=0", "early billing b8=0", "early billing b9=0"],
    ),
    (
        "also while a host is down",
        set_queues(9, EVERYWHERE, action="degraded"),
        ["early billing a8=0", "early billing b8=0"],
    ),
    (
        "unless the consumer group has an offset there",
        set_queues(9, {A: {"steps@billing": dict.fromkeys("012345678", 3)}, B: READ}),
        ["early billing b8=0"],
    ),
    (
        "a topic that reaches another broker group starts there",
        set_queues(8, {A: READ}, "a"),
        [f"billing b{queue}=0" for queue in range(8)],
    ),
    (
        "so does a queue that an earlier deploy has left without an offset",
        set_queues(8, {A: READ, B: {"steps@billing": dict.fromkeys("0123456", 3)}}),
        ["billing b7=0"],
    ),
    ("undeclared topics are left alone", set_queues(9, {A: {"orders@billing": {}}}), []),
    ("a rejected offset fails the deploy", reject_offsets(2), Ends(1, "rejects the request")),
    ("unless its group was deleted", reject_offsets(NO_SUCH_GROUP), Ends(0)),
    ("a backup has the offsets of each broker group", take_backup(""), Ends(0, '"b": {"steps@billing"')),
    ("and fails without one of them", take_backup(B), Ends(75, "no broker of b answers")),
]

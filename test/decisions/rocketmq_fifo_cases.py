from collections import defaultdict
from collections.abc import Callable
from copy import deepcopy
from dataclasses import dataclass, field
from importlib import import_module

from decision_table import Case
from fake_node import Ends, Files, Json, Outcome
from fake_rocketmq import address_of
from rocketmq_removal_cases import Broker, declare

COVERS = {"rocketmq_fifo": "restrict unrestrict copy_between"}
READ_ONLY, READ_WRITE = 4, 6
PAUSED = 0x10000


@dataclass
class Cluster(Broker):
    """Brokers that each have their own topics, and an unread message in each."""

    groups: str = "ab"
    topics: dict[str, Json] = field(default_factory=lambda: defaultdict(dict))

    def answer(self, address: str, request: str, fields: Json, body: bytes) -> object:
        if request == "bounds":
            return b'{"queueId":0}:{"minOffset":0,"maxOffset":1}'
        self.stored["topics"] = self.topics[address]
        answer = super().answer(address, request, fields, body)
        for topic in self.topics[address].values():
            topic["attributes"] = {key.lstrip("+"): value for key, value in topic["attributes"].items()}
        return answer


def hold(groups: str, permission: int = READ_WRITE, kind: str = "FIFO") -> dict[str, Json]:
    topic = {"topicName": "steps", "readQueueNums": 8, "writeQueueNums": 8, "perm": permission}
    held = {"steps": topic | {"attributes": {"message.type": kind}}}
    return defaultdict(dict, {address_of(1, group): deepcopy(held) for group in groups})


def declare_steps(**options: object) -> Json:
    return declare("topics", "steps", **{"type": "FIFO", **options})


def list_permissions(first: Cluster, *versions: Json) -> Callable[[], list[int]]:
    def deploy_each() -> list[int]:
        cluster = deepcopy(first)
        for declared in versions:
            cluster.deploy(declared)
        return [cluster.topics[address_of(1, group)]["steps"]["perm"] for group in cluster.groups]

    return deploy_each


def find_drift(declared: Json) -> Callable[[], list[str]]:
    def compare() -> list[str]:
        cluster = Cluster()
        cluster.deploy(declared)
        return [line for line in cluster.deploy(declared, "drift").output.splitlines() if "steps" in line]

    return compare


@dataclass
class NewBroker(Cluster):
    """Prints the permission that it takes over from the first broker of the group `source`."""

    group: str = "a"
    source: str = "a"

    def configure(self) -> tuple[Files, dict[str, str]]:
        files, variables = super().configure()
        return files, variables | {"BROKER_GROUP": self.group}

    def execute(self, _program: str, _arguments: list[str]) -> None:
        files = import_module("rocketmq_provision").files_of(address_of(1, self.source))
        print(files["topics"]["topicConfigTable"]["steps"]["perm"])


def provision(group: str, source: str, permission: int) -> Callable[[], str]:
    broker = NewBroker(group=group, source=source, topics=hold(source, permission))
    return lambda: broker.run("rocketmq_provision").output.strip()


def copy_paused() -> object:
    cluster = Cluster(topics=hold("b"))
    cluster.topics[address_of(1, "b")]["steps"]["topicSysFlag"] = PAUSED + 1
    cluster.deploy(FIFO)
    return cluster.topics[address_of(1, "a")]["steps"]["topicSysFlag"]


def deploy_spread() -> Outcome:
    return Cluster(groups="abc", topics=hold("ab")).deploy(FIFO)


FIFO, WRITABLE = declare_steps(), declare_steps(permission=READ_WRITE)

CASES: list[Case] = [
    ("only the first group takes a new topic", list_permissions(Cluster(groups="abc"), FIFO), [6, 4, 4]),
    ("also if the code declares its permission", list_permissions(Cluster(), WRITABLE, WRITABLE), [6, 4]),
    ("which is no drift", find_drift(WRITABLE), []),
    ("all groups take other types", list_permissions(Cluster(), declare_steps(type="NORMAL")), [6, 6]),
    ("a second group takes nothing", list_permissions(Cluster(topics=hold("a")), FIFO), [6, 4]),
    ("nor does its new broker, which copies the topics", provision("b", "a", READ_WRITE), "4"),
    ("unless it copies them from its own group", provision("b", "b", READ_WRITE), "6"),
    ("a new broker of the first group takes messages", provision("a", "b", READ_ONLY), "6"),
    (
        "a topic with a backlog keeps its groups",
        list_permissions(Cluster(topics=hold("ab")), WRITABLE),
        [6, 6],
    ),
    ("with a warning", deploy_spread, Ends(0, "FIFO topic steps takes messages in several")),
    ("which a new topic does not get", lambda: "WARNING" in Cluster().deploy(FIFO).output, False),
    ("a third takes nothing", list_permissions(Cluster(groups="abc", topics=hold("ab")), FIFO), [6, 6, 4]),
    (
        "a topic that was read-only is restricted",
        list_permissions(Cluster(topics=hold("ab")), declare_steps(permission=READ_ONLY), WRITABLE),
        [6, 4],
    ),
    (
        "a topic that becomes FIFO is restricted",
        list_permissions(Cluster(topics=hold("ab", kind="NORMAL")), FIFO),
        [6, 4],
    ),
    ("and the reverse", list_permissions(Cluster(), FIFO, declare_steps(type="NORMAL")), [6, 6]),
    ("the first group does not copy the pause of another", copy_paused, 1),
    (
        "a first group that has lost its disks takes messages again",
        list_permissions(Cluster(topics=hold("b", READ_ONLY)), FIFO),
        [6, 4],
    ),
]

import math
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

from decision_table import Case
from fake_node import Ends, Json
from fake_rocketmq import FakeRocketMq

COVERS = {"rocketmq-expiry": "*"}
NOW, FIRST, END = 10_000_000, 10, 100


@dataclass
class Aging(FakeRocketMq):
    """Each topic has one queue with the offsets 10 to 100. The message at offset N is 100 - N hours old."""

    offsets: Mapping[str, Json] = field(default_factory=dict)
    topics: tuple[str, ...] = ("orders",)
    hours: int = 100

    def list_fakes(self) -> dict[str, object]:
        return super().list_fakes() | {"time.time": lambda: NOW}

    def answer(self, address: str, request: str, fields: Json, body: bytes) -> object:
        match request:
            case "settings":
                return f"fileReservedTime={self.hours}".encode()
            case "topics":
                return {"topicConfigTable": dict.fromkeys(self.topics, 0)}
            case "groups":
                return {
                    "subscriptionGroupTable": dict.fromkeys(["billing", "CID_RMQ_SYS_TRANS", *"abcdef"], 0)
                }
            case "offsets":
                return {
                    "offsetTable": {"orders@billing": {"0": 23}}
                    if address.endswith(":10921")
                    else self.offsets
                }
            case "bounds":
                return b'{"queueId":0}:{"minOffset":%d,"maxOffset":%d}' % (FIRST, END)
            case "offset at time":
                return {"offset": max(FIRST, math.ceil(END - (NOW - fields["timestamp"] / 1000) / 3600))}
        return super().answer(address, request, fields, body)


def warn(offset: int = 20, **state: Any) -> Callable[[], list[str]]:
    """Returns each line without its advice."""
    node = Aging(**{"offsets": {"orders@billing": {"0": offset}}, **state})
    return lambda: [line.split(". ")[0] for line in node.run("rocketmq-expiry warnings").output.splitlines()]


def report(**state: Any) -> Callable[[], str]:
    return lambda: Aging(offsets={"orders@billing": {"0": 4}}, **state).run("rocketmq-expiry report").output


def unread(losses: str, hours: int = 100) -> list[str]:
    return [
        f"consumer group billing has not read messages of topic orders, which keeps {hours} hours: {losses}"
    ]


SOON, DEAD = "will be deleted soon, the first", "%DLQ%billing"
GRANTED = {"/etc/rocketmq/readers.json": '{"billing": ["orders"]}'}
MANY = {f"orders@{group}": {"0": 19 - index} for index, group in enumerate("abcdef")}

CASES: list[Case] = [
    ("a group with a quarter of the time left is not named", warn(25), []),
    ("one with less is", warn(20), unread(f"5 {SOON} in 20 hours")),
    ("the last two hours are given in minutes", warn(20, hours=81), unread(f"20 {SOON} in 61 minutes", 81)),
    ("an expired message waits for its file", warn(20, hours=40), unread(f"50 {SOON} at any time", 40)),
    ("a group that has read everything is not named", warn(END, hours=0), []),
    ("deleted messages are counted", warn(4), unread(f"6 were deleted, and 15 {SOON} in 10 hours")),
    ("also where no others expire", warn(4, hours=1000), unread("6 were deleted", 1000)),
    (
        "a queue without an offset counts whole",
        warn(offsets={"orders@billing": {}}),
        unread(f"15 {SOON} in 10 hours"),
    ),
    (
        "so does the topic of a group that has never connected",
        warn(offsets={}, files=GRANTED),
        unread(f"15 {SOON} in 10 hours"),
    ),
    (
        "but no grant that a connected group leaves unused",
        warn(offsets={"other@billing": {}}, files=GRANTED),
        [],
    ),
    ("broker groups add up", warn(groups="ab"), unread(f"7 {SOON} in 20 hours")),
    (
        "deleted topics and groups, and the servers' own groups are not named",
        warn(offsets={"gone@billing": {}, "orders@gone": {}, "orders@CID_RMQ_SYS_TRANS": {}}),
        [],
    ),
    (
        "dead letters that nobody reads count for their group",
        warn(offsets={}, topics=("orders", "billing", DEAD, "%DLQ%gone")),
        [
            f"consumer group billing has unread dead letters in topic {DEAD}, which keeps 100 hours: "
            f"15 {SOON} in 10 hours"
        ],
    ),
    ("but not once they are read", warn(offsets={f"{DEAD}@a": {"0": END}}, topics=(DEAD,)), []),
    (
        "the group that can save the most comes first",
        lambda: warn(offsets=MANY)()[0][:16],
        "consumer group f",
    ),
    (
        "five are named",
        lambda: warn(offsets=MANY)()[5:],
        ["1 more consumer groups or topics have such messages."],
    ),
    ("only the first name server warns", warn(host=2), []),
    ("the second stands in for it", lambda: len(warn(host=2, master=2, down=[1])()), 1),
    ("a master that is down is left to its own status", warn(master=2, down=[2]), []),
    (
        "a master reports expiring and deleted messages",
        report(),
        'brokers_rocketmq_consumer_expiring{consumer_group="billing",topic="orders"} 21\n',
    ),
    (
        "the advice fits dead letters",
        lambda: Aging(topics=(DEAD,)).run("rocketmq-expiry warnings"),
        Ends(0, "Read that topic"),
    ),
    ("a slave reports none", report(host=2), ""),
]

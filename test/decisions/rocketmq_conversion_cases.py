import json
from collections import defaultdict
from collections.abc import Callable, Collection
from dataclasses import dataclass, field

from decision_table import Case
from fake_node import Json
from fake_rocketmq import address_of
from rocketmq_fifo_cases import FIFO, PAUSED, READ_WRITE, hold
from rocketmq_offsets_cases import A, B, Consumed
from rocketmq_removal_cases import declare

COVERS = {"rocketmq_fifo_conversion": "*", "rocketmq-joined": "wanted_group"}
C = address_of(1, "c")
GROUP_OF = {A: "a", B: "b", C: "c"}


def read_to(offset: int, group: str = "billing", topic: str = "steps") -> Json:
    return {f"{topic}@{group}": dict.fromkeys("01234567", offset)}


def hold_groups(*names: str) -> dict[str, Json]:
    return {address_of(1, group): {name: {"groupName": name} for name in names} for group in "abc"}


@dataclass
class Spread(Consumed):
    """Brokers that all take the FIFO topic `steps`. Each queue has the messages from `first` to 70."""

    topics: dict[str, Json] = field(default_factory=lambda: hold("ab"))
    offsets: dict[str, Json] = field(default_factory=lambda: {A: read_to(70), B: read_to(70)})
    consumer_groups: dict[str, Json] = field(default_factory=lambda: hold_groups("billing"))
    first: int = 0
    # Brokers whose queues get another message just before the pause.
    busy: Collection[str] = ()
    # When the consumers of `billing` have read everything, on the fake clock.
    caught_up_at: int = 1000
    # Whether brokers reject the question for a topic's size while it is paused.
    fails_when_paused: bool = False

    def describe(self, address: str) -> str:
        topic = self.topics[address].get("steps", {})
        if topic.get("perm") != READ_WRITE:
            return "closed"
        return "paused" if topic.get("topicSysFlag", 0) & PAUSED else "open"

    def answer(self, address: str, request: str, fields: Json, body: bytes) -> object:
        self.stored["groups"] = self.consumer_groups.get(address, {})
        before, is_paused = self.describe(address), self.describe(B) == "paused"
        end = 70 + (is_paused and address in self.busy)
        if request == "bounds":
            ends = json.dumps({"minOffset": self.first, "maxOffset": end})
            queues = () if is_paused and self.fails_when_paused else range(8)
            return ",".join(f'{{"queueId":{queue}}}:{ends}' for queue in queues).encode()
        if request == "offsets" and self.now >= self.caught_up_at:
            self.offsets[address] = read_to(end)
        answer = super().answer(address, request, fields, body)
        if self.describe(address) != before:
            self.effects.append(f"{GROUP_OF[address]} {self.describe(address)}")
        return answer


def convert(text: str, declared: Json = FIFO, **state: object) -> Callable[[], object]:
    """Returns the exit code and what happens to the topic, if the output has `text`."""

    def deploy() -> object:
        cluster = Spread()
        vars(cluster).update(json.loads(json.dumps(state)))
        cluster.topics = defaultdict(dict, cluster.topics)
        code, output, effects = cluster.deploy(declared)
        return (code, [each for each in effects if "=" not in each]) if text in output else output

    return deploy


def list_drift() -> list[bool]:
    cluster = Spread()
    outputs = [cluster.deploy(FIFO, action).output for action in ("drift", "", "drift", "")]
    return ["FIFO topic steps" in output for output in outputs]


def provide_group(existing: Collection[str], **options: object) -> Callable[[], object]:
    def deploy() -> object:
        cluster = Spread(topics=hold(""), offsets={}, consumer_groups=hold_groups(*existing))
        cluster.deploy(declare("consumerGroups", "billing", **options))
        return cluster.consumer_groups[A]["billing"].get("consumeMessageOrderly")

    return deploy


def list_flags() -> dict[str, object]:
    cluster = Spread(consumer_groups=hold_groups("own"))
    cluster.deploy(declare("consumerGroups", "billing"))
    return {
        name: group["groupSysFlag"]
        for name, group in cluster.consumer_groups[B].items()
        if "groupSysFlag" in group
    }


def hold_paused(groups: str = "ab") -> dict[str, Json]:
    topics = hold(groups)
    topics[B]["steps"]["topicSysFlag"] = PAUSED
    return topics


DONE, WAITS = "converted FIFO topic steps", "once its consumers have caught up. It waits for "
CONVERTED, RESUMED, UNTOUCHED = (0, ["b paused", "b closed"]), (0, ["b paused", "b open"]), (0, list[str]())
BEHIND_ON_A, BEHIND_ON_B = {A: read_to(69), B: read_to(70)}, {A: read_to(70), B: read_to(69)}
BEHIND_IN_ONE_QUEUE = {A: read_to(70), B: {"steps@billing": dict.fromkeys("0123456", 70)}}
AUDIT = FIFO | declare("consumerGroups", "audit", fifoTopics=["steps"])
READS_FIFO = ["steps"]

CASES: list[Case] = [
    ("a topic that was read to its end is converted", convert(DONE), CONVERTED),
    ("until then it is drift", list_drift, [True, True, False, False]),
    ("a backlog pauses nothing", convert(WAITS + "billing.", offsets=BEHIND_ON_B), UNTOUCHED),
    ("nor does one in the first group", convert(WAITS, offsets=BEHIND_ON_A), UNTOUCHED),
    ("nor one in a single queue", convert(WAITS, offsets=BEHIND_IN_ONE_QUEUE), UNTOUCHED),
    ("consumers get time to catch up", convert(DONE, offsets=BEHIND_ON_B, caught_up_at=20), CONVERTED),
    ("but not long", convert(WAITS, offsets=BEHIND_ON_B, caught_up_at=60), UNTOUCHED),
    (
        "a message that arrives before the pause is awaited",
        convert(DONE, busy=[B], caught_up_at=40),
        CONVERTED,
    ),
    ("if it is not read, the topic is resumed", convert(WAITS, busy=[B]), RESUMED),
    ("the first group goes on taking messages", convert(DONE, busy=[A]), CONVERTED),
    ("a failure resumes it too", convert("does not tell", fails_when_paused=True), (1, RESUMED[1])),
    (
        "an interrupted conversion is finished, whatever the first group has",
        convert(DONE, topics=hold_paused(), offsets=BEHIND_ON_A),
        (0, ["b closed"]),
    ),
    (
        "also if it has paused only one group",
        convert(DONE, groups="abc", topics=hold_paused("abc"), offsets=BEHIND_ON_A | {C: read_to(70)}),
        (0, ["c paused", "b closed", "c closed"]),
    ),
    ("or reverted", convert(WAITS, topics=hold_paused(), offsets=BEHIND_ON_B), (0, ["b open"])),
    ("messages that nobody has read are a backlog", convert(WAITS + "a consumer.", offsets={}), UNTOUCHED),
    ("unless they have expired", convert(DONE, offsets={}, first=70), CONVERTED),
    (
        "a deleted group does not count",
        convert(DONE, offsets={A: read_to(70) | read_to(1, "gone"), B: read_to(70)}),
        CONVERTED,
    ),
    ("a granted group that has never connected does", convert(WAITS + "audit.", AUDIT), UNTOUCHED),
    (
        "but not one that reads only other topics",
        convert(DONE, AUDIT, offsets={A: read_to(70) | read_to(1, "audit", "events"), B: read_to(70)}),
        CONVERTED,
    ),
    ("nor one without a grant", convert(DONE, FIFO | declare("consumerGroups", "audit")), CONVERTED),
    ("a group that may read a FIFO topic is ordered", provide_group([], fifoTopics=READS_FIFO), True),
    ("also an existing one", provide_group(["billing"], fifoTopics=READS_FIFO), True),
    ("unless the code says otherwise", provide_group([], fifoTopics=READS_FIFO, ordered=False), False),
    ("other groups stay as they are", provide_group([]), None),
    ("only declared groups start at the first message", list_flags, {"billing": 0x10000}),
]

import json
from collections.abc import Callable, Collection
from dataclasses import dataclass, field
from typing import Any

from decision_table import Case
from fake_node import Ends, Json, Outcome, locate
from fake_rocketmq import FakeRocketMq, address_of, describe_routes

COVERS = {"rocketmq-leave": "*", "rocketmq_unread": "*", "rocketmq_departure": "*"}
STOP, STOP_ALL = "stop writes on 1", [f"stop writes on {host}" for host in (1, 2, 3)]
HALF, REVIVE, DELAYS = "RMQ_SYS_TRANS_HALF_TOPIC", "rmq_sys_REVIVE_LOG_mq", "SCHEDULE_TOPIC_XXXX"
PROBE = "cdktf-brokers-probe"


@dataclass
class Brokers(FakeRocketMq):
    # The end of each queue, by topic.
    ends: dict[str, list[int]] = field(default_factory=dict)
    first_offset: int = 0
    read_queues: int | None = None
    offsets: Json = field(default_factory=dict)
    offsets_on_b: Json = field(default_factory=dict)
    deleted_groups: Collection[str] = ()
    delay_offsets: Json = field(default_factory=dict)
    timer_counts: dict[str, int] = field(default_factory=dict)
    in_timer: int = 0
    settings: bytes = b"timerRocksDBEnable=false"
    # Changes of these fields, by the second at which they happen.
    later: dict[int, Json] = field(default_factory=dict)
    # The brokers in the routes, by group.
    registered: dict[str, list[str]] = field(default_factory=dict)
    # The groups whose brokers do not run.
    stopped: Collection[str] = ()

    def list_fakes(self) -> dict[str, object]:
        cluster = json.loads(self.configure()[0]["/etc/rocketmq/cluster.json"])
        return super().list_fakes() | {"rocketmq_remoting.CLUSTER": cluster}

    def answer(self, address: str, request: str, fields: Json, body: bytes) -> object:
        if any(address == address_of(host, group) for host in (1, 2, 3) for group in self.stopped):
            raise OSError(f"{address} does not answer")
        vars(self).update(self.later.get(self.now, {}))
        if request == "max offset":
            return {"offset": self.ends[fields["topic"]][int(fields["queueId"])]}
        if request == "bounds":
            return b",".join(
                b'{"queueId":%d}:{"minOffset":%d,"maxOffset":%d}' % (queue, self.first_offset, end)
                for queue, end in enumerate(self.ends[fields["topic"]])
            )
        topics = {
            name: {"readQueueNums": self.read_queues or len(ends), "writeQueueNums": len(ends)}
            for name, ends in self.ends.items()
        }
        groups = {name: {"groupName": name} for name in {"billing", "mail"} - set(self.deleted_groups)}
        answers = {
            "groups": {"subscriptionGroupTable": groups},
            "settings": self.settings,
            "routes": self.registered and describe_routes(self.registered),
            "topics": {"topicConfigTable": topics},
            "min offset": {"offset": self.first_offset},
            "offsets": {"offsetTable": self.offsets_on_b if address == address_of(1, "b") else self.offsets},
            "delay offsets": {"offsetTable": self.delay_offsets},
            "timer": {"timingCount": {name: {"count": count} for name, count in self.timer_counts.items()}},
            "runtime": {"table": {"timerCongestNum": self.in_timer, "timerOffsetBehind": 0}},
        }
        return answers.get(request) or super().answer(address, request, fields, body)


def leave(hosts: str, **state: Any) -> Callable[[], Outcome]:
    return lambda: Brokers(**state).run(f"rocketmq-leave {hosts}")


def remove(**state: Any) -> Callable[[], Outcome]:
    return leave("mq-1/a mq-2/a mq-3/a", groups="ab", **state)


def remove_orders(offsets: dict[str, dict[int, int]], **state: Any) -> Callable[[], Outcome]:
    """Removes a group whose topic has five messages in each of two queues."""
    stored = {f"orders@{group}": queues for group, queues in offsets.items()}
    return remove(ends={"orders": [5, 5]}, offsets=stored, **state)


def stays(messages: str) -> Ends:
    return Ends(3, f"a takes no more messages, and has {messages}: consume them", *STOP_ALL)


def unread(count: int) -> Ends:
    return stays(f"{count} of topic orders for consumer group billing")


LEAVES, READ = Ends(0, "", *STOP_ALL), {0: 5, 1: 5}
PROGRESS = {40 * step: {"offsets": {"orders@billing": {0: 5, 1: 2 + step}}} for step in (1, 2, 3)}
NOT_IN_SYNC = Ends(3, "is in sync: deploy again")


def declare(**groups: Collection[int]) -> str:
    brokers = {group: {f"mq-{n}": address_of(n, group) for n in hosts} for group, hosts in groups.items()}
    return "--declared=" + json.dumps(brokers, separators=(",", ":"))


def revert_growth(arguments: str, hosts: Collection[int], **state: Any) -> Callable[[], Outcome]:
    """The group b has an unread message, and is not in the files of the host."""
    registered = {"b": [address_of(host, "b") for host in hosts]}
    return leave(arguments, **{"controllers": 0, "registered": registered, "ends": {"orders": [1]}, **state})


def retry(*changes: Json) -> Callable[[], Outcome]:
    """Empties the group a, and tries again after each change."""

    def run() -> Outcome:
        brokers = Brokers(groups="ab")
        for change in ({}, *changes):
            vars(brokers).update({"now": 0, "effects": [], **change})
            outcome = brokers.run("rocketmq-leave mq-1/a mq-2/a mq-3/a")
        return outcome

    return run


def retry_without_entry(host: int) -> Outcome:
    brokers = Brokers(groups="ab")
    brokers.run("rocketmq-leave mq-1/a mq-2/a mq-3/a")
    vars(brokers).update(effects=[], stopped="a")
    brokers.acls[address_of(host, "b")].clear()
    return brokers.run("rocketmq-leave mq-1/a mq-2/a mq-3/a")


def empty_two_groups() -> Outcome:
    brokers = Brokers(groups="abc", controllers=0)
    brokers.run(f"rocketmq-leave {declare(c=[1, 2, 3])} mq-1/a mq-1/b")
    vars(brokers).update(effects=[], stopped="ab")
    return brokers.run(f"rocketmq-leave {declare(c=[1, 2, 3])} mq-1/a mq-1/b")


A, STOPPED, SILENT = declare(a=[1, 2, 3]), {"stopped": "a"}, Ends(69, "does not answer")
KEEPS_B = "b takes no more messages, and has 1 of topic orders"


LOWERED = [f"set minInSyncReplicas=1 on {host}" for host in (1, 2)]


def shrink(minimum: int, **state: Any) -> Callable[[], Outcome]:
    return leave(
        "mq-3/a", settings=b"minInSyncReplicas=2", environment={"MIN_IN_SYNC": str(minimum)}, **state
    )


def read_progress() -> str:
    remove_orders({"billing": {}}, later={40: PROGRESS[40]}, files={"/run/rocketmq/": ""})()
    return locate("/run/rocketmq/leaving").read_text()


GRANTED = {"/etc/rocketmq/readers.json": json.dumps({"billing": ["orders"]})}

CASES: list[Case] = [
    ("it records how many of the messages were read", read_progress, "a 8 10"),
    ("a group whose messages are all read leaves", remove_orders({"billing": READ}), LEAVES),
    (
        "it asks for topics, not for each queue",
        remove_orders({"billing": READ}, rejected=["min offset", "max offset"]),
        LEAVES,
    ),
    ("unless that answer omits a queue", remove_orders({"billing": {}}, rejected=["bounds"]), unread(10)),
    ("not if its settings are unknown", remove(rejected=["settings"]), Ends(1, "busy")),
    ("one unread message keeps it", remove_orders({"billing": {0: 5, 1: 4}}), unread(1)),
    (
        "a queue in which a consumer group has no offset is unread",
        remove_orders({"billing": {0: 5}}),
        unread(5),
    ),
    (
        "even if another consumer group has read it",
        remove_orders({"billing": {0: 5}, "mail": READ}),
        unread(5),
    ),
    (
        "and if the consumer group has offsets only on another broker group",
        remove_orders({"mail": READ}, offsets_on_b={"orders@billing": READ}),
        unread(10),
    ),
    ("or has a grant and has never connected", remove_orders({"mail": READ}, files=GRANTED), unread(10)),
    (
        "a grant does not count if its group reads only other topics",
        remove_orders({"mail": READ}, files=GRANTED, offsets_on_b={"other@billing": READ}),
        LEAVES,
    ),
    (
        "what is unread on another broker group does not count",
        remove_orders({"billing": READ}, offsets_on_b={"orders@billing": {0: 0}, "other@billing": {0: 0}}),
        LEAVES,
    ),
    (
        "the offsets that a deleted consumer group left behind do not count",
        remove_orders(
            {"billing": {0: 0}, "mail": READ}, offsets_on_b={"orders@billing": {}}, deleted_groups=["billing"]
        ),
        LEAVES,
    ),
    (
        "nor does what only such a group has read",
        remove_orders({"billing": READ}, deleted_groups=["billing"]),
        LEAVES,
    ),
    (
        "what no group has read still counts",
        remove_orders({"billing": {0: 5, 1: 1}, "mail": {0: 2}}, deleted_groups=["billing", "mail"]),
        stays("4 of topic orders, which nobody consumes"),
    ),
    ("an empty queue needs no offset", remove(ends={"t": [5, 0]}, offsets={"t@billing": {0: 5}}), LEAVES),
    ("expired messages do not count", remove_orders({"billing": {0: 1}}, first_offset=5), LEAVES),
    ("a queue that takes only writes counts", remove_orders({"billing": {0: 5}}, read_queues=1), unread(5)),
    ("an offset beyond the end hides no other queue", remove_orders({"billing": {0: 9, 1: 3}}), unread(2)),
    (
        "a topic without consumers keeps it",
        remove_orders({}),
        stays("10 of topic orders, which nobody consumes"),
    ),
    ("the probe and system topics do not", remove(ends={PROBE: [3], HALF: [3], DELAYS: [3]}), LEAVES),
    (
        "nor do their queues without an offset",
        remove(
            ends={PROBE: [3], HALF: [3, 3]},
            offsets={f"{HALF}@system": {0: 3}},
            offsets_on_b={f"{PROBE}@viewer": {0: 1}},
        ),
        LEAVES,
    ),
    (
        "nor records of acknowledgements",
        remove(ends={REVIVE: [3]}, offsets={f"{REVIVE}@system": {0: 1}}),
        LEAVES,
    ),
    (
        "an open transaction keeps it",
        remove(ends={HALF: [3]}, offsets={f"{HALF}@system": {0: 2}}),
        stays(f"1 of topic {HALF} for consumer group system"),
    ),
    (
        "a retry keeps it",
        remove(ends={DELAYS: [0, 3]}, delay_offsets={"2": 1}),
        stays("2 that wait for a retry or a delay"),
    ),
    ("a delay keeps it", remove(in_timer=1, timer_counts={"t": 1}), stays("1 of topic t that are delayed")),
    ("also if the timer has lost count", remove(in_timer=2), stays("2 that are delayed or unacknowledged")),
    ("a stale count of an empty timer does not", remove(timer_counts={"t": 1}), LEAVES),
    (
        "unless the timer is in RocksDB",
        remove(timer_counts={"t": 1}, settings=b"timerRocksDBEnable=true"),
        stays("1 of topic t that are delayed"),
    ),
    (
        "an unacknowledged message keeps it",
        remove(in_timer=1, timer_counts={REVIVE: 1}),
        stays("messages that consumers have taken and may give back"),
    ),
    (
        "it is awaited longer",
        remove(in_timer=1, timer_counts={REVIVE: 1}, later={80: {"in_timer": 0}}),
        LEAVES,
    ),
    (
        "a message that comes back after 20 s keeps it",
        remove_orders({"billing": READ}, later={20: {"ends": {"orders": [5, 6]}}}),
        unread(1),
    ),
    ("a smaller group gets its lower minimum first", shrink(1), Ends(0, "", *LOWERED)),
    ("a minimum that stays is not set", shrink(2), Ends(0)),
    ("nor is that of fixed masters", shrink(1, controllers=0), Ends(0)),
    ("consumers get time while they make progress", remove_orders({"billing": {}}, later=PROGRESS), LEAVES),
    (
        "a group that cannot count stays",
        remove(settings=b"popConsumerKVServiceEnable=true"),
        Ends(3, "count"),
    ),
    ("so does one whose master is down", remove(down=[1]), Ends(69, "does not answer")),
    ("the retry of a killed shrink needs no broker of an emptied group", retry(STOPPED), Ends(0)),
    ("nor does it wait for them again", retry({"settings": b"brokerPermission=4"}), Ends(0)),
    ("unless they have taken messages since", retry({"ends": {"orders": [1]}}, STOPPED), SILENT),
    ("or one remaining broker does not confirm it", lambda: retry_without_entry(2), SILENT),
    ("emptying another group keeps that record", empty_two_groups, Ends(0)),
    ("a stopped group that was never emptied stays", remove(**STOPPED), SILENT),
    ("a remaining group must tell its consumers", remove(stopped="b"), SILENT),
    (
        "one that is already removed need not",
        leave(f"{declare()} mq-3", groups="ab", stopped="b"),
        Ends(69, "", *STOP_ALL),
    ),
    (
        "a broker that is already removed does not count as staying",
        leave(f"{declare(b=[1, 2, 3])} mq-1/a", groups="ab", in_sync=[1]),
        LEAVES,
    ),
    (
        "a reverted growth keeps the messages of its group",
        revert_growth(f"{A} mq-2/b", [2]),
        Ends(3, KEEPS_B, "stop writes on 2"),
    ),
    ("also on a host that is unknown", revert_growth(f"{A} mq-4", [4]), Ends(3, KEEPS_B, "stop writes on 4")),
    (
        "whichever other hosts leave",
        revert_growth(f"{A} mq-4 mq-5/c", [4]),
        Ends(3, KEEPS_B, "stop writes on 4"),
    ),
    ("but not if that group stays", revert_growth(f"{declare(a=[1, 2, 3], b=[4])} mq-5", [4]), Ends(0)),
    ("or this call removes other brokers", revert_growth(f"{A} mq-4/c", [4]), Ends(0)),
    (
        "a group that would keep none of its hosts stays, before any other changes",
        leave(f"{declare(a=[2, 3], b=[4, 5])} mq-1/a mq-1/b mq-2/b mq-3/b", groups="ab"),
        Ends(
            3,
            "b would move to mq-4, mq-5, and keep none of its replicas: deploy the previous",
        ),
    ),
    ("one that keeps a host moves", leave(f"{declare(a=[1, 4])} mq-2/a mq-3/a"), Ends(0)),
    ("a slave leaves", leave("mq-3"), Ends(0)),
    ("a master hands over to a replica that stays", leave("mq-1 mq-2"), Ends(0, "", STOP, "elect 3")),
    ("the only replicas in sync stay", leave("mq-1 mq-2", in_sync=[1, 2]), NOT_IN_SYNC),
    ("the slaves of a fixed master leave", leave("mq-2 mq-3", controllers=0, copied={}), Ends(0)),
    ("a fixed master leaves if a slave has everything", leave("mq-1", controllers=0), Ends(0)),
    ("and otherwise stays", leave("mq-1", controllers=0, copied={2: 99}), NOT_IN_SYNC),
]

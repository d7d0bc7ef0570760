import json
from collections.abc import Callable, Collection
from dataclasses import dataclass
from typing import Any

from decision_table import Case
from fake_node import Ends, Files, Json, Outcome
from fake_rocketmq import FakeRocketMq, address_of, host_of

COVERS = {"rocketmq-space": "*"}
GIB, NOW = 1 << 30, 10_000_000


@dataclass
class Disks(FakeRocketMq):
    """Each host has a disk of 100 GiB. The controllers know the brokers on the hosts `in_sync`."""

    log_gib: float = 10
    log_hours: int = 48
    hours: int = 48
    # What was added by hand on the first host.
    raised: int = 0
    use: float = 0.2
    # Hosts whose broker has no folder for its log yet.
    empty: Collection[int] = ()
    free_mib: int = 1000

    def configure(self) -> tuple[Files, dict[str, str]]:
        files, variables = super().configure()
        return {
            **files,
            "/proc/meminfo": f"MemTotal: 1 kB\nMemAvailable: {self.free_mib * 1024} kB",
        }, variables

    def list_fakes(self) -> dict[str, object]:
        return super().list_fakes() | {"time.time": lambda: NOW}

    def describe_group(self, group: str) -> Json:
        return super().describe_group(group) | {"notInSyncReplicas": None}

    def answer(self, address: str, request: str, fields: Json, body: bytes) -> object:
        if request == "settings":
            return f"fileReservedTime={self.hours + self.raised * (host_of(address) == 1)}".encode()
        if request != "runtime":
            return super().answer(address, request, fields, body)
        table = {
            "commitLogMinOffset": GIB,
            "commitLogMaxOffset": int((1 + self.log_gib) * GIB),
            "earliestMessageTimeStamp": 1000 * (NOW - 3600 * self.log_hours),
            "commitLogDiskRatio": self.use,
            "commitLogDirCapacity": "Total : 100.0 GiB, Free : 1.0 GiB.",
        }
        return {"table": {} if host_of(address) in self.empty else table}


def check(defaults: Json, **state: Any) -> Callable[[], Outcome]:
    words = json.dumps({"hasOneMachine": False, **defaults}, separators=(",", ":"))
    return lambda: Disks(**state).run(f"rocketmq-space {words}")


WEEK, COPY = {"hours": 168}, {"brokerMiB": 768}
THREE_DECLARED = {"groups": {"a": {f"mq-{host}": address_of(host, "a") for host in (1, 2, 3)}}}
TWO: Json = {"in_sync": [1, 2], "starting": [3]}
FITS = Ends(0)


def add(lines: str) -> Ends:
    return Ends(1, f"add to the cluster: {lines}\n")


CASES: list[Case] = [
    ("a log that grows from 10 to 40 GiB fits", check(WEEK), FITS),
    ("not on a disk that is 60% full", check(WEEK, use=0.6), add("retentionHours: 48")),
    (
        "the error has the amounts",
        check(WEEK, use=0.6),
        Ends(1, "30 GiB more on the disk of mq-1, with room for 25"),
    ),
    ("the groups of a host add up", check(WEEK, groups="abc"), add("retentionHours: 48")),
    (
        "so do the hosts of one engine",
        check(WEEK | {"hasOneMachine": True}),
        Ends(1, "90 GiB more on the disk of the engine"),
    ),
    ("a retention in the code is not checked", check({}, use=0.6), FITS),
    ("nor is one that the brokers have", check(WEEK, use=0.8, hours=168), FITS),
    (
        "a retention that was raised by hand is printed",
        check(WEEK, use=0.6, raised=200),
        add("retentionHours: 248"),
    ),
    ("an old log grows slowly", check(WEEK, use=0.8, log_hours=1000), FITS),
    ("a young one counts as that of a day", check(WEEK, log_gib=5, log_hours=1), FITS),
    ("a nearly empty log fits a nearly full disk", check(WEEK, log_gib=0.1, use=0.88), FITS),
    ("a third replica fits", check(COPY, log_gib=80, use=0.8, **TWO), FITS),
    (
        "unless the engine has no room",
        check(COPY | {"hasOneMachine": True}, use=0.8, **TWO),
        add("copies: 2"),
    ),
    (
        "also while the host's file lists two replicas",
        check(COPY | THREE_DECLARED | {"hasOneMachine": True}, use=0.8, replicas=2, **TWO),
        add("copies: 2"),
    ),
    (
        "or too little memory",
        check(WEEK | COPY | {"hasOneMachine": True}, free_mib=700, log_gib=1, **TWO),
        add("copies: 2"),
    ),
    (
        "as the own host may have",
        check(COPY, host=3, free_mib=700, **TWO),
        Ends(1, "768 MiB more memory, where 700"),
    ),
    ("the memory of another host is unknown", check(COPY, free_mib=700, **TWO), FITS),
    (
        "a retention that stays is not blamed",
        check(WEEK | COPY | {"hasOneMachine": True}, hours=168, use=0.8, **TWO),
        add("copies: 2"),
    ),
    ("copies in the code are not checked", check({"hasOneMachine": True}, use=0.8, **TWO), FITS),
    ("a replica that is down is not added", check(COPY | {"hasOneMachine": True}, use=0.8, down=[3]), FITS),
    ("nor is one that runs", check(COPY | {"hasOneMachine": True}, use=0.8, in_sync=[1, 2]), FITS),
    (
        "both lines are printed at once",
        check(WEEK | COPY | {"hasOneMachine": True}, use=0.8, **TWO),
        add("retentionHours: 48, copies: 2"),
    ),
    (
        "only one if it is enough",
        check(WEEK | COPY | {"hasOneMachine": True}, **TWO),
        add("retentionHours: 48"),
    ),
    ("brokers that do not answer stop no deploy", check(WEEK | COPY, use=0.6, down=[1, 2, 3]), FITS),
    ("not even with replicas to add", check(COPY, in_sync=[1, 2], empty=[1, 2, 3]), FITS),
    ("nor do empty ones", check(WEEK, use=0.6, empty=[1, 2, 3]), FITS),
]

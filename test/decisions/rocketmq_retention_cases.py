from collections.abc import Callable
from typing import Any

from decision_table import Case
from fake_node import Ends, Outcome
from fake_rocketmq import FakeRocketMq

COVERS = {"rocketmq-settings": "*", "rocketmq_store": "setting"}
RUNNING = {
    "/run/rocketmq/broker.conf": "fileReservedTime=72\nenableControllerMode=true\n",
    "/var/lib/rocketmq/store/commitlog/0": "x" * 100,
    "/var/lib/rocketmq/store/consumequeue/orders/0/0": "x" * 40,
}
SETTINGS = {
    "mappedFileSizeCommitLog": 100,
    "mappedFileSizeConsumeQueue": 30,
    "timerPrecisionMs": 1000,
    "enableControllerMode": "true",
}


def check(was_declared: bool = True, **changes: object) -> Callable[[], Outcome]:
    """A deploy passes fileReservedTime only if the code sets no retentionHours."""
    arguments = " ".join(f"{name}={value}" for name, value in (SETTINGS | changes).items())
    files = RUNNING | ({"/etc/rocketmq/retention-hours": "72"} if was_declared else {})
    return lambda: FakeRocketMq(files).run(f"rocketmq-settings check {arguments} folder")


def reload(hours: str, **state: Any) -> Callable[[], Outcome]:
    files = {
        "/etc/rocketmq/retention-hours": hours,
        "/run/rocketmq/retention.json": '{"fileReservedTime": "9"}',
    }
    return lambda: FakeRocketMq(files, **state).run("rocketmq-settings reload")


CASES: list[Case] = [
    ("a shorter default is rejected", check(fileReservedTime=71), Ends(1, "add retentionHours: 72")),
    ("an equal one is accepted", check(fileReservedTime=72), Ends(0)),
    ("so is one below a value set by hand", check(was_declared=False, fileReservedTime=48), Ends(0)),
    ("so is an explicit retentionHours", check(), Ends(0)),
    ("the running broker gets it", reload("1\n"), Ends(0, "", "set fileReservedTime=1 on 1")),
    ("only if it has changed", reload("9\n"), Ends(0)),
    ("without it, the broker keeps its retention", reload("\n"), Ends(0)),
    ("a broker that is down is not asked", reload("1\n", down=[1]), Ends(0)),
    ("another file size is rejected", check(mappedFileSizeCommitLog=99), Ends(1, "files of 100 bytes")),
    ("so is another timer precision", check(timerPrecisionMs=100), Ends(1, "lose its delayed messages")),
    (
        "and a switch to fixed masters",
        check(enableControllerMode="false"),
        Ends(1, "replication 'controllers'"),
    ),
]

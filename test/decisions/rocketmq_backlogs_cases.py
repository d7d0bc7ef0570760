import json
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

from decision_table import Case
from fake_node import Ends, Json
from fake_rocketmq import FakeRocketMq, host_of

COVERS = {"rocketmq-backlogs": "*"}
CONSUMER_CONNECTIONS, NOT_ONLINE, PROXY_PORT = 203, 206, "8080"
COMMAND = f"rocketmq-backlogs {PROXY_PORT} 2"


@dataclass
class Lagging(FakeRocketMq):
    """The two queues of `orders` have the offsets 10 to 100 on a master, and end at 99 on a slave."""

    offsets: Mapping[str, Json] = field(default_factory=lambda: {"orders@billing": {"0": 60, "1": 60}})
    # The clients that the proxy on host 1 and the brokers know, or the code with which they answer.
    proxy: list[str] | int = NOT_ONLINE
    direct: list[str] | int = NOT_ONLINE
    is_b_down: bool = False

    def ask(
        self, address: str, code: int, fields: Json | None = None, body: bytes = b"", **_: object
    ) -> tuple[Json, bytes]:
        if self.is_b_down and address.endswith(":10921"):
            raise OSError("is down")
        if code != CONSUMER_CONNECTIONS:
            return super().ask(address, code, fields, body)
        clients = self.proxy if address == f"192.0.2.1:{PROXY_PORT}" else self.direct
        if isinstance(clients, int):
            return {"code": clients}, b""
        return {"code": 0}, json.dumps({"connectionSet": [{"clientId": each} for each in clients]}).encode()

    def answer(self, address: str, request: str, fields: Json, body: bytes) -> object:
        match request:
            case "topics":
                return {"topicConfigTable": {"orders": {}}}
            case "groups":
                names = ("billing", "a", "b", "c", "all", "CID_RMQ_SYS_TRANS")
                return {"subscriptionGroupTable": {name: {} for name in names}}
            case "offsets":
                return {"offsetTable": self.offsets}
            case "bounds":
                ends = json.dumps(
                    {"minOffset": 10, "maxOffset": 100 if host_of(address) == self.master else 99}
                )
                return ",".join(f'{{"queueId":{queue}}}:{ends}' for queue in (0, 1)).encode()
        return super().answer(address, request, fields, body)


def find(**state: Any) -> Callable[[], object]:
    return lambda: json.loads(Lagging(**state).run(COMMAND).output)


def lag(messages: int, group: str = "billing", consumers: int = 0) -> Json:
    return {"consumerGroup": group, "topic": "orders", "messages": messages, "consumers": consumers}


CASES: list[Case] = [
    ("the lags of all queues and broker groups add up", find(groups="ab"), {"largest": [lag(160)]}),
    ("the master counts", find(master=2), {"largest": [lag(80)]}),
    ("a slave stands in for it", find(master=2, down=[2]), {"largest": [lag(78)]}),
    (
        "a queue without an offset counts whole",
        find(offsets={"orders@billing": {"0": 200}}),
        {"largest": [lag(90)]},
    ),
    (
        "deleted topics, broadcasts and the servers' own groups are not listed",
        find(offsets={"gone@billing": {}, "orders@all@broadcast": {}, "orders@CID_RMQ_SYS_TRANS": {}}),
        {"largest": []},
    ),
    ("nor are deleted consumer groups", find(offsets={"orders@gone": {"0": 60}}), {"largest": []}),
    (
        "only the largest are listed",
        find(
            offsets={f"orders@{group}": {"0": n, "1": 100} for group, n in (("a", 99), ("b", 50), ("c", 90))}
        ),
        {"largest": [lag(50, "b"), lag(10, "c")]},
    ),
    (
        "each client counts once",
        find(proxy=["a", "b"], direct=["b", "c"]),
        {"largest": [lag(80, consumers=3)]},
    ),
    (
        "the consumers are unknown after a rejection",
        find(proxy=2),
        {"largest": [{"consumerGroup": "billing", "topic": "orders", "messages": 80}]},
    ),
    (
        "a broker group that is down is reported",
        find(groups="ab", is_b_down=True),
        {"largest": [lag(80)], "problem": "no broker of b reports its offsets"},
    ),
    (
        "busy brokers are no empty backlog",
        lambda: Lagging(rejected=["bounds"]).run(COMMAND),
        Ends(1, "no broker"),
    ),
]

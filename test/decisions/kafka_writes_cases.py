import json
import ssl
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, field
from typing import Any

from decision_table import Case
from fake_kafka import FakeKafka
from fake_node import Ends, Json, Outcome, create_error

COVERS = {"kafka-takes-writes": "answers connect find_disconnected reject_for_full_disks"}
MIB = 1 << 20
YES, NO = Outcome(0, "", []), Ends(1, "no partition has a leader with enough")


@dataclass
class Serving(FakeKafka):
    is_expired: bool = False
    is_stopped: bool = False
    # The free MiB of the brokers whose disk is full.
    full: Mapping[int, int] = field(default_factory=dict)

    def list_fakes(self) -> dict[str, object]:
        connect = super().connect
        return super().list_fakes() | {
            "kafka_client_listener.ClientConnection": lambda member: connect("", "", member.id),
            "kafka_client_listener.log_in": lambda user: connect("", "", {"admin": 1}[user["name"]]),
        }

    def connect(self, title: str, address: str, port: int, *_credentials: str) -> object:
        connection = super().connect(title, address, port)
        if self.is_expired:
            error = create_error("kafka_protocol:NoAnswer", "certificate has expired")
            error.__context__ = ssl.SSLCertVerificationError()
            raise error
        return connection

    def answer(self, api: str, request: Json) -> Json:
        return (
            {"Resources": [{}] * self.is_stopped} if api == "DescribeAcls" else super().answer(api, request)
        )

    def answer_as_watcher(self, server: int, question: str) -> object:
        return {"room": [self.full.get(server, 900) * MIB, 400 * MIB], "stopsProducers": server in self.full}


def check(
    followers: Collection[int] = (), leaders: Collection[int] = (), **state: Any
) -> Callable[[], Outcome]:
    """Asks broker 1, which has open connections from `followers` and to `leaders`."""
    rows = [f"0: FFFF0000010200C0:0001 FFFF00000{n}0200C0:9999 01" for n in followers]
    rows += [f"0: FFFF0000010200C0:9999 FFFF00000{n}0200C0:000{n} 01" for n in leaders]
    files = {
        "/proc/net/tcp6": "\n".join(rows),
        "/etc/kafka/declared.json": json.dumps({"users": [{"name": "app"}, {"name": "admin"}]}),
    }
    return lambda: Serving(files, settings={"administrator": "admin"}, **state).run(
        "kafka-takes-writes check"
    )


CASES: list[Case] = [
    ("a healthy cluster takes writes", check(), YES),
    ("a broker that is down does not", check(down=[1]), Ends(1, "cause: not-serving")),
    ("open connections outlast the inter-node certificate", check([2, 3], is_expired=True), YES),
    ("a follower says so too", check(leaders=[2], in_sync=[2, 1, 3], is_expired=True), YES),
    ("so does a broker that is not in sync", check(in_sync=[2, 3], is_expired=True), YES),
    ("a leader waits for a follower that cannot reconnect", check([2], is_expired=True), NO),
    ("that follower knows it", check(leaders=[3], in_sync=[2, 1, 3], is_expired=True), NO),
    ("and for one that hangs", check([2, 3], down=[3], is_expired=True), NO),
    (
        "the cause names the full disk",
        check(is_stopped=True, full={2: 300}),
        Ends(1, "disk-full kafka-2\nall"),
    ),
    (
        "the advised limit suits the fullest disk",
        check(is_stopped=True, full={1: 300, 3: 100}),
        Ends(1, "resume at 500 MiB, or with diskFreeLimitMiB: 50"),
    ),
    ("none is advised below the minimum", check(is_stopped=True, full={1: 31}), Ends(1, "at 500 MiB\n")),
    ("a stop that is about to end blames no disk", check(is_stopped=True), Ends(1, "cause: writes-resuming")),
]

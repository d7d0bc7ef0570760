import contextlib
import io
import json
import os
import re
import struct
import zlib
from collections.abc import Callable
from dataclasses import dataclass, field
from types import SimpleNamespace
from typing import Any

from decision_table import Case
from fake_node import NO_BOOTSTRAP, WAITS, Ends, Files, Json, Outcome, locate
from fake_rocketmq import FakeRocketMq, host_of

COVERS = {
    "rocketmq-controller": "*",
    "rocketmq-elected": "follow lead register_alone group_of prepare confirmed write_epochs",
    "rocketmq-fixed": "logs_of_slaves refill follow await_replica start",
    "rocketmq-server": "consent",
    "rocketmq_store": "has forget_after lost ask_consent shared_end",
}
STORE, REASON, CONSENT = "/var/lib/rocketmq/store", "/run/rocketmq/reason", "/run/rocketmq/consent"
LOG, IDENTITY, EPOCHS = (
    f"{STORE}/commitlog/{0:020}",
    f"{STORE}/brokerIdentity",
    f"{STORE}/epochFileCheckpoint",
)
MESSAGE_BYTES = 100


def encode_log(letters: str) -> bytes:
    """Builds a commit log with one message for each letter."""
    log = b""
    for letter in letters:
        body = f"message = {letter};".encode()
        head = MESSAGE_BYTES, 0xDAA320A7, zlib.crc32(body) & 0x7FFFFFFF, len(log), len(body)
        log += struct.pack(">III16xq48xI", *head) + body
    return log


@dataclass
class Starting(FakeRocketMq):
    """A server that waits to start. The hosts that neither run nor wait are silent."""

    max_seconds: int = 80
    log: str = ""
    # How many of its messages all replicas in sync had.
    confirmed: int = 0
    # The logs of the other brokers, by host.
    running: dict[int, str] = field(default_factory=dict)
    waiting: dict[int, str] = field(default_factory=dict)
    is_known: bool = True

    def __post_init__(self) -> None:
        self.down = {1, 2, 3} - {self.host, *self.running, *self.waiting}
        checkpoint = bytes(32) + (self.confirmed * MESSAGE_BYTES).to_bytes(8)
        store: Files = {
            LOG: encode_log(self.log),
            IDENTITY: f"mq#a#{self.host}",
            EPOCHS: "1\n0\n1-0\n",
            f"{STORE}/checkpoint": checkpoint,
        }
        settings = {"/run/rocketmq/broker.conf": "mappedFileSizeCommitLog=1000"}
        self.files = {**settings, **(store if self.log else {}), **self.files}

    def list_fakes(self) -> dict[str, object]:
        fakes = {"subprocess.check_call": self.call, "socket.create_connection": self.connect_as_slave}
        return super().list_fakes() | fakes

    def call(self, command: list[str]) -> None:
        if command[0] == "fallocate":
            os.truncate(command[-1], int(command[3]))
        elif not all(map(os.path.exists, command[2:])):
            raise FileNotFoundError(command)

    def connect_as_slave(self, address: tuple[str, int], _seconds: int) -> object:
        log = encode_log(self.running[host_of(address[0])])
        stream = io.BytesIO()

        def send_from(request: bytes) -> None:
            print("copies from", int.from_bytes(request))
            rest = log[int.from_bytes(request) :]
            stream.write(request + len(rest).to_bytes(4) + rest)
            stream.seek(0)

        return contextlib.nullcontext(SimpleNamespace(sendall=send_from, makefile=lambda _: stream))

    def sleep(self, seconds: float) -> None:
        with contextlib.suppress(FileNotFoundError):
            print(locate(REASON).read_text())
        super().sleep(seconds)

    def describe_group(self, group: str) -> Json:
        return super().describe_group(group) if self.is_known else {}

    def describe_peer(self, host: int, own: Json) -> Json:
        if host in self.running:
            return {"isLeader": json.dumps(host == self.master)}
        if host == self.host:
            return own
        log = encode_log(self.waiting[host])
        return own | {
            "id": host,
            "end": len(log),
            "epoch": int(bool(log)),
            "last": zlib.crc32(log[-MESSAGE_BYTES:]),
        }

    def answer(self, address: str, request: str, fields: Json, body: bytes) -> object:
        if "facts" in fields:
            return self.describe_peer(host_of(address), json.loads(fields["facts"]))
        log = encode_log(self.running.get(host_of(address), ""))
        match request:
            case "message":
                return log[fields["offset"] :][:MESSAGE_BYTES]
            case "runtime":
                return {"table": {"commitLogMinOffset": 0, "commitLogMaxOffset": len(log)}}
            case "epochs":
                return {"maxOffset": len(log), "epochList": [{"epoch": 1, "startOffset": 0}]}
            case "forget group" | "take id":
                self.effects.append(request)
            case "elect":
                self.epoch += 1
            case _:
                return super().answer(address, request, fields, body)
        return {}

    def inspect_disk(self) -> list[str]:
        stored = locate(LOG).read_text("latin-1") if locate(LOG).exists() else ""
        log = "".join(re.findall("message = (.);", stored))
        changes = {
            f"log '{log}'": log != self.log,
            "forget identity": self.log and not locate(IDENTITY).exists(),
            "forget epochs": self.log and "1-0" not in locate(EPOCHS).read_text(),
        }
        return [change for change, has_happened in changes.items() if has_happened]


class AwaitingConsent(FakeRocketMq):
    """A broker that continues when it finds the consent."""

    def sleep(self, _seconds: float) -> None:
        self.effects.append(f"consent to {locate(CONSENT).read_text()}")
        locate(REASON).unlink()

    def inspect_disk(self) -> list[str]:
        return ["keep consent"] if locate(CONSENT).exists() else []


def consent(arguments: str, awaited: str) -> Callable[[], Outcome]:
    files = {REASON: f"run /opt/brokers/bin/rocketmq-node {awaited}"}
    return lambda: AwaitingConsent(files).run(f"rocketmq-server {arguments}")


def fixed(log: str, **state: Any) -> Callable[[], Outcome]:
    return lambda: Starting(log=log, controllers=0, replicas=2, **state).run("rocketmq-fixed")


def slave(log: str, of_master: str, **state: Any) -> Callable[[], Outcome]:
    return fixed(log, host=2, running={1: of_master}, **state)


def elected(log: str, master: int = 0, **state: Any) -> Callable[[], Outcome]:
    return lambda: Starting(log=log, master=master, **state).run("rocketmq-elected")


def follower(log: str, of_master: str, **state: Any) -> Callable[[], Outcome]:
    return elected(log, master=2, in_sync=[2], running={2: of_master}, **state)


def controller(log: bytes, **state: Any) -> Callable[[], Outcome]:
    files = {"/var/lib/rocketmq/controller/n1/data/0": log}
    return lambda: Starting(files, **state).run("rocketmq-controller")


def lead_after_epoch_5() -> tuple[int, str]:
    """The controllers know only epoch 1, and the first epoch of the log begins after its first message."""
    broker = Starting({**LEAD, EPOCHS: "1\n0\n5-100\n"}, log="xy", master=0, waiting=EMPTY)
    broker.run("rocketmq-elected")
    return broker.epoch, locate(EPOCHS).read_text().split()[-1]


STARTS, KEEPS = Ends(0), Ends(WAITS, "rocketmq-node discard --lose-messages")
TWO_FILES = {
    LOG: encode_log("x") + struct.pack(">II92x", MESSAGE_BYTES, 0xCBD43194),
    f"{STORE}/commitlog/{2 * MESSAGE_BYTES:020}": encode_log("x-y")[-MESSAGE_BYTES:],
}
HAS_RUN = Ends(WAITS, "has run before")
DISCARD, LEAD, EMPTY = {CONSENT: "discard"}, {CONSENT: "lead"}, {2: "", 3: ""}
WITH_ID = {**NO_BOOTSTRAP, "/var/lib/rocketmq/cluster-id": "1"}

CASES: list[Case] = [
    ("discard alone permits nothing", consent("discard", "discard"), Ends(1, "add --lose-messages")),
    (
        "with --lose-messages it does, once",
        consent("discard --lose-messages", "discard"),
        Ends(0, "", "consent to discard"),
    ),
    ("only if the broker has asked", consent("discard --lose-messages", "lead"), Ends(1, "does not wait")),
    ("lead needs no flag", consent("lead", "lead"), Ends(0, "", "consent to lead")),
    ("a slave that is behind starts", slave("x", "xy"), STARTS),
    ("one that is ahead keeps its messages", slave("xy", "x"), KEEPS),
    ("also those in a later file", slave("x", "x", files=TWO_FILES), KEEPS),
    ("also with consent to something else", slave("xy", "xz", files=LEAD), KEEPS),
    ("it erases them with consent", slave("xy", "x", files=DISCARD), Ends(0, "", "log ''")),
    ("a slave starts while its master is down", fixed("xy", host=2), STARTS),
    ("a new fixed master starts", fixed("", waiting={2: ""}), STARTS),
    ("not beside a silent slave", fixed(""), Ends(WAITS, "replicas on mq-2")),
    ("nor in a cluster that has run before", fixed("", waiting={2: ""}, files=NO_BOOTSTRAP), HAS_RUN),
    ("unless it still has its disk", fixed("", waiting={2: ""}, files=WITH_ID), STARTS),
    (
        "an empty master copies its slave",
        fixed("", running={2: "xy"}, files=NO_BOOTSTRAP),
        Ends(0, "", "log 'xy'"),
    ),
    ("so does one that is behind", fixed("x", running={2: "xy"}), Ends(0, "copies from 100", "log 'xy'")),
    ("one that differs keeps its log", fixed("z", running={2: "xy"}), STARTS),
    ("a new group under controllers starts", elected("", waiting=EMPTY, is_known=False), STARTS),
    ("not with a silent replica", elected("", waiting={2: ""}, is_known=False), Ends(WAITS, "on mq-3")),
    ("nor if it has run before", elected("", waiting=EMPTY, is_known=False, files=NO_BOOTSTRAP), HAS_RUN),
    ("the longest log in sync starts", elected("xy", waiting={2: "x", 3: "x"}), STARTS),
    ("a shorter one waits", elected("x", running={2: "xy"}, waiting={3: "x"}), Ends(WAITS, "mq-2 to lead")),
    (
        "a stale replica does not lead",
        elected("x", in_sync=[2], waiting=EMPTY),
        Ends(WAITS, "rocketmq-node lead"),
    ),
    (
        "until it has consent",
        elected("x", in_sync=[2], waiting=EMPTY, files=LEAD),
        Ends(0, "", "forget group", "take id"),
    ),
    ("it then reuses no epoch, and offers its whole log", lead_after_epoch_5, (6, "5-0")),
    (
        "a replica that still counts as in sync waits",
        elected("x", 2, running={2: "x"}),
        Ends(WAITS, "to notice"),
    ),
    ("a follower keeps what its master has", follower("xy", "xyz"), STARTS),
    ("it erases what was never confirmed", follower("xy", "xz", confirmed=1), Ends(0, "", "log 'x'")),
    ("it keeps what was confirmed", follower("xy", "xz", confirmed=2), KEEPS),
    (
        "and erases that with consent",
        follower("xy", "xz", confirmed=2, files=DISCARD),
        Ends(0, "", "log ''", "forget epochs"),
    ),
    ("a controller with a log starts alone", controller(b"\0\1"), STARTS),
    (
        "an empty one waits for a silent one",
        controller(b"\0\0", waiting={2: ""}),
        Ends(WAITS, "of mq-2, mq-3"),
    ),
    ("three empty ones bootstrap", controller(b"", waiting=EMPTY), STARTS),
    ("an empty one joins a leader", controller(b"", running={2: ""}, master=2), STARTS),
]

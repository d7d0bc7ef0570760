import io
import json
import struct
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from importlib import import_module
from types import SimpleNamespace
from typing import Any

from decision_table import Case
from fake_kafka import WAITING, FakeKafka
from fake_node import (
    NO_BOOTSTRAP,
    WAITS,
    Ends,
    Files,
    Json,
    Outcome,
    create_error,
    ignore,
    locate,
    replace_attributes,
    write_files,
)

COVERS = {
    "kafka-format": "format_with start_controller start_broker start accept_loss assert_led recover_quorum",
    "kafka-recovery": "plan plan_controller",
    "kafka-watcher": "answer_to",
    "kafka_bootstrap": "__init__ options",
    "kafka_last_start": "*",
    "kafka_quorum": "advice take_over",
    "kafka_refill": "*",
}
HOME, SEGMENT = "/var/lib/kafka", f"{0:020}.log"
DATA, ACCEPTED, PROPERTIES = f"{HOME}/data", "/run/kafka/accepted-losses", "/etc/kafka/server.properties"
METADATA, RETENTION = f"{DATA}/__cluster_metadata-0/{SEGMENT}", f"{HOME}/retention.json"


def encode_log(end: int) -> bytes:
    return struct.pack(">qiibIhiqq", 0, 31, 1, 2, 0, 0, end - 1, 0, 0)


class Peer(io.StringIO):
    def makefile(self) -> io.StringIO:
        return self


@dataclass
class Starting(FakeKafka):
    max_seconds: int = 40
    in_sync: list[int] = field(default_factory=list)
    # Where the logs of other servers end: that of the partition, and that of the metadata.
    ends: Mapping[int, int] = field(default_factory=dict)
    metadata: Mapping[int, int] = field(default_factory=dict)
    # The initial controllers that the other empty ones know. By default they take over this one's list.
    founders: str | None = None
    format_code: int = 0

    def __post_init__(self) -> None:
        self.files = {f"{HOME}/": "", "/run/kafka/": "", PROPERTIES: "", **self.files}
        self.down = {self.me, *self.down, *self.silent}

    def list_fakes(self) -> dict[str, object]:
        return super().list_fakes() | {
            "kafka_quorum.only_voter_batch": lambda *_: b"voter",
            "os.statvfs": lambda _: SimpleNamespace(f_bavail=9, f_blocks=9, f_frsize=1 << 30),
            "socket.create_connection": self.connect_to_controller,
            "subprocess.run": self.run_program,
        }

    def connect_to_controller(self, target: tuple[str, int], _seconds: int) -> Peer:
        server, is_bootstrap_port = int(target[0].rpartition(".")[2]), target[1] == 0
        is_empty = server in self.down and server not in self.metadata
        if server in self.silent or is_empty != is_bootstrap_port:
            raise ConnectionRefusedError
        founders = self.founders
        if founders is None and is_bootstrap_port:
            founders = json.loads(locate(f"{HOME}/founding.json").read_text())["founders"]
        return Peer(json.dumps({"directory": f"disk-{server}", "founders": founders}))

    def run_program(self, command: list[str], **_: object) -> object:
        if "format" in command:
            cluster = command[command.index("--cluster-id") + 1]
            self.effects.append(
                "bootstrap" if "--initial-controllers" in command else f"format for {cluster}"
            )
            write_files({f"{HOME}/formatting/meta.properties": "directory.id=new"})
            self.down = ()
        return SimpleNamespace(returncode=self.format_code)

    def sleep(self, seconds: float) -> None:
        """Starts the waiting broker once accept-loss has stored its consent."""
        if ACCEPTED not in self.files and locate(ACCEPTED).exists() and self.me in self.down:
            self.effects += [f"accept {each}" for each in json.loads(locate(ACCEPTED).read_text()).values()]
            locate(*WAITING).unlink()
            self.down = set(self.down) - {self.me}
        super().sleep(seconds)

    def answer_as_watcher(self, server: int, question: str) -> object:
        end, metadata = self.ends.get(server), self.metadata.get(server)
        log = encode_log(metadata or 0)
        return {
            "ends": {"orders-0": end and [1, end]},
            "partitions": {"partitions": ["orders-0"] if end else []},
            "metadata": {"end": metadata and [1, metadata], "cluster": "old", "recovers": False},
            "metadata-files": json.dumps({SEGMENT: len(log)}).encode() + b"\n" + log,
        }[question]

    def answer(self, api: str, request: Json) -> Json:
        if api != "IncrementalAlterConfigs":
            return super().answer(api, request)
        if self.me not in self.registered:
            raise create_error("kafka_protocol:Rejection", "not registered", 102)
        return {}

    def inspect_disk(self) -> list[str]:
        return ["set aside"] if locate(f"{HOME}/damaged").exists() else []


class Watcher(FakeKafka):
    """Loads the program without starting its server."""

    def execute(self, program: str, arguments: list[str]) -> None:
        with replace_attributes({"node_command.main": ignore}):
            self.answer_to = import_module(program).answer_to


def run(command: str, files: Files, **state: Any) -> Callable[[], Outcome]:
    return lambda: Starting(files, **state).run(f"kafka-{command}")


def broker(files: Files, **state: Any) -> Callable[[], Outcome]:
    return run("format start", files, **state)


def controller(files: Files, command: str = "format start", **state: Any) -> Callable[[], Outcome]:
    """No controller is active, unless `state` says otherwise."""
    return run(command, files, **{"me": 11, "down": [12, 13], **state})


def accept(files: Files, **state: Any) -> Callable[[], Outcome]:
    return run("recovery accept-loss", files, **state)


def recover(files: Files, **state: Any) -> Callable[[], Outcome]:
    return controller(files, "recovery recover-quorum", max_seconds=200, **state)


def read_after(command: Callable[[], Outcome], path: str) -> Callable[[], object]:
    return lambda: (command(), locate(path).read_bytes())


def ask_watcher(files: Files, question: str) -> Callable[[], object]:
    """Returns what this server tells the others about its disk."""

    def ask() -> object:
        watcher = Watcher(files)
        watcher.run("kafka-watcher")
        return watcher.answer_to({"question": question, "partitions": ["orders-0"]})

    return ask


def consent(extent: str) -> Files:
    return {ACCEPTED: json.dumps({"orders-0": extent})}


ALL, NEWEST = "all messages", "perhaps the newest messages"
FORMATTED: Files = {f"{DATA}/meta.properties": "cluster.id=old"}
WITH_METADATA: Files = {**FORMATTED, METADATA: encode_log(5)}
VANISHED: Files = {**FORMATTED, f"{DATA}/recovery-point-offset-checkpoint": "0\n1\norders 0 5\n"}
INTACT: Files = {**VANISHED, f"{DATA}/orders-0/{SEGMENT}": encode_log(5)}
KEPT_FOREVER: Files = {**INTACT, RETENTION: '{"log.retention.ms": "-1"}'}
JOIN = "format for old"
STARTS, JOINS, NO_PLAN = Ends(0), Ends(0, "", JOIN), Outcome(0, "", [])

CASES: list[Case] = [
    ("a controller with metadata starts", controller(WITH_METADATA), STARTS),
    ("empty controllers bootstrap", controller({}), Ends(0, "", "bootstrap")),
    (
        "once all know each other",
        controller({}, founders=""),
        Ends(WAITS, "kafka-2, kafka-3 must still learn"),
    ),
    ("not beside a silent one", controller({}, silent=[13]), Ends(WAITS, "kafka-3 may have metadata")),
    (
        "nor beside one with metadata",
        controller({}, metadata={13: 5}),
        Ends(WAITS, "kafka-format recover-quorum"),
    ),
    (
        "nor if the others have agreed on its lost disk",
        controller({}, founders="11:lost"),
        Ends(WAITS, "another one may have"),
    ),
    (
        "nor if a broker has metadata",
        controller({}, metadata={2: 5}),
        Ends(WAITS, "has the metadata of a cluster"),
    ),
    (
        "nor if the broker on its host is silent",
        controller({}, silent=[1]),
        Ends(WAITS, "broker on this host"),
    ),
    ("nor if the cluster has run before", controller(NO_BOOTSTRAP), Ends(WAITS, "has run before")),
    ("nor with a disk that was in a cluster", controller(FORMATTED), Ends(WAITS, "no controller is active")),
    ("an empty controller joins an active one", controller(NO_BOOTSTRAP, down=[]), JOINS),
    (
        "not one that has just lost its majority",
        controller(NO_BOOTSTRAP, down=[13], metadata={12: 5}),
        Ends(WAITS, "2 of 3 controllers have lost their metadata"),
    ),
    ("the only voter is a majority", controller(NO_BOOTSTRAP, down=[13], voters=[12]), JOINS),
    ("it keeps what was left on its disk", controller(FORMATTED, down=[]), Ends(0, "", JOIN, "set aside")),
    ("a failed format replaces nothing", controller(FORMATTED, down=[], format_code=1), Ends(1, "", JOIN)),
    ("unknown files are never formatted", broker({f"{DATA}/file": ""}), Ends(1, "no meta.properties")),
    (
        "recover-quorum takes the newest metadata",
        read_after(recover({}, metadata={13: 5, 2: 7}), METADATA),
        (Ends(0, "from broker 2 on kafka-2: offset 7\n", JOIN), encode_log(7) + b"voter"),
    ),
    (
        "not while a server is silent",
        recover({}, metadata={13: 5}, silent=[2]),
        Ends(69, "may have the newest"),
    ),
    ("nor beside an active controller", recover({}, metadata={13: 5}, down=[12]), Ends(0, "nothing needs")),
    ("nor over its own metadata", recover(WITH_METADATA, metadata={13: 5}), Ends(1, "only a controller")),
    (
        "status proposes it",
        read_after(controller({}, metadata={13: 5}), "/run/kafka/cause"),
        (Ends(WAITS), b"needs-recovery"),
    ),
    ("recover proposes it", controller({}, "recovery plan", metadata={13: 5}), Ends(0, "recover-quorum\n")),
    ("a broker with its data starts alone", broker(INTACT, silent=[2, 3, 11, 12, 13]), STARTS),
    ("a new broker starts", broker({}, down=[2, 3], registered=[]), JOINS),
    ("an empty one starts if another leads", broker({}, in_sync=[2, 3]), JOINS),
    ("not while it counts as in sync", broker({}, in_sync=[2, 1]), Ends(WAITS, "still consider it in sync")),
    (
        "the newest replica is elected first",
        broker({}, ends={2: 5, 3: 7}),
        Ends(0, "replica of orders-0", "elect 3 uncleanly", JOIN),
    ),
    (
        "no other, while that one is down",
        broker({}, ends={2: 5, 3: 7}, down=[3]),
        Ends(WAITS, "not ready yet"),
    ),
    ("or silent", broker({}, ends={2: 5}, silent=[3]), Ends(WAITS, "may have the newest replica")),
    (
        "an election that may lose messages is not held",
        broker({}, ends={2: 5}),
        Ends(WAITS, f"lose {NEWEST}"),
    ),
    (
        "until that loss is accepted",
        broker(consent(NEWEST), ends={2: 5}),
        Ends(0, "", "elect 2 uncleanly", JOIN),
    ),
    ("which does not cover a greater one", broker(consent(NEWEST)), Ends(WAITS, f"lose {ALL}")),
    ("a lost partition keeps a broker down", broker(VANISHED), Ends(WAITS, "has lost orders-0")),
    ("with consent it starts, and formats nothing", broker({**VANISHED, **consent(ALL)}), STARTS),
    ("brokers that are all empty wait", broker({}, down=[2, 3]), Ends(WAITS, f"{ALL} of every topic")),
    (
        "accept-loss elects an empty replica if none has data",
        accept(WAITING),
        Ends(0, f"loses {ALL} of orders-0\nall its", f"accept {ALL}", "elect 1 uncleanly"),
    ),
    ("never if one has", accept(WAITING, ends={2: 5}), Ends(WAITS, f"loses {NEWEST}", f"accept {NEWEST}")),
    ("it rejects a broker with its data", accept({**WAITING, **INTACT}), Ends(1, "only a broker that waits")),
    ("and one that does not wait", accept({}), Ends(1, "only a broker that waits")),
    (
        "recover names the loss",
        run("recovery plan", WAITING),
        Ends(0, f"its lost data.\nLoses {ALL} of orders-0"),
    ),
    ("also of one partition", run("recovery plan", {**WAITING, **VANISHED}), Ends(0, "accept-loss")),
    ("it proposes none if others have the data", run("recovery plan", WAITING, in_sync=[2]), NO_PLAN),
    ("a removed retention keeps a broker down", broker(KEPT_FOREVER), Ends(WAITS, "would delete data")),
    (
        "an explicit shorter one does not, and is recorded",
        read_after(broker({**KEPT_FOREVER, PROPERTIES: "log.retention.ms=1\n"}), RETENTION),
        (STARTS, b'{"log.retention.ms": "1"}'),
    ),
    (
        "a server reports its partitions",
        ask_watcher({**INTACT, **WITH_METADATA}, "partitions"),
        {"partitions": ["orders-0"]},
    ),
    ("and their ends", ask_watcher(INTACT, "ends"), {"orders-0": (1, 5, 0)}),
    (
        "and its metadata",
        ask_watcher(WITH_METADATA, "metadata"),
        {"end": (1, 5, 0), "cluster": "old", "recovers": False},
    ),
]

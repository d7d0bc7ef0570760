import io
import json
from collections.abc import Callable, Collection
from contextlib import nullcontext
from dataclasses import dataclass, field
from types import SimpleNamespace
from typing import Any

from decision_table import Case
from fake_node import Ends, FakeNode, Files, Json, Outcome, locate

COVERS = {
    "backup_take": "take read_back",
    "backup_catalog": "delete prune",
    "backup_repository": "forget read snapshots",
    "backup_repair": "is_damaged is_ours drop_unreadable",
}
LOCKED = 11
OWN, OTHER = "a" * 32, "b" * 32


@dataclass
class Sidecar(FakeNode):
    """Its repository has the backups b1 to b3 with the records r1 to r3, and a snapshot of someone else."""

    keep: int = 2
    cluster: str = OWN
    # The number of queues in the old backups. A new one has 10.
    queues: int = 10
    unreadable: Collection[str] = ()
    is_damaged: bool = False
    is_locked: bool = False
    snapshots: list[Json] = field(default_factory=list)

    def __post_init__(self) -> None:
        self.add("foreign", "")
        origin = f"deployment=d,cluster={self.cluster}"
        for number in 1, 2, 3:
            self.add(f"b{number}", f"{origin},format=1")
            self.add(f"r{number}", f"{origin},record=b{number},counts=queues={self.queues}")

    def add(self, name: str, tags: str) -> None:
        time = f"2020-01-01T00:{len(self.snapshots):02}:00Z"
        summary = {"total_bytes_processed": 300 << 20}
        self.snapshots.append({"short_id": name, "time": time, "tags": tags.split(","), "summary": summary})

    def configure(self) -> tuple[Files, dict[str, str]]:
        settings: Json = {
            "group": "mq",
            "product": "rabbitmq",
            "file": "data",
            "format": 1,
            "rank": 0,
            "hosts": 1,
        }
        settings |= {"repositories": "backups", "options": [], "variables": {}, "byRole": False}
        settings |= {"everySeconds": 60, "keep": self.keep}
        return {
            "/etc/backup/settings.json": json.dumps(settings),
            "/etc/brokers/secrets/backup-link": "secret",
            "/run/brokers/": "",
        }, {}

    def list_fakes(self) -> dict[str, object]:
        return {
            "backup_link.cluster_id_line": lambda: f"{OWN} bootstrapped",
            "backup_link.lines_of": {"count": ["10 queues"], "passwords": []}.get,
            "backup_repository:Repository.start": self.run_restic,
        }

    def inspect_disk(self) -> list[str]:
        state = locate("/run/brokers/backup-state")
        return ["report damage"] if state.exists() and json.loads(state.read_text())["damaged"] else []

    def run_restic(self, *words: str, **_: object) -> object:
        answer: object = {}
        code = 0
        match words[0]:
            case "dump":
                code = int(words[2] in self.unreadable)
            case "snapshots":
                answer = self.snapshots
            case "backup":
                name = "r4" if "--stdin" in words else "b4"
                self.add(name, words[words.index("--tag") + 1])
                answer = {"snapshot_id": name}
            case "check":
                print(*words)
                code = int(self.is_damaged)
                answer = {"num_errors": code}
            case "repair":
                cut = [
                    each for each in self.snapshots if each["short_id"] in set(self.unreadable) & set(words)
                ]
                self.snapshots += [
                    each | {"short_id": "copy", "tags": [*each["tags"], "repaired"]} for each in cut
                ]
            case "forget" if not self.is_locked:
                self.effects.append(" ".join(word for word in words if not word.startswith("-")))
            case "forget":
                code = LOCKED
        process = SimpleNamespace(returncode=code, stdout=io.BytesIO(b"data"), stderr=io.BytesIO())
        process.communicate = lambda *_: (json.dumps(answer).encode(), b"")
        return nullcontext(process)


def run(action: str, **state: Any) -> Callable[[], Outcome]:
    return lambda: Sidecar(**state).run(f"backup-node {action}")


def take(**state: Any) -> Callable[[], Outcome]:
    return run("take manual", **state)


KEEPS_ALL = Ends(0, "b4")

CASES: list[Case] = [
    ("keep: 2 deletes the older backups and their records", take(), Ends(0, "b4", "forget b1 b2 r1 r2")),
    ("keep: 4 deletes none of four", take(keep=4), KEEPS_ALL),
    ("the backups of another cluster stay", take(cluster=OTHER), KEEPS_ALL),
    ("keep: 1 leaves only the new one", take(keep=1), Ends(0, "b4", "forget b1 b2 b3 r1 r2 r3")),
    ("and the last one before a collapse", take(keep=1, queues=21), Ends(0, "b4", "forget b1 b2 r1 r2")),
    ("the backup before a restore deletes nothing", run("take restore"), KEEPS_ALL),
    ("nor does that of a repair", run("take repair"), KEEPS_ALL),
    (
        "nothing is deleted from a damaged repository",
        take(is_damaged=True),
        Ends(1, "is damaged", "report damage"),
    ),
    ("that check reads as much as a backup has", take(keep=4), Ends(0, "--read-data-subset=300M")),
    ("a lock postpones the deletion", take(is_locked=True), KEEPS_ALL),
    (
        "an unreadable backup deletes only itself",
        take(unreadable=["b4"]),
        Ends(1, "back: backup b4", "forget b4 r4"),
    ),
    ("delete takes only the named backup", run("delete b2"), Ends(0, "", "forget b2 r2")),
    ("and nothing without a name", run("delete"), Ends(0)),
    ("a repair keeps what is readable", run("drop-unreadable"), Ends(0)),
    (
        "it deletes an unreadable backup with its record",
        run("drop-unreadable", unreadable=["b2"]),
        Ends(0, "", "forget b2 r2 copy"),
    ),
    (
        "it keeps the backup of an unreadable record",
        run("drop-unreadable", unreadable=["r2"]),
        Ends(0, "", "forget r2 copy"),
    ),
    ("it leaves the snapshots of others alone", run("drop-unreadable", unreadable=["foreign"]), Ends(0)),
]

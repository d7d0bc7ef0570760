import json
from collections.abc import Callable
from contextlib import nullcontext
from dataclasses import dataclass
from pathlib import Path
from types import SimpleNamespace
from typing import Any

from backup_deletion_cases import Sidecar
from decision_table import Case
from fake_node import WAITS, Ends, Files, Outcome, locate

COVERS = {"backup_schedule": "provide_repository", "backup_repository": "create exists"}
NO_REPOSITORY = 10


@dataclass
class NewTarget(Sidecar):
    """Its target has no backup, so one is due."""

    rank: int = 1
    is_folder: bool = False
    # Whether another host creates the repository during this host's `restic init`.
    has_rival: bool = False
    max_seconds: int = 30

    def configure(self) -> tuple[Files, dict[str, str]]:
        files, variables = super().configure()
        settings = json.loads(files["/etc/backup/settings.json"])
        settings |= {"rank": self.rank, "hosts": 3, "repositories": str(locate("/target"))}
        settings |= {"folder": "/target" if self.is_folder else ""}
        return {**files, "/etc/backup/settings.json": json.dumps(settings), "/target/": ""}, variables

    def list_fakes(self) -> dict[str, object]:
        return super().list_fakes() | {
            "backup_repository:Repository.start": lambda repository, *words, **_: self.answer(
                Path(repository.place), words[0]
            ),
            "backup_schedule.take": lambda _: self.effects.append("take"),
            "time.time": lambda: 1000 + self.now,
        }

    def answer(self, place: Path, command: str) -> object:
        if command == "init":
            self.effects.append("init in place" if place.name == "mq" else "init aside")
            create(place, "own")
            if self.has_rival:
                create(locate("/target/mq"), "rival's")
        code = 0 if (place / "config").exists() else NO_REPOSITORY
        output = b"[]" if command == "snapshots" else b""
        return nullcontext(SimpleNamespace(returncode=code, communicate=lambda *_: (output, b"")))

    def inspect_disk(self) -> list[str]:
        has_failed = json.loads(locate("/run/brokers/backup-state").read_text())["failed"] > 0
        kept = [f"{each.name}: {(each / 'config').read_text()}" for each in locate("/target").iterdir()]
        return kept + ["alert"] * has_failed


def create(place: Path, content: str) -> None:
    place.mkdir()
    (place / "config").write_text(content)


def serve(**state: Any) -> Callable[[], Outcome]:
    return lambda: NewTarget(**state).run("backup-node serve")


EXISTING = {"/target/mq/config": "old"}

CASES: list[Case] = [
    (
        "the first host creates a repository in a bucket",
        serve(rank=0),
        Ends(WAITS, "", "init in place", "take", "mq: own"),
    ),
    ("another host waits for it", serve(), Ends(WAITS, "the first host has not created")),
    (
        "and raises the alert once the backup is overdue",
        serve(max_seconds=120),
        Ends(WAITS, "backup now", "alert"),
    ),
    ("it uses an existing repository", serve(files=EXISTING), Ends(WAITS, "", "take", "mq: old")),
    (
        "any host creates one in a folder",
        serve(is_folder=True),
        Ends(WAITS, "", "init aside", "take", "mq: own"),
    ),
    (
        "and gives way to one that appears meanwhile",
        serve(is_folder=True, has_rival=True),
        Ends(WAITS, "", "init aside", "take", "mq: rival's"),
    ),
    (
        "a folder's repository is left alone",
        serve(is_folder=True, files=EXISTING),
        Ends(WAITS, "", "take", "mq: old"),
    ),
]

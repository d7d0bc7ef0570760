"""Runs restic on the repository of one cluster."""

import contextlib
import json
import os
import subprocess
from collections.abc import Callable
from dataclasses import dataclass
from datetime import datetime
from typing import IO

from backup_access import access
from backup_settings import SECRETS, deployment, settings
from node_command import Trouble

# Exit codes of restic.
NO_REPOSITORY, LOCKED, WRONG_KEY = 10, 11, 12
# restic would try a target that is away for 15 minutes.
ASK_SECONDS = 45
BACKUP = "backup", "--quiet", "--json", "--retry-lock=2m"
RECORD = "record.json"


@dataclass(frozen=True)
class Snapshot:
    id: str
    time: float
    bytes: int
    # Has `format`, `product`, `deployment` and `reason`.
    tags: dict[str, str]

    def is_own(self) -> bool:
        return self.tags.get("deployment") == deployment()


class Repository:
    def __init__(self, group: str = "") -> None:
        self.access = access()
        self.place = f"{self.access.repositories}/{group or settings().group}"

    def snapshots(self, tag: str = "format") -> list[Snapshot]:
        """Lists the backups, the oldest first. A repository that does not exist has none."""
        answer = self.run("snapshots", "--json", "--no-lock", seconds=ASK_SECONDS, allowed=NO_REPOSITORY)
        found = [
            Snapshot(
                each["short_id"],
                datetime.fromisoformat(each["time"]).timestamp(),
                each.get("summary", {}).get("total_bytes_processed", 0),
                dict(tag.partition("=")[::2] for tag in each.get("tags") or []),
            )
            for each in json.loads(answer.stdout if answer.returncode == 0 else "[]")
        ]
        # Others may keep their own snapshots in the repository.
        return sorted((each for each in found if tag in each.tags), key=lambda each: each.time)

    def is_busy(self) -> bool:
        """Tells whether another host is at work. The lock of a dead one ends after 30 minutes."""
        listing = ("list", "locks", "--no-lock")
        if not self.run(*listing, seconds=ASK_SECONDS, allowed=NO_REPOSITORY).stdout.strip():
            return False
        self.run("unlock", seconds=ASK_SECONDS)
        return bool(self.run(*listing, seconds=ASK_SECONDS).stdout.strip())

    def save(self, reason: str, *command: str) -> str:
        """Stores the output of a command, unless the command fails. Returns the id of the backup."""
        if self.run("cat", "config", "--no-lock", seconds=ASK_SECONDS, allowed=NO_REPOSITORY).returncode != 0:
            self.run("init", seconds=ASK_SECONDS)
        own = settings()
        tags = f"format={own.format},product={own.product},deployment={deployment()},reason={reason}"
        naming = ("--host", own.group, "--tag", tags, "--stdin-filename", own.file)
        told = self.run(*BACKUP, *naming, "--stdin-from-command", "--", *command).stdout
        return str(json.loads(told.splitlines()[-1])["snapshot_id"][:8])

    def save_record(self, snapshot: str, record: bytes) -> None:
        tags = f"deployment={deployment()},record={snapshot}"
        self.run(
            *BACKUP,
            "--host",
            settings().group,
            "--tag",
            tags,
            "--stdin-filename",
            RECORD,
            "--stdin",
            given=record,
        )

    def record(self, snapshot: str) -> str:
        """Returns the record of a backup. One that was interrupted at its end has none."""
        found = [each.id for each in self.snapshots("record") if each.tags["record"] == snapshot]
        return self.run("dump", "--no-lock", found[0], f"/{RECORD}").stdout if found else "{}"

    def prune(self) -> None:
        """Deletes old backups of this deployment only. Leaves that for later while others are at work."""
        choice = (
            "--tag",
            f"deployment={deployment()}",
            "--group-by",
            "paths",
            "--keep-last",
            str(settings().keep),
        )
        self.run("forget", "--quiet", "--prune", *choice, allowed=LOCKED)

    def read(self, snapshot: str, consume: Callable[[IO[bytes]], None]) -> None:
        """Hands the file of a backup to `consume`. restic checks each part against its digest."""
        with self.start("dump", "--no-lock", snapshot, f"/{settings().file}") as process:
            if process.stdout is None or process.stderr is None:
                raise AssertionError
            try:
                consume(process.stdout)
            except Trouble:
                process.kill()
                raise
            errors = process.stderr.read().decode(errors="replace")
        if process.returncode != 0:
            raise Trouble(f"backup {snapshot} cannot be read: {self.reason(process.returncode, errors)}")

    def run(
        self, *words: str, seconds: float | None = None, allowed: int = 0, given: bytes = b""
    ) -> subprocess.CompletedProcess[str]:
        with self.start(*words) as process:
            try:
                output, errors = process.communicate(given, seconds)
            except subprocess.TimeoutExpired as late:
                process.kill()
                told = (
                    self.last_words((late.stderr or b"").decode(errors="replace"))
                    or f"no answer in {seconds} s"
                )
                raise Trouble(f"{self.place} cannot be reached: {told}") from None
        if process.returncode not in (0, allowed):
            raise Trouble(self.reason(process.returncode, errors.decode(errors="replace")))
        return subprocess.CompletedProcess(words, process.returncode, output.decode())

    def start(self, *words: str) -> subprocess.Popen[bytes]:
        options = [f"--option={option}" for option in self.access.options]
        return subprocess.Popen(
            ["restic", "--repo", self.place, "--no-cache", *options, *words],
            env=os.environ | self.access.variables | {"RESTIC_PASSWORD_FILE": str(SECRETS / "backup-key")},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
        )

    def reason(self, code: int, errors: str) -> str:
        if code == WRONG_KEY:
            return f"the key does not open {self.place}: deploy the key that made it, or choose another place"
        return f"{self.place}: {self.last_words(errors) or f'restic has ended with {code}'}"

    def last_words(self, errors: str) -> str:
        """Returns restic's last complaint, without the credentials that a service may repeat in it."""
        # A stack trace is indented, or has no blank.
        lines = [line for line in errors.splitlines() if " " in line and not line[0].isspace()]
        words = lines[-1] if lines else ""
        with contextlib.suppress(ValueError, KeyError, TypeError):
            words = json.loads(words)["message"].splitlines()[0]
        for value in self.access.variables.values():
            words = words.replace(value, "***")
        return words.removeprefix("Fatal: ")[:400]

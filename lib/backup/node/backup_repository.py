"""Runs restic on the repository of one cluster."""

import contextlib
import json
import os
import subprocess
from collections.abc import Callable, Mapping, Sequence
from datetime import datetime
from tempfile import TemporaryDirectory
from typing import IO

from backup_access import access
from backup_advice import WRONG_KEY_ERROR, certificate_fix
from backup_history import Snapshot
from backup_settings import SECRETS, settings
from node_command import CommandError

# Exit codes of restic.
NO_REPOSITORY, LOCKED, WRONG_KEY = 10, 11, 12
# restic would try an unreachable target for 15 minutes.
ASK_SECONDS = 45
WAITING = "--retry-lock=2m"
RECORD = "record.json"
# restic's tag for a snapshot from which `repair snapshots` has cut unreadable parts.
REPAIRED = "repaired"


class Repository:
    def __init__(self, group: str = "") -> None:
        self.access = access()
        self.place = f"{self.access.repositories}/{group or settings().group}"
        self.shown = self.as_on_machine(self.place)

    def all_snapshots(self) -> list[Snapshot]:
        """A repository that does not exist has none."""
        answer = self.run("snapshots", "--json", "--no-lock", seconds=ASK_SECONDS, allowed=NO_REPOSITORY)
        return [
            Snapshot(
                each["short_id"],
                datetime.fromisoformat(each["time"]).timestamp(),
                each.get("summary", {}).get("total_bytes_processed", 0),
                dict(tag.partition("=")[::2] for tag in each.get("tags") or []),
            )
            for each in json.loads(answer.stdout if answer.returncode == 0 else "[]")
        ]

    def snapshots(self) -> list[Snapshot]:
        return [each for each in self.all_snapshots() if REPAIRED not in each.tags]

    def unlock(self) -> bool:
        """Removes locks of this host's dead processes, and any over 30 minutes old. True if none stays."""
        listing = ("list", "locks", "--no-lock")
        if not self.run(*listing, seconds=ASK_SECONDS, allowed=NO_REPOSITORY).stdout.strip():
            return True
        self.run("unlock", seconds=ASK_SECONDS)
        return not self.run(*listing, seconds=ASK_SECONDS).stdout.strip()

    def exists(self) -> bool:
        return (
            self.run("cat", "config", "--no-lock", seconds=ASK_SECONDS, allowed=NO_REPOSITORY).returncode == 0
        )

    def create(self) -> None:
        """Only one host may call this at a time. Two `restic init` at once leave keys that do not fit."""
        if not self.exists():
            self.run("init", seconds=ASK_SECONDS)

    def create_by_renaming(self) -> None:
        """Renames a complete repository into place, which does nothing if that folder has files."""
        with (
            contextlib.suppress(OSError),
            TemporaryDirectory(prefix=".", dir=self.access.repositories) as draft,
        ):
            Repository(f"{os.path.basename(draft)}/new").create()
            os.rename(f"{draft}/new", self.place)

    def save(self, file: str, tags: Mapping[str, str], source: Sequence[str] | bytes) -> str:
        """Stores bytes, or the output of a command unless it fails. Returns the id of the snapshot."""
        joined = ",".join(f"{name}={value}" for name, value in tags.items() if value)
        # --force keeps restic from reading the previous snapshot, which may be damaged.
        options = ("--force", "--quiet", "--json", WAITING)
        words = ("backup", *options, "--host", settings().group, "--tag", joined)
        if isinstance(source, bytes):
            answer = self.run(*words, "--stdin-filename", file, "--stdin", given=source)
        else:
            answer = self.run(*words, "--stdin-filename", file, "--stdin-from-command", "--", *source)
        return str(json.loads(answer.stdout.splitlines()[-1])["snapshot_id"][:8])

    def forget(self, snapshots: Sequence[str], may_postpone: bool = False) -> None:
        if snapshots and may_postpone:
            self.run("forget", "--quiet", "--prune", *snapshots, allowed=LOCKED)
        elif snapshots:
            self.run("forget", "--quiet", "--prune", WAITING, *snapshots)

    def text(self, snapshot: str, file: str) -> str:
        return self.run("dump", "--no-lock", snapshot, f"/{file}").stdout

    def read(self, snapshot: str, consume: Callable[[IO[bytes]], None]) -> None:
        """Hands the file of a backup to `consume`. restic checks each part against its digest."""
        with self.start("dump", "--no-lock", snapshot, f"/{settings().file}") as process:
            if process.stdout is None or process.stderr is None:
                raise AssertionError
            try:
                consume(process.stdout)
            except CommandError:
                process.kill()
                raise
            errors = process.stderr.read().decode(errors="replace")
        if process.returncode != 0:
            reason = self.reason(process.returncode, errors)
            raise CommandError(
                f"backup {snapshot} cannot be read: {reason}. If it is damaged, run backup repair"
            )

    def run(
        self,
        *words: str,
        seconds: float | None = None,
        allowed: int = 0,
        given: bytes = b"",
        folder: str | None = None,
    ) -> subprocess.CompletedProcess[str]:
        with self.start(*words, folder=folder) as process:
            try:
                output, errors = process.communicate(given, seconds)
            except subprocess.TimeoutExpired as late:
                process.kill()
                told = (
                    self.last_error((late.stderr or b"").decode(errors="replace"))
                    or f"no answer in {seconds} s"
                )
                raise CommandError(f"{self.shown} cannot be reached: {told}") from None
        complaints = errors.decode(errors="replace")
        if process.returncode not in (0, allowed):
            raise CommandError(self.reason(process.returncode, complaints))
        return subprocess.CompletedProcess(words, process.returncode, output.decode(), complaints)

    def start(self, *words: str, folder: str | None = None) -> subprocess.Popen[bytes]:
        options = [f"--option={option}" for option in self.access.options]
        if settings().authority:
            options.append(f"--cacert={settings().authority}")
        return subprocess.Popen(
            ["restic", "--repo", self.place, "--no-cache", *options, *words],
            env=os.environ | self.access.variables | {"RESTIC_PASSWORD_FILE": str(SECRETS / "backup-key")},
            cwd=folder,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
        )

    def reason(self, code: int, errors: str) -> str:
        if code == WRONG_KEY:
            return f"{WRONG_KEY_ERROR} {self.shown}: deploy the key that created it, or use a new target"
        if code == LOCKED:
            return f"{self.shown} is locked: try again later. A dead host's lock expires after 30 minutes"
        return f"{self.shown}: {self.last_error(errors) or f'restic exited with {code}'}"

    def as_on_machine(self, text: str) -> str:
        """Names a folder as the user has, and not by its mount in this container."""
        return text.replace(self.access.repositories, settings().folder) if settings().folder else text

    def last_error(self, errors: str) -> str:
        """Returns restic's last error, without the credentials that a service may repeat in it."""
        # A stack trace is indented, or has no space.
        lines = [line for line in errors.splitlines() if " " in line and not line[0].isspace()]
        words = lines[-1] if lines else ""
        with contextlib.suppress(ValueError, KeyError, TypeError):
            words = json.loads(words)["message"].splitlines()[0]
        for value in self.access.variables.values():
            words = words.replace(value, "***")
        error = self.as_on_machine(words.removeprefix("Fatal: "))[:400]
        return f"{error}. {fix}" if (fix := certificate_fix(words)) else error

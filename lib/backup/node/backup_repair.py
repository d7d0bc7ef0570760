"""Finds damage in a repository, and removes it."""

import json
import tempfile
import time
from dataclasses import dataclass, replace

from backup_history import Snapshot
from backup_repository import REPAIRED, WAITING, Repository
from backup_state import note, state
from node_command import CommandError

# The least that a routine check reads. It reads a smaller repository completely.
SAMPLE_MIB = 256


@dataclass(frozen=True)
class Findings:
    errors: int
    packs: list[str]


def check(repository: Repository, *options: str) -> Findings:
    answer = repository.run("check", "--json", *options, allowed=1)
    summary = json.loads(answer.stdout.splitlines()[-1]) if answer.stdout.strip() else {}
    if answer.returncode != 0 and not summary.get("num_errors"):
        raise CommandError(repository.reason(answer.returncode, answer.stderr))
    return Findings(summary.get("num_errors", 0), summary.get("broken_packs") or [])


def is_damaged(repository: Repository) -> bool:
    """Reads all data, and records the result."""
    has_errors = check(repository, "--read-data", WAITING).errors > 0
    note(replace(state(), damaged=time.time() if has_errors else 0))
    return has_errors


def is_sample_damaged(repository: Repository, least_bytes: int) -> bool:
    """Reads a random part without a lock. Confirms errors with one, since a prune elsewhere causes some."""
    sample = f"--read-data-subset={max(SAMPLE_MIB, least_bytes >> 20)}M"
    is_suspect = state().damaged > 0 or check(repository, "--no-lock", sample).errors > 0
    return is_suspect and is_damaged(repository)


def damage(repository: Repository) -> str:
    return f"{repository.shown} is damaged: run npx cdktf-brokers backup repair"


def salvage(repository: Repository) -> None:
    """Takes what is unreadable out of the index, so that the next backup stores it again."""
    repository.create()
    files = repository.run("list", "snapshots", "--no-lock").stdout.split()
    readable = {each.id for each in repository.all_snapshots()}
    # No command of restic deletes a snapshot that it cannot load.
    if broken := next((each for each in files if each[:8] not in readable), None):
        raise CommandError(f"delete the damaged file {repository.shown}/snapshots/{broken}, and repair again")
    repository.run("repair", "index", WAITING)
    if packs := check(repository, "--read-data", WAITING).packs:
        # restic leaves copies of the packs in its working directory.
        with tempfile.TemporaryDirectory() as folder:
            repository.run("repair", "packs", WAITING, *packs, folder=folder)


def is_ours(snapshot: Snapshot) -> bool:
    """Others may keep their own snapshots in the repository."""
    return "deployment" in snapshot.tags or "restored-from" in snapshot.tags


def drop_unreadable(repository: Repository) -> None:
    """Deletes the snapshots that miss data. restic points them out by a truncated copy, which goes too."""
    if ours := [each.id for each in repository.snapshots() if is_ours(each)]:
        # With --forget, the copy would get no tag, and pass for a backup.
        repository.run("repair", "snapshots", WAITING, *ours)
    snapshots = [each for each in repository.all_snapshots() if is_ours(each)]
    times = {each.time for each in snapshots if REPAIRED in each.tags}
    whole = {each.id for each in snapshots if each.time not in times}
    orphans = {each.id for each in snapshots if each.tags.get("record", each.id) not in whole}
    repository.forget([each.id for each in snapshots if each.id not in whole - orphans])
    if is_damaged(repository):
        raise CommandError(f"{repository.shown} is still damaged: move it aside, and run backup repair again")

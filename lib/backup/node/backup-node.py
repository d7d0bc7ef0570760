#!/usr/bin/env python3
# backup-node ACTION
# Manages the backups of this host's cluster. A failure prints one sentence on standard error.
#   serve             takes a backup whenever one is due and no other host does
#   yield             waits for the end of a backup, begins none of its own for two minutes, and removes
#                     stale locks. Prints {"cluster": ID}
#   take REASON [SOURCE]   takes one now, and prints its id. Exits 75 when its server leaves that to another
#                     host. SOURCE is what a restore is about to bring
#   list GROUP        prints a line of JSON for each backup of GROUP, the oldest first
#   stage GROUP ID    hands that backup to the server
#   record GROUP ID [NAME...]   prints the counts of that backup, and the passwords with these names
#   restored CLUSTER  records that this cluster now has the data of the cluster with that id
#   delete ID...      deletes these backups
#   salvage, drop-unreadable   repair the repository. A backup between the two may heal older ones
#   look [repaired]   reads the list of backups again
#   access            prints the target with its key and credentials
#   check-target      creates the repository if there is none, and fails unless this host can write to it
#   warnings          prints a sentence if the key does not open the target
#   state, metrics    print the backup status, as far as this host has seen
#   progress          prints how much of a backup has been copied, and how much is left
#   fetch             prints a new backup for restic
import contextlib
import json
import signal
import sys
import time
from collections.abc import Callable
from dataclasses import asdict, replace
from pathlib import Path

import backup_identity as identity
import backup_link as link
import backup_progress as progress
import backup_repair as repair
import backup_schedule as schedule
import backup_take
from backup_access import access
from backup_catalog import Catalog
from backup_check import check_target
from backup_repository import WRONG_KEY, Repository
from backup_settings import secret, settings
from backup_state import alone, note, noting_failure, state
from node_command import CommandError, main


def serve() -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    schedule.serve()


def step_back() -> None:
    with alone():
        schedule.YIELDED.touch()
        # A copy that was killed has left its record.
        progress.record(progress.Copy())
        # The command that follows reports an unreachable target.
        with contextlib.suppress(CommandError):
            Repository().unlock()
        print(json.dumps({"cluster": identity.latest().cluster}))


def take(reason: str, source: str = "") -> None:
    with alone(), noting_failure():
        print(backup_take.take(reason, source))


def show(group: str) -> None:
    with contextlib.suppress(BlockingIOError), alone(waits=False):
        identity.latest()
    for each in Catalog(Repository(group), identity.remembered()).listing():
        print(json.dumps(each, separators=(",", ":")))


def stage(group: str, snapshot: str) -> None:
    with alone():
        repository, size = Repository(group), 0
        with contextlib.suppress(CommandError):
            size = sum(each.bytes for each in repository.snapshots() if each.id == snapshot)
        repository.read(snapshot, lambda source: link.deliver(source, size))


def record(group: str, snapshot: str, *names: str) -> None:
    whole = json.loads(Catalog(Repository(group), identity.remembered()).record(snapshot))
    passwords = {name: value for name, value in whole.get("passwords", {}).items() if name in names}
    print(json.dumps(whole | {"passwords": passwords}))


def restored(source: str) -> None:
    with alone():
        if cluster := identity.latest().cluster:
            tags = {"restored-from": source, "cluster": cluster}
            Repository().save("restored.json", tags, json.dumps(tags).encode())


def on_repository(work: Callable[[Repository], None]) -> None:
    with alone():
        schedule.YIELDED.touch()
        work(Repository())


def delete(*backups: str) -> None:
    on_repository(lambda repository: Catalog(repository, identity.remembered()).delete(backups))


def look(*words: str) -> None:
    with alone():
        if "repaired" in words:
            note(replace(state(), damaged=0))
        backup_take.look(Catalog(Repository(), identity.remembered()))


def show_access() -> None:
    authority = {"authority": Path(settings().authority).read_text()} if settings().authority else {}
    print(json.dumps(asdict(access()) | {"key": secret("backup-key")} | authority))


def warnings() -> None:
    with contextlib.suppress(CommandError):
        repository = Repository()
        if repository.run("cat", "config", "--no-lock", seconds=10, allowed=WRONG_KEY).returncode != 0:
            print(
                f"the key does not open {repository.shown}, so no backup is taken. "
                "Set key to the key that created the repository, or choose another prefix or folder."
            )


def metrics() -> None:
    now = state()
    # The alert fires while a failure is later than the newest backup of every host.
    failed = max(time.time(), now.future + 1) if now.damaged or now.future else now.failed
    for name, seconds in (("newest", now.newest), ("overdue", now.overdue), ("failure", failed)):
        print(f"brokers_backup_{name}_timestamp_seconds {seconds:.3f}")


def fetch() -> None:
    try:
        link.fetch("take", sys.stdout.buffer)
    except CommandError as error:
        backup_take.FETCH_ERROR.write_text(json.dumps([str(error), error.exit_code]))
        raise


main(
    {
        "serve": serve,
        "yield": step_back,
        "take": take,
        "list": show,
        "stage": stage,
        "record": record,
        "restored": restored,
        "delete": delete,
        "salvage": lambda: on_repository(repair.salvage),
        "drop-unreadable": lambda: on_repository(repair.drop_unreadable),
        "look": look,
        "access": show_access,
        "check-target": check_target,
        "warnings": warnings,
        "state": lambda: print(json.dumps(asdict(state()))),
        "metrics": metrics,
        "progress": progress.report,
        "fetch": fetch,
    }
)

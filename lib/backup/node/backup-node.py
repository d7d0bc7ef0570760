#!/usr/bin/env python3
# backup-node ACTION
# Keeps the backups of this host's cluster. A failure prints one sentence on standard error.
#   serve             takes a backup whenever one is due and no other host does
#   yield             waits for the end of a backup, and begins none of its own for two minutes
#   take REASON       takes one now; exits 75 when its server leaves that to another host
#   list GROUP        prints a line of JSON for each backup of GROUP, the oldest first
#   stage GROUP ID    hands that backup to the server
#   record GROUP ID [NAME...]   prints the counts of that backup, and the passwords with these names
#   access            prints the target with its key and credentials
#   state, metrics    print how the backups stand, as far as this host has seen
#   fetch             prints a new backup for restic
import json
import signal
import sys
from dataclasses import asdict

import backup_link as link
import backup_schedule as schedule
from backup_access import access
from backup_repository import Repository
from backup_settings import secret
from node_command import Trouble, main

FETCH = (sys.argv[0], "fetch")


def serve() -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    schedule.serve(*FETCH)


def step_back() -> None:
    with schedule.alone():
        schedule.YIELDED.touch()


def take(reason: str) -> None:
    with schedule.alone(), schedule.noting_failure():
        schedule.take(reason, *FETCH)


def show(group: str) -> None:
    for each in Repository(group).snapshots():
        facts = {name: each.tags.get(name, "") for name in ("format", "product", "reason")}
        print(
            json.dumps(
                {"id": each.id, "time": int(each.time), "bytes": each.bytes, "isOwn": each.is_own()} | facts
            )
        )


def stage(group: str, snapshot: str) -> None:
    with schedule.alone():
        Repository(group).read(snapshot, link.deliver)


def record(group: str, snapshot: str, *names: str) -> None:
    whole = json.loads(Repository(group).record(snapshot))
    passwords = {name: value for name, value in whole.get("passwords", {}).items() if name in names}
    print(json.dumps(whole | {"passwords": passwords}))


def metrics() -> None:
    state = schedule.state()
    for name, time in (("newest", state.newest), ("overdue", state.overdue), ("failure", state.failed)):
        print(f"brokers_backup_{name}_timestamp_seconds {time:.3f}")


def fetch() -> None:
    try:
        link.fetch("take", sys.stdout.buffer)
    except Trouble as trouble:
        schedule.FETCH_TROUBLE.write_text(json.dumps([str(trouble), trouble.exit_code]))
        raise


main(
    {
        "serve": serve,
        "yield": step_back,
        "take": take,
        "list": show,
        "stage": stage,
        "record": record,
        "access": lambda: print(json.dumps(asdict(access()) | {"key": secret("backup-key")})),
        "state": lambda: print(json.dumps(asdict(schedule.state()))),
        "metrics": metrics,
        "fetch": fetch,
    }
)

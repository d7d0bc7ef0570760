#!/usr/bin/env python3
# zookeeper-backup take | count | check FILE [FLAG...] | preview FILE [FLAG...] | restore FILE MINUTE
# Saves the newest complete snapshot and the later logs in a tar archive. Together they are consistent.
import contextlib
import os
import re
import shutil
import sys
import tarfile
import time
from typing import IO

import zookeeper_backup_files as stored
import zookeeper_disk as disk
import zookeeper_ensemble as ensemble
import zookeeper_start_rules as rules
from node_command import NOT_YET, CommandError, main
from zookeeper_backup_files import LOG_HEAD_BYTES, is_whole, zxid_of

# A compressed snapshot counts as whole once it has not changed for this long.
REST_SECONDS = 60


def newest_snapshot(files: contextlib.ExitStack) -> tuple[str, IO[bytes]]:
    for path in sorted(disk.STORE.glob("snapshot.*"), key=lambda path: -zxid_of(path.name)):
        file, status = files.enter_context(path.open("rb")), path.stat()
        is_written = path.name.count(".") > 1 and time.time() - status.st_mtime < REST_SECONDS
        if not is_written and is_whole(path.name, file, status.st_size):
            return path.name, file
    raise CommandError("this member has no complete snapshot yet", NOT_YET)


def serving_state() -> str:
    state = ensemble.ask_myself("srvr")
    if not rules.value_in(state, "Mode"):
        raise CommandError("this member is not ready", NOT_YET)
    return state


def count(*_flags: str) -> None:
    """Leaves out ephemeral znodes. Counts no znodes if `mntr` is turned off."""
    print(int(rules.value_in(serving_state(), "Zxid"), 16), "writes")
    found = dict(re.findall(r"(?m)^zk_(znode|ephemerals)_count\t(\d+)", ensemble.ask_myself("mntr")))
    if found:
        print(int(found["znode"]) - int(found["ephemerals"]), "lasting znodes")


def take() -> None:
    serving_state()
    # Open files outlast a purge.
    with contextlib.ExitStack() as files, tarfile.open(fileobj=sys.stdout.buffer, mode="w|") as archive:
        name, snapshot = newest_snapshot(files)
        paths = sorted(disk.STORE.glob("log.*"), key=lambda path: zxid_of(path.name))
        earlier = sum(zxid_of(path.name) <= zxid_of(name) for path in paths)
        logs = {path.name: files.enter_context(path.open("rb")) for path in paths[max(earlier - 1, 0) :]}
        for each, file in ({name: snapshot} | logs).items():
            entry = tarfile.TarInfo(f"version-2/{each}")
            entry.size = os.fstat(file.fileno()).st_size
            if each in logs:
                entry.size = max((last.end for last in stored.transactions(file)), default=0)
            # A log may be so new that it has no entry.
            if each == name or entry.size > LOG_HEAD_BYTES:
                file.seek(0)
                archive.addfile(entry, file)


def check(path: str, *flags: str) -> None:
    with stored.opened(path) as archive:
        stored.assert_restorable(archive, "without-logs" in flags)


def preview(path: str, *_flags: str) -> None:
    with stored.opened(path) as archive:
        sessions = stored.sessions(archive)
        print(f"sessions in the backup, which expire with their ephemeral znodes: {len(sessions)}")
        if missing := stored.missing_logs(archive):
            print(f"{missing}: later writes are lost")
    if found := re.search(r"(?m)^zk_global_sessions\t([1-9]\d*)", ensemble.ask_myself("mntr")):
        print(f"sessions of present clients, which expire: {found[1]}")
    print("sequential znodes will repeat the numbers that were issued after the backup")


def restore(path: str, minute: str, *_flags: str) -> None:
    """Gives all members the same data and the same epoch."""
    shutil.rmtree(disk.STORE, ignore_errors=True)
    disk.STORE.mkdir(parents=True)
    with stored.opened(path) as archive:
        epoch = stored.unpack(archive, disk.STORE, int(minute))
    for name in ("acceptedEpoch", "currentEpoch"):
        (disk.STORE / name).write_text(str(epoch))
    # Without this file, the declared members vote.
    ensemble.RUNNING.unlink(missing_ok=True)
    disk.ERRORS.unlink(missing_ok=True)
    os.sync()


main({"take": take, "count": count, "check": check, "preview": preview, "restore": restore})

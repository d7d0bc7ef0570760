#!/usr/bin/env python3
# zookeeper-backup take | count | check FILE | restore FILE MINUTE
# Saves the newest whole snapshot and the logs behind it in a tar archive. Together they are one moment.
import contextlib
import os
import re
import shutil
import struct
import sys
import tarfile
import time
import zlib
from pathlib import PurePath
from typing import IO

import zookeeper_disk as disk
import zookeeper_ensemble as ensemble
from node_command import NOT_YET, Trouble, main

NAME = re.compile(r"(snapshot|log)\.([0-9a-f]+)(\.gz|\.snappy)?")
# A whole snapshot ends with the path "/". A packed one counts as whole once it has rested.
SNAPSHOT_END, REST_SECONDS = b"\0\0\0\1/", 60
LOG_HEAD_BYTES = 16
# Each entry of a log has a checksum and a length before it, and one byte behind it.
ENTRY = struct.Struct(">qi")


def zxid_of(name: str) -> int:
    return int(name.split(".")[1], 16)


def is_whole(name: str, file: IO[bytes], size: int) -> bool:
    if name.count(".") > 1:
        return size > 0
    file.seek(max(size - len(SNAPSHOT_END), 0))
    return file.read() == SNAPSHOT_END


def scan(log: IO[bytes]) -> tuple[int, int]:
    """Returns the length of a log up to its last whole entry, and the zxid of that. Zeros fill the rest."""
    length, zxid = log.seek(LOG_HEAD_BYTES), 0
    while len(head := log.read(ENTRY.size)) == ENTRY.size:
        checksum, size = ENTRY.unpack(head)
        entry = log.read(size + 1) if size > 0 else b""
        if entry[-1:] != b"B" or zlib.adler32(entry[:-1]) != checksum:
            break
        length, zxid = log.tell(), int.from_bytes(entry[12:20], "big")
    return length, zxid


def newest_snapshot(files: contextlib.ExitStack) -> tuple[str, IO[bytes]]:
    for path in sorted(disk.STORE.glob("snapshot.*"), key=lambda path: -zxid_of(path.name)):
        file, status = files.enter_context(path.open("rb")), path.stat()
        is_written = path.name.count(".") > 1 and time.time() - status.st_mtime < REST_SECONDS
        if not is_written and is_whole(path.name, file, status.st_size):
            return path.name, file
    raise Trouble("this member has no whole snapshot yet", NOT_YET)


def serving_state() -> str:
    state = ensemble.ask_myself("srvr")
    if not ensemble.value_in(state, "Mode"):
        raise Trouble("this member does not serve", NOT_YET)
    return state


def count() -> None:
    """Leaves out the znodes of sessions. Counts none where `mntr` is turned off."""
    print(int(ensemble.value_in(serving_state(), "Zxid"), 16), "writes")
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
                entry.size = scan(file)[0]
            # A log may be so new that it has no entry.
            if each == name or entry.size > LOG_HEAD_BYTES:
                file.seek(0)
                archive.addfile(entry, file)


def parts_of(archive: tarfile.TarFile) -> dict[str, tuple[IO[bytes], int]]:
    """Finds snapshots and logs in any folder, since people keep them apart."""
    parts: dict[str, tuple[IO[bytes], int]] = {}
    for entry in archive:
        name = PurePath(entry.name).name
        if entry.isfile() and NAME.fullmatch(name) and (file := archive.extractfile(entry)):
            if name in parts:
                raise Trouble(f"it has {name} twice: name the data of one member")
            parts[name] = file, entry.size
    return parts


def check(path: str) -> None:
    try:
        with tarfile.open(path) as archive:
            parts = parts_of(archive)
            if not any(name.startswith("snapshot") and is_whole(name, *parts[name]) for name in parts):
                raise Trouble("it has no whole snapshot: name the dataDir of a member, with its logs")
    except tarfile.TarError:
        raise Trouble("it is no folder of ZooKeeper, and no tar archive of one") from None


def restore(path: str, minute: str, *_flags: str) -> None:
    """Gives all members the same data and the same epoch."""
    shutil.rmtree(disk.STORE, ignore_errors=True)
    disk.STORE.mkdir(parents=True)
    # Clients refuse a server with a lower zxid than they have seen. No ensemble elects once a minute.
    epoch = int(minute)
    with tarfile.open(path) as archive:
        for name, (file, _) in parts_of(archive).items():
            with (disk.STORE / name).open("wb") as copy:
                shutil.copyfileobj(file, copy)
            epoch = max(epoch, (scan(file)[1] if name.startswith("log") else zxid_of(name)) >> 32)
    for name in ("acceptedEpoch", "currentEpoch"):
        (disk.STORE / name).write_text(str(epoch))
    # Without this file, the declared members vote.
    ensemble.RUNNING.unlink(missing_ok=True)
    disk.ERRORS.unlink(missing_ok=True)
    os.sync()


main({"take": take, "count": count, "check": check, "restore": restore})

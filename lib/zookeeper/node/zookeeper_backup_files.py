"""Reads the snapshots and transaction logs in an archive, and writes the log that ends their sessions."""

import contextlib
import gzip
import itertools
import re
import shutil
import struct
import tarfile
import zlib
from collections.abc import Iterable, Iterator
from pathlib import Path, PurePath
from typing import IO, NamedTuple

from node_command import CommandError

NAME = re.compile(r"(snapshot|log)\.([0-9a-f]+)(\.gz|\.snappy)?")
# A whole snapshot ends with the path "/".
SNAPSHOT_END = b"\0\0\0\1/"
# A snapshot begins with a magic number, a version, a database id and the number of its sessions.
SNAPSHOT_HEAD = struct.Struct(">4siqi")
# Has the id and the timeout.
SESSION = struct.Struct(">qi")
LOG_HEAD = struct.pack(">4siq", b"ZKLG", 2, 0)
LOG_HEAD_BYTES = len(LOG_HEAD)
# Each entry of a log has a checksum and a length before it, and one byte behind it.
ENTRY, ENTRY_END = struct.Struct(">qi"), b"B"
# Has the session, the client's counter, the zxid, the time and the type.
TRANSACTION = struct.Struct(">qiqqi")
CREATE_SESSION, CLOSE_SESSION = -10, -11
SNAPPY_HEAD_BYTES = 16


class Archive(NamedTuple):
    # Has each file with its size, by name.
    files: dict[str, tuple[IO[bytes], int]]
    # Whether `take` has written it. Such an archive has all logs that its member had, which may be none.
    is_backup: bool

    def logs(self) -> list[IO[bytes]]:
        return [self.files[name][0] for name in sorted(self.files, key=zxid_of) if name.startswith("log")]

    def whole_snapshots(self) -> list[str]:
        return [
            name for name in self.files if name.startswith("snapshot") and is_whole(name, *self.files[name])
        ]


class Transaction(NamedTuple):
    session: int
    zxid: int
    kind: int
    # Is the length of the log up to and with this entry.
    end: int


def zxid_of(name: str) -> int:
    return int(name.split(".")[1], 16)


def is_whole(name: str, file: IO[bytes], size: int) -> bool:
    if name.count(".") > 1:
        return size > 0
    file.seek(max(size - len(SNAPSHOT_END), 0))
    return file.read() == SNAPSHOT_END


def transactions(log: IO[bytes]) -> Iterator[Transaction]:
    """Reads a log up to its last whole entry. Zeros fill the rest."""
    log.seek(LOG_HEAD_BYTES)
    while len(head := log.read(ENTRY.size)) == ENTRY.size:
        checksum, size = ENTRY.unpack(head)
        entry = log.read(size + 1) if size >= TRANSACTION.size else b""
        if entry[-1:] != ENTRY_END or zlib.adler32(entry[:-1]) != checksum:
            return
        session, _, zxid, _, kind = TRANSACTION.unpack_from(entry)
        yield Transaction(session, zxid, kind, log.tell())


@contextlib.contextmanager
def opened(path: str) -> Iterator[Archive]:
    """Finds snapshots and logs in any folder, since people keep them apart."""
    try:
        with tarfile.open(path) as tar:
            files: dict[str, tuple[IO[bytes], int]] = {}
            for entry in tar:
                name = PurePath(entry.name).name
                if entry.isfile() and NAME.fullmatch(name) and (file := tar.extractfile(entry)):
                    if name in files:
                        raise CommandError(f"it has {name} twice: name the data of one member")
                    files[name] = file, entry.size
            # Only `take` gives its entries no time.
            yield Archive(files, all(entry.mtime == 0 for entry in tar))
    except tarfile.TarError:
        raise CommandError("it is neither a ZooKeeper data folder nor a tar archive of one") from None


def missing_logs(archive: Archive) -> str:
    """Says which transactions after the newest snapshot are missing. Is empty if none seem to be."""
    if archive.is_backup:
        return ""
    if not archive.logs():
        return "it has no transaction logs"
    snapshot = max(archive.whole_snapshots(), key=zxid_of)
    last, is_reached = zxid_of(snapshot), False
    for zxid in (each.zxid for log in archive.logs() for each in transactions(log)):
        # The low half of a zxid counts from 1 in each epoch.
        if zxid > last + 1 and zxid & 0xFFFFFFFF > 1:
            return f"its transaction logs have a gap after zxid {last:#x}"
        last, is_reached = max(last, zxid), is_reached or zxid >= last
    return "" if is_reached else f"its transaction logs end before {snapshot}"


def assert_restorable(archive: Archive, without_logs: bool) -> None:
    if not archive.whole_snapshots():
        raise CommandError("it has no complete snapshot: name the dataDir of a member, with its logs")
    sessions(archive)
    if not without_logs and (missing := missing_logs(archive)):
        raise CommandError(
            f"{missing}, so later writes would be lost: copy the files of the member's dataLogDir into the "
            "folder, or accept the loss with --without-logs"
        )


def snappy_block(block: bytes) -> bytearray:
    """Decompresses one block; see format_description.txt of Snappy. The images have no module for it."""
    data, at = bytearray(), next(index for index, byte in enumerate(block) if byte < 128) + 1
    while at < len(block):
        kind, rest, at = block[at] & 3, block[at] >> 2, at + 1
        width = (max(rest - 59, 0), 1, 2, 4)[kind]
        number, at = int.from_bytes(block[at : at + width], "little"), at + width
        if kind == 0:
            length = (number if width else rest) + 1
            data, at = data + block[at : at + length], at + length
            continue
        length, distance = ((rest & 7) + 4, (rest >> 3 << 8) + number) if kind == 1 else (rest + 1, number)
        for _ in range(length):
            data.append(data[-distance])
    return data


def plain_bytes(name: str, file: IO[bytes]) -> Iterator[int]:
    """Reads a snapshot only as far as the caller asks."""
    file.seek(SNAPPY_HEAD_BYTES if name.endswith(".snappy") else 0)
    if name.endswith(".snappy"):
        while size := int.from_bytes(file.read(4), "big"):
            yield from snappy_block(file.read(size))
    else:
        source = gzip.GzipFile(fileobj=file) if name.endswith(".gz") else file
        while chunk := source.read(4096):
            yield from chunk


def sessions_in(name: str, file: IO[bytes]) -> set[int] | None:
    """Returns None for a file that does not begin like a snapshot."""
    data = plain_bytes(name, file)
    try:
        magic, _, _, count = SNAPSHOT_HEAD.unpack(bytes(itertools.islice(data, SNAPSHOT_HEAD.size)))
        rows = (SESSION.unpack(bytes(itertools.islice(data, SESSION.size))) for _ in range(count))
        return {session for session, _ in rows} if magic == b"ZKSN" else None
    except (struct.error, zlib.error, OSError, EOFError, IndexError, RuntimeError):
        return None


def sessions(archive: Archive) -> list[int]:
    """Lists the sessions that may be open after a start. The server chooses among the snapshots itself."""
    read = [sessions_in(name, archive.files[name][0]) for name in archive.whole_snapshots()]
    if all(each is None for each in read):
        raise CommandError("it has no readable snapshot: name the dataDir of another member")
    found = {session for each in read for session in each or ()}
    for each in (each for log in archive.logs() for each in transactions(log)):
        if each.kind == CREATE_SESSION:
            found.add(each.session)
        elif each.kind == CLOSE_SESSION:
            found.discard(each.session)
    return sorted(found)


def closing_log(session_ids: Iterable[int], first_zxid: int, milliseconds: int) -> bytes:
    """A closeSession without a list of paths deletes all ephemeral znodes of its session."""
    entries = [
        TRANSACTION.pack(session, 0, zxid, milliseconds, CLOSE_SESSION)
        for zxid, session in enumerate(session_ids, first_zxid)
    ]
    return LOG_HEAD + b"".join(
        ENTRY.pack(zlib.adler32(each), len(each)) + each + ENTRY_END for each in entries
    )


def unpack(archive: Archive, store: Path, minute: int) -> int:
    """Copies the files, and ends their sessions in a new epoch, which it returns.

    Otherwise a client would go on with its session, and not know that its ephemeral znodes have changed.
    """
    for name, (file, _) in archive.files.items():
        file.seek(0)
        with (store / name).open("wb") as copy:
            shutil.copyfileobj(file, copy)
    logged = (each.zxid for log in archive.logs() for each in transactions(log))
    last = max(itertools.chain(map(zxid_of, archive.files), logged))
    # Clients reject a server with a lower zxid than they have seen. No ensemble elects once a minute.
    epoch = max(minute, (last >> 32) + 1)
    if open_sessions := sessions(archive):
        first = epoch << 32 | 1
        (store / f"log.{first:x}").write_bytes(closing_log(open_sessions, first, minute * 60_000))
    return epoch

"""Reports amounts to a roll-out, and finds how far a Java server is before it answers requests."""

import contextlib
import os
from collections.abc import Iterator
from pathlib import Path


def report(task: str, done: int, total: int | None, unit: str = "bytes") -> None:
    """Prints a line of `ServiceOperations.progress`."""
    print("progress:", done, "-" if total is None else max(total - done, 0), unit, task, flush=True)


def list_java_processes() -> Iterator[Path]:
    """Acts as the owner of each in turn, since a container's root may not inspect other users' processes."""
    user, group = os.geteuid(), os.getegid()
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if (process / "comm").read_text() == "java\n":
                owner = process.stat()
                os.setegid(owner.st_gid)
                os.seteuid(owner.st_uid)
                try:
                    yield process
                finally:
                    os.seteuid(user)
                    os.setegid(group)


def list_open_files(folder: Path) -> dict[Path, int]:
    """Returns Java's position in each file below `folder` that it has open."""
    positions = {}
    for process in list_java_processes():
        for descriptor in (process / "fd").glob("*"):
            with contextlib.suppress(OSError):
                if (file := descriptor.readlink()).is_relative_to(folder):
                    positions[file] = int((process / "fdinfo" / descriptor.name).read_text().split()[1])
    return positions


def measure_files(folder: Path, pattern: str) -> dict[Path, int]:
    """Returns the bytes in each file, without holes. The server may delete files meanwhile."""
    sizes = {}
    for file in sorted(folder.glob(pattern)):
        with contextlib.suppress(FileNotFoundError):
            status = file.stat()
            sizes[file] = min(status.st_size, status.st_blocks * 512)
    return sizes

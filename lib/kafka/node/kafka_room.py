"""Measures the free space of a server's disk against its limits."""

import os
from typing import NamedTuple

from kafka_logs import HOME

MIB = 1024 * 1024
RESERVE = HOME / "reserve"


class Room(NamedTuple):
    """The space of a disk, in bytes."""

    free: int
    # Producers are stopped under this.
    limit: int

    @property
    def reserve(self) -> int:
        """Returns the size of the file that each server keeps, and deletes to run on a full disk."""
        return min(self.limit // 4, 64 * MIB)

    @property
    def floor(self) -> int:
        """Returns what a broker leaves to the controller."""
        return self.reserve // 2

    @property
    def to_run(self) -> int:
        """Returns the free space that a broker needs to run, which is more while it has its reserve file."""
        return self.floor * 3 if RESERVE.exists() else self.floor

    @property
    def to_start(self) -> int:
        return self.to_run + self.floor // 2

    @property
    def ample(self) -> int:
        """Returns the free space at which producers resume."""
        return self.limit * 5 // 4


def limit_of(total: int, declared_mib: int | None) -> int:
    if declared_mib is not None:
        return declared_mib * MIB
    return min(max(total // 10, 256 * MIB), 4096 * MIB, total // 3)


def measure(declared_mib: int | None) -> Room:
    """Counts what the user kafka may take, which is less than root may."""
    disk = os.statvfs(HOME)
    return Room(disk.f_bavail * disk.f_frsize, limit_of(disk.f_blocks * disk.f_frsize, declared_mib))


def use_reserve(room: Room) -> None:
    if RESERVE.exists():
        RESERVE.unlink()
        print(f"deleted the reserve, since the disk has only {size(room.free)} free", flush=True)


def size(count: int) -> str:
    return f"{count / MIB / 1024:.1f} GiB" if count >= 1024 * MIB else f"{count / MIB:.0f} MiB"

"""Describes a partition, and names several in a message."""

from collections.abc import Iterable
from typing import NamedTuple


class Partition(NamedTuple):
    topic: str
    number: int
    leader: int
    replicas: list[int]
    in_sync: list[int]
    internal: bool

    @property
    def key(self) -> tuple[str, int]:
        return self.topic, self.number

    def __str__(self) -> str:
        return f"{self.topic}-{self.number}"


def some(items: Iterable[object]) -> str:
    """Names the first few items."""
    names = [str(each) for each in items]
    return ", ".join(names[:3]) + (f" and {len(names) - 3} more" if names[3:] else "")

"""Decides how much of a slave's log may stay beside that of its master. It asks no server."""

from collections.abc import Callable
from typing import NamedTuple

# An offset, and the bytes of the message there. An empty log has no bytes.
Message = tuple[int, bytes]


class Master(NamedTuple):
    # Checks whether it has a message, and with it all earlier ones.
    has: Callable[[Message], bool]
    first_offset: Callable[[], int]


class Cut(NamedTuple):
    end: int
    # Whether it erases messages that may have been confirmed, and that no other broker has.
    needs_consent: bool = False


def cut(master: Master, last: Message, last_protected: Callable[[], Message]) -> Cut:
    """`last_protected` returns the last message that may have been confirmed."""
    if not master.has(last):
        last = last_protected()
        if last[1] and not master.has(last):
            # Before the master's first offset all messages have expired, and RocketMQ cannot fill the gap.
            return Cut(0, last[0] >= master.first_offset())
    return Cut(last[0] + len(last[1]))

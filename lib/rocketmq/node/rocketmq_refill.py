"""Decides when a fixed master or its slave may start, and which log refills a master. It asks no server."""

from collections.abc import Callable
from typing import Any, NamedTuple

# The facts of the brokers that answer. Only one that waits to start reports its `address` and `end`.
Present = dict[str, dict[str, Any]]

# Seconds that a master with messages waits for silent slaves, and a slave for a busy master.
WAIT_SECONDS = 60


class Log(NamedTuple):
    end: int
    first: int
    address: str


class Refill(NamedTuple):
    source: Log
    # Whether the master's own log is erased first, since it ends before that of the source begins.
    erases: bool


def running(present: Present) -> list[str]:
    return [address for address, facts in present.items() if "address" not in facts]


def has_replica(present: Present) -> bool:
    """Checks whether an empty broker of a group that has run before may start."""
    return bool(running(present)) or any(facts["end"] for facts in present.values())


def awaited_slaves(slaves: list[str], present: Present, end: int, unfilled: bool, waited: float) -> list[str]:
    """Lists the slaves that may have more than the master, and do not run. Only a running one sends its log.

    A master that is empty, or whose refill was interrupted, waits without a limit.
    """
    if end and not unfilled and waited > WAIT_SECONDS:
        return []
    down = [address for address in slaves if address not in running(present)]
    return [address for address in down if address not in present or present[address]["end"] > end]


def refill(logs: list[Log], last_offset: int, end: int, has_last: Callable[[str], bool]) -> Refill | None:
    """Picks the longest log that continues the master's, whose last message `has_last` looks for."""
    for log in sorted(logs, reverse=True):
        is_expired = not end or last_offset < log.first
        if log.end > end and (is_expired or has_last(log.address)):
            return Refill(log, is_expired)
    return None


def starts_without_master(is_held: bool, master_listens: Callable[[], bool], waited: float) -> bool:
    """Decides for a slave whose master does not answer.

    A master that starts needs its slaves, and one that runs may be busy.
    A slave that is held has messages that its master has lost.
    """
    return not is_held and (not master_listens() or waited > WAIT_SECONDS)

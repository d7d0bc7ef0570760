"""Lets the next deploy continue or revert a shrink whose deploy was killed."""

import contextlib
import fcntl
import os
import signal
from collections.abc import Collection, Iterable

import rocketmq_ledger
import rocketmq_remoting as remoting
from ledger import RETAIN, Entry
from rocketmq_ledger import EMPTIED
from rocketmq_remoting import Trouble

LOCK = remoting.REASON.with_name("change.lock")


def end_previous_command() -> None:
    """Ends the command of a killed deploy, which would go on stopping writes or electing masters."""
    # The disk may be full.
    with contextlib.suppress(OSError):
        lock = os.open(LOCK, os.O_RDWR | os.O_CREAT, 0o600)
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            with contextlib.suppress(ValueError, ProcessLookupError):
                os.kill(int(os.read(lock, 20)), signal.SIGTERM)
            fcntl.flock(lock, fcntl.LOCK_EX)
        os.pwrite(lock, b"%20d" % os.getpid(), 0)


def record_emptied(addresses: Iterable[str], group: str) -> None:
    """Tells the remaining brokers that a group takes no messages and has none left, so it may be stopped."""
    for address in addresses:
        with contextlib.suppress(OSError, Trouble):
            rocketmq_ledger.enter(address, {Entry(RETAIN, EMPTIED, group)})


def list_emptied(address: str) -> set[Entry]:
    return {entry for entry in rocketmq_ledger.read_all(address) if entry.kind == EMPTIED}


def is_emptied(addresses: Iterable[str], group: str) -> bool:
    """Needs all brokers that answer to agree, since one may have been down when the entry was deleted."""
    answers = []
    for address in addresses:
        with contextlib.suppress(OSError, Trouble):
            answers.append(Entry(RETAIN, EMPTIED, group) in list_emptied(address))
    return bool(answers) and all(answers)


def forget_emptied(addresses: Iterable[str], groups: Collection[str] | None = None) -> None:
    for address in addresses:
        entries = {entry for entry in list_emptied(address) if groups is None or entry.name in groups}
        rocketmq_ledger.strike(address, entries)

"""Stores the backup status of this host's cluster, and provides the lock for this host's processes."""

import contextlib
import fcntl
import json
import time
from collections.abc import Iterator
from dataclasses import asdict, dataclass, replace

from backup_settings import RUN
from node_command import NOT_YET, CommandError

STATE = RUN / "backup-state"


@dataclass(frozen=True)
class State:
    """Holds times in seconds since 1970, and 0 for never."""

    started: float = 0
    newest: float = 0
    # When the newest backup stops counting.
    overdue: float = 0
    failed: float = 0
    failure: str = ""
    # The time of the latest backup that is dated in the future.
    future: float = 0
    # When a check has last found the repository damaged.
    damaged: float = 0


def state() -> State:
    return State(**json.loads(STATE.read_text())) if STATE.exists() else State()


def note(new: State) -> None:
    draft = STATE.with_suffix(".new")
    draft.write_text(json.dumps(asdict(new)))
    draft.replace(STATE)


@contextlib.contextmanager
def alone(waits: bool = True) -> Iterator[None]:
    """Raises BlockingIOError where it may not wait for another process."""
    with (RUN / "backup.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX | (0 if waits else fcntl.LOCK_NB))
        yield


@contextlib.contextmanager
def noting_failure() -> Iterator[None]:
    try:
        yield
    except CommandError as error:
        if error.exit_code != NOT_YET:
            note(replace(state(), failed=time.time(), failure=str(error)))
        raise

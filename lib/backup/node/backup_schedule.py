"""Decides when this host takes a backup, and remembers how the backups of its cluster stand."""

import contextlib
import fcntl
import json
import time
from collections.abc import Iterator
from dataclasses import asdict, dataclass, replace

import backup_record
from backup_repository import Repository, Snapshot
from backup_settings import RUN, settings
from node_command import NOT_YET, Trouble

# The hosts take turns by the clock, so that no two make a repository at once.
TURN_SECONDS = 20
RETRY_SECONDS = 300
# A backup may take this long before it counts as overdue, or one interval if that is less.
GRACE_SECONDS = 3600
# A command has the hosts to itself for this long after it has asked for them.
YIELD_SECONDS = 120
STATE, YIELDED, FETCH_TROUBLE = (RUN / f"backup-{name}" for name in ("state", "yielded", "fetch-trouble"))


@dataclass(frozen=True)
class State:
    """Holds times in seconds since 1970, and 0 for never."""

    started: float
    newest: float = 0
    # When the newest backup stops counting.
    overdue: float = 0
    failed: float = 0
    failure: str = ""


def state() -> State:
    return State(**json.loads(STATE.read_text()))


def note(new: State) -> None:
    draft = STATE.with_suffix(".new")
    draft.write_text(json.dumps(asdict(new)))
    draft.replace(STATE)


@contextlib.contextmanager
def alone() -> Iterator[None]:
    with (RUN / "backup.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


@contextlib.contextmanager
def noting_failure() -> Iterator[None]:
    try:
        yield
    except Trouble as trouble:
        if trouble.exit_code != NOT_YET:
            note(replace(state(), failed=time.time(), failure=str(trouble)))
        raise


def due_time(snapshots: list[Snapshot], started: float, every: float) -> float:
    """Lets a new cluster beside earlier backups wait, since it is empty until somebody restores them."""
    own = [each.time for each in snapshots if each.is_own()]
    if own:
        return max(own) + every
    return started + every if snapshots else started


def look(repository: Repository) -> float:
    """Notes what the repository has, and returns when the next backup is due."""
    snapshots, before, every = repository.snapshots(), state(), settings().every_seconds
    due = due_time(snapshots, before.started, every)
    newest = max((each.time for each in snapshots if each.is_own()), default=0)
    note(replace(before, newest=newest, overdue=due + min(every, GRACE_SECONDS)))
    return due


def take(reason: str, *fetch: str) -> None:
    repository = Repository()
    FETCH_TROUBLE.unlink(missing_ok=True)
    counts = backup_record.counts()
    try:
        snapshot = repository.save(reason, *fetch)
    except Trouble:
        # restic only knows that the command has failed.
        if FETCH_TROUBLE.exists():
            raise Trouble(*json.loads(FETCH_TROUBLE.read_text())) from None
        raise
    repository.save_record(snapshot, backup_record.record(counts))
    look(repository)
    # The backup that is about to be restored may be the oldest.
    if reason != "restore":
        try:
            repository.prune()
        except Trouble as trouble:
            raise Trouble(f"the backup is taken, but old ones cannot be deleted: {trouble}") from None


def take_if_due(*fetch: str) -> float:
    """Returns the time before which this host has nothing to do."""
    with alone(), noting_failure():
        repository = Repository()
        if YIELDED.exists() and time.time() < YIELDED.stat().st_mtime + YIELD_SECONDS:
            return 0
        if (due := look(repository)) > time.time() or repository.is_busy():
            return due
        take("schedule", *fetch)
        print("has taken a backup", flush=True)
        return state().newest + settings().every_seconds


def serve(*fetch: str) -> None:
    own = settings()
    note(State(time.time(), overdue=time.time() + min(own.every_seconds, GRACE_SECONDS)))
    while own.every_seconds == 0:
        time.sleep(GRACE_SECONDS)
    round_seconds, due, told = TURN_SECONDS * own.hosts, 0.0, ""
    while True:
        time.sleep((own.rank * TURN_SECONDS - time.time()) % round_seconds)
        if time.time() < due:
            time.sleep(1)
            continue
        try:
            due, told = take_if_due(*fetch), ""
        except Trouble as trouble:
            if str(trouble) != told:
                told = str(trouble)
                print(f"takes no backup: {told}", flush=True)
            if trouble.exit_code != NOT_YET:
                due = time.time() + min(own.every_seconds, RETRY_SECONDS)
        time.sleep(1)

"""Decides when this host takes a backup."""

import time

import backup_identity as identity
import backup_record
import backup_repair as repair
from backup_catalog import Catalog
from backup_history import Identity
from backup_repository import Repository
from backup_settings import RUN, settings
from backup_state import State, alone, note, noting_failure, state
from backup_take import GRACE_SECONDS, look, take
from node_command import NOT_YET, CommandError

# The hosts take turns by the clock, so that they rarely take the same backup twice.
TURN_SECONDS = 20
RETRY_SECONDS = 300
# A host looks at the repository at least this often, since other hosts and people change it.
LOOK_SECONDS = 600
# A host without the id of its cluster gives a deploy this long to write it, or another host to step in.
ID_SECONDS = 300
# A command has the hosts to itself for this long after it has asked for them.
YIELD_SECONDS = 120
YIELDED, WITHOUT_ID = RUN / "backup-yielded", RUN / "backup-without-id"


def awaits_id(own: Identity) -> bool:
    """Counts from when the server was first healthy without an id. It may have just been started empty."""
    if own.cluster:
        WITHOUT_ID.unlink(missing_ok=True)
        return False
    if not WITHOUT_ID.exists():
        backup_record.counts()
        WITHOUT_ID.touch()
    return abs(time.time() - WITHOUT_ID.stat().st_mtime) < min(settings().every_seconds / 2, ID_SECONDS)


def provide_repository(repository: Repository) -> None:
    """Any host may create a repository in a folder. A bucket has no atomic rename, so only the first may."""
    if settings().folder and not repository.exists():
        repository.create_by_renaming()
    if settings().rank == 0:
        repository.create()
    elif not repository.exists():
        raise CommandError(
            f"the first host has not created {repository.shown}: "
            "start it, or run npx cdktf-brokers backup now",
            NOT_YET if time.time() < state().overdue else 1,
        )


def take_if_due() -> float:
    """Returns the seconds for which this host has nothing to do."""
    every = settings().every_seconds
    with alone(), noting_failure():
        if YIELDED.exists() and abs(time.time() - YIELDED.stat().st_mtime) < YIELD_SECONDS:
            return 0
        repository, own = Repository(), identity.latest()
        left = look(Catalog(repository, own)) - time.time()
        if left > 0:
            # Somebody may have repaired or replaced the repository by hand.
            if 0 < state().damaged < time.time() - every and repository.unlock():
                repair.is_damaged(repository)
            return min(left, LOOK_SECONDS)
        # The first host does this even if its server leaves the backup to another host.
        provide_repository(repository)
        if awaits_id(own) or not repository.unlock():
            return 0
        take("schedule")
        print("has taken a backup", flush=True)
        return min(state().newest + every - time.time(), LOOK_SECONDS)


def serve() -> None:
    own = settings()
    overdue = time.time() + min(own.every_seconds, GRACE_SECONDS)
    note(State(time.time(), overdue=overdue, damaged=state().damaged))
    while own.every_seconds == 0:
        time.sleep(GRACE_SECONDS)
    round_seconds, told = TURN_SECONDS * own.hosts, ""
    while True:
        time.sleep((own.rank * TURN_SECONDS - time.time()) % round_seconds)
        try:
            idle, told = take_if_due(), ""
        except CommandError as error:
            if str(error) != told:
                told = str(error)
                print(f"cannot take a backup: {told}", flush=True)
            idle = 0 if error.exit_code == NOT_YET else min(own.every_seconds, RETRY_SECONDS)
        time.sleep(max(idle, 1))

"""Proves that this host can write to the target."""

import contextlib
import time

from backup_advice import general_fix
from backup_repository import ASK_SECONDS, LOCKED, Repository
from backup_settings import settings
from backup_state import alone
from node_command import CommandError, until

# A new policy or RAM role takes effect with a delay.
ROLE_SECONDS = 60
# The schedule may be trying the target too, and then gives up within this time.
SCHEDULE_SECONDS = 2 * ASK_SECONDS


def provide(repository: Repository) -> None:
    """Does not wait for `alone`, since the schedule keeps it until the end of its first backup."""
    deadline = time.monotonic() + SCHEDULE_SECONDS
    while not repository.exists():
        with contextlib.suppress(BlockingIOError), alone(waits=time.monotonic() > deadline):
            if settings().folder:
                repository.create_by_renaming()
            repository.create()
            return
        time.sleep(1)


def write_lock() -> None:
    """restic writes a lock file, and deletes it again. That leaves nothing in the repository."""
    repository = Repository()
    provide(repository)
    if repository.run("cat", "config", "--retry-lock=20s", seconds=ASK_SECONDS, allowed=LOCKED).returncode:
        print(f"{repository.shown} was not checked, since it is locked. Run npx cdktf-brokers backup now")


def check_target() -> None:
    own = settings()
    try:
        until(ROLE_SECONDS if own.by_role else 0, write_lock)
    except CommandError as error:
        raise CommandError(f"{error}{general_fix(str(error), own)}") from None

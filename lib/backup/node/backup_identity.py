"""Asks the server for the id of its cluster, and remembers it for when the server cannot be asked."""

import contextlib
import re

import backup_link as link
from backup_history import Identity
from backup_settings import RUN, deployment
from node_command import CommandError

REMEMBERED = RUN / "backup-cluster-id"


def remembered() -> Identity:
    line = REMEMBERED.read_text() if REMEMBERED.exists() else ""
    found = re.fullmatch(r"([0-9a-f]{32}) (\w+)", line)
    return Identity(deployment(), *(found.groups() if found else ()))


def asked() -> Identity:
    """The caller must hold the lock `alone`. Raises `CommandError` while the server is not running."""
    line, draft = link.cluster_id_line(), REMEMBERED.with_suffix(".new")
    draft.write_text(line)
    draft.replace(REMEMBERED)
    return remembered()


def latest() -> Identity:
    with contextlib.suppress(CommandError):
        return asked()
    return remembered()

"""Prints the lines of a drift command that have fields; see `GroupSpec.driftCommand`."""

import os
import re
import shlex
from collections.abc import Iterable, Mapping
from typing import NamedTuple

# Cloud Assistant truncates long output.
MAX_KEPT_LINES = 40


class Kept(NamedTuple):
    """A value that was changed by hand, and stays because reverting it could delete data."""

    subject: str
    running: str
    declared: str
    code: str
    revert: tuple[str, ...]


def replace_control_characters(text: str) -> str:
    return re.sub(r"[\x00-\x1f\x7f-\x9f]", " ", text)


def print_kept(values: Iterable[Kept]) -> None:
    distinct = list(dict.fromkeys(values))
    shown, others = distinct[:MAX_KEPT_LINES], len(distinct[MAX_KEPT_LINES:])
    if others:
        shown[-1] = shown[-1]._replace(subject=f"({others} more values are not shown) {shown[-1].subject}")
    for each in shown:
        fields = each.subject, each.running or "empty", each.declared, each.code, shlex.join(each.revert)
        print(join_fields("kept", *fields))


def format_locked(user: str, change: str) -> str:
    return join_fields("locked", user, change)


def print_locked(changes: Mapping[str, str]) -> None:
    """Takes what was done to each user."""
    shown, others = [*changes.items()][:MAX_KEPT_LINES], len(changes) - MAX_KEPT_LINES
    if others > 0:
        shown[-1] = shown[-1][0], f"{shown[-1][1]}, and {others} more users were locked out"
    for user, change in shown:
        print(format_locked(user, change))


def format_members(subject: str, sentence: str) -> str:
    return join_fields("members", subject, sentence)


def format_durability(setting: str, sentence: str) -> str:
    return join_fields("durability", setting, sentence)


def join_fields(*fields: str) -> str:
    return "\t".join(map(replace_control_characters, fields))


def read_only_users() -> list[str] | None:
    """Returns the users to which a command is limited, if it is; see `GroupSpec.repairCommand`."""
    return os.environ["ONLY_USERS"].split("\n") if os.environ.get("ONLY_USERS") else None


def format_password(user: str) -> str:
    return f"password\tuser {user}"

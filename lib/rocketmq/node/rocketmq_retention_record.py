"""Carries the kept retention settings of this container's broker over a restart, on its data disk."""

import contextlib
import json
import os
import re
from pathlib import Path

from rocketmq_remoting import text_if_any
from rocketmq_retention import HOURS, Values, find_kept, parse
from rocketmq_store import CONFIGURATION, STORE

INSTALLED = Path("/etc/rocketmq")
# What the code declared when the running broker got its settings.
APPLIED = Path("/run/rocketmq/retention.json")
RECORD = STORE.parent / "retention.json"
# Has a file of its own, which the watchers of earlier releases write too.
LAST_HOURS = STORE.parent / "retention-hours"


def read_declared(folder: Path = INSTALLED) -> dict[str, str]:
    """The file retention-hours is missing where the code sets no retention."""
    declared = parse((folder / "broker.conf").read_text("latin-1"))
    if not (folder / "retention-hours").exists():
        del declared[HOURS]
    return declared


def read_running() -> dict[str, str]:
    return parse(CONFIGURATION.read_text("latin-1"))


def read_applied() -> Values | None:
    applied: Values | None = json.loads(text_if_any(APPLIED) or "null")
    return applied


def write(path: Path, text: str) -> None:
    if text != text_if_any(path):
        draft = path.with_suffix(f".{os.getpid()}")
        with draft.open("w") as file:
            print(text, end="", file=file, flush=True)
            os.fsync(file.fileno())
        draft.replace(path)


def mark_applied(declared: Values) -> None:
    write(APPLIED, json.dumps(declared))


def save() -> None:
    """Call it only after `restore`. Until then, the broker's configuration has the code's values."""
    deployed, running = read_applied(), read_running()
    # The broker may be rewriting the file.
    if running.get(HOURS):
        write(LAST_HOURS, running[HOURS])
        write(RECORD, json.dumps({"deployed": deployed, "running": running}, sort_keys=True))


def find_restored(declared: Values) -> dict[str, str]:
    record = {}
    with contextlib.suppress(ValueError):
        record = json.loads(text_if_any(RECORD))
    running = record.get("running", {}) | {HOURS: text_if_any(LAST_HOURS)}
    return find_kept(running, declared, record.get("deployed"))


def restore() -> None:
    """Gives a starting broker its retention. A deploy may have changed it while the broker waited."""
    declared, text = read_declared(), CONFIGURATION.read_text("latin-1")
    for name, value in (declared | find_restored(declared)).items():
        text = re.sub(rf"(?m)^{name}=.*\n", "", text) + f"{name}={value}\n"
    CONFIGURATION.write_text(text, "latin-1")
    mark_applied(declared)

"""Keeps the retention that a broker has last run with, since a deploy cannot ask brokers that are down."""

import contextlib
import json
import os
import re
from pathlib import Path

from kafka_cluster import PROPERTIES
from kafka_logs import HOME
from kafka_retention import SETTINGS, file_losses
from node_command import CommandError

RECORD = HOME / "retention.json"
STARTED = Path("/run/kafka/started.properties")


def properties_in(file: Path) -> dict[str, str]:
    lines = re.findall(r"(?m)^([^=#\n]+)=(.*)$", file.read_text())
    return {name: value.strip() for name, value in lines}


def assert_nothing_dropped() -> None:
    """Raises CommandError if a removed property shortens the recorded retention. Otherwise records it."""
    names = {name for setting in SETTINGS for name in setting.properties}
    now = {name: value for name, value in properties_in(PROPERTIES).items() if name in names}
    before = {}
    with contextlib.suppress(FileNotFoundError, ValueError):
        before = json.loads(RECORD.read_text())
    if losses := list(file_losses(before, now)):
        raise CommandError("; ".join(losses))
    # A full disk must not keep a broker from starting with a shorter retention.
    with contextlib.suppress(OSError):
        if now != before:
            draft = RECORD.with_suffix(".new")
            with draft.open("w") as file:
                print(json.dumps(now), end="", file=file, flush=True)
                # A record that a power cut has emptied would permit any retention.
                os.fsync(file.fileno())
            draft.replace(RECORD)

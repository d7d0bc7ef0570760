"""Examines the disk of the member in this container."""

import contextlib
import re
import shutil
import subprocess
import time

import zookeeper_ensemble as ensemble
import zookeeper_start_rules as rules
from node_command import CommandError
from zookeeper_ensemble import HOME

DATA = HOME / "data"
STORE = DATA / "version-2"
# Holds stores that the server could not load, until somebody deletes them.
ASIDE = HOME / "set-aside"
# The server logs the errors of its quorum here.
ERRORS = HOME / "errors.log"
# A disk with less room counts as full.
LEAST_FREE_MIB = 4


def has_data() -> bool:
    epoch = STORE / "currentEpoch"
    text = epoch.read_text(errors="replace").strip() if epoch.exists() else ""
    return rules.has_data(text, [path.name for path in STORE.glob("*")])


def heads_of_snapshots() -> dict[str, bytes]:
    heads = {}
    for path in STORE.glob("snapshot.*"):
        with path.open("rb") as file:
            heads[path.name] = file.read(8)
    return heads


def remove_partial_copy() -> None:
    if not STORE.exists():
        return
    # The epoch goes last, since a part of a copy would count as data without it.
    for part in [*STORE.glob("snapshot.*"), *STORE.glob("log.*")]:
        part.unlink()
    shutil.rmtree(STORE)


def load_failure(seconds: float = float("inf")) -> str:
    """Returns the root cause if the server failed to load its data within the last `seconds`."""
    if not ERRORS.exists() or time.time() - ERRORS.stat().st_mtime > seconds:
        return ""
    entries = re.split(r"(?m)^\[.*\n", ERRORS.read_text(errors="replace"))
    failures = [entry for entry in entries if ".loadDataBase(" in entry]
    causes = re.findall(r"(?m)^(?:Caused by: )?(\S.*)$", failures[-1]) if failures else [""]
    return str(causes[-1])


def set_aside() -> None:
    ASIDE.mkdir(exist_ok=True)
    target = ASIDE / f"{STORE.name}-{time.strftime('%Y%m%dT%H%M%S')}"
    STORE.rename(target)
    print(f"keeps {STORE} as {target}: it cannot be loaded, and the others have the data", flush=True)


def is_full() -> bool:
    return shutil.disk_usage(HOME).free < LEAST_FREE_MIB << 20


def assert_room() -> None:
    if is_full():
        aside = f", delete {ASIDE}" if ASIDE.exists() else ""
        ways = f"enlarge it{aside}, or deploy a lower autopurge.snapRetainCount"
        reason = f"its disk is full, with less than {LEAST_FREE_MIB} MiB free: {ways}"
        raise CommandError(reason, cause="disk-full")


def purge() -> None:
    """Deletes the old snapshots and logs that the server would delete at its start."""
    settings = ensemble.SETTINGS.read_text()
    if not STORE.exists() or int(rules.value_in(settings, "autopurge.purgeInterval")) == 0:
        return
    kept = rules.value_in(settings, "autopurge.snapRetainCount").strip()
    command = ensemble.java("org.apache.zookeeper.server.PurgeTxnLog", str(DATA), "-n", kept)
    with contextlib.suppress(subprocess.TimeoutExpired):
        subprocess.run(command, timeout=300, check=False)

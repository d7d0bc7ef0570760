#!/usr/bin/env python3
# zookeeper-prepare start
# Writes the server's configuration: the delivered settings, and the members that it knew last.
# Delays its start as zookeeper_start_rules.py decides.
import contextlib
import socket
import threading
import time
from collections.abc import Callable
from pathlib import Path

import zookeeper_disk as disk
import zookeeper_ensemble as ensemble
import zookeeper_start_rules as rules
from node_command import Answer, CommandError, assert_may_bootstrap, main, record_cause
from zookeeper_ensemble import MAY_VOTE, MOVED, MY_ID, RUNNING, WAITING
from zookeeper_start_rules import Members, Membership

# The server reads the version of a membership from the end of its file name. This one yields to any other.
UNVERSIONED = RUNNING.with_name("zoo.cfg.dynamic")


def tell_state(listener: socket.socket) -> None:
    while True:
        with contextlib.suppress(OSError), listener.accept()[0] as connection:
            connection.sendall(b"founder" if MAY_VOTE.exists() else b"empty")


def has_moved(members: Members) -> bool:
    return MY_ID in members and members[MY_ID] != ensemble.declared().members[MY_ID]


def first_members() -> tuple[Path, Membership]:
    """Returns the members with which an empty server may start now, and their file."""
    declared, roll = ensemble.declared(), ensemble.call_roll()
    if rules.joins_bootstrap(roll, MAY_VOTE.exists()):
        assert_may_bootstrap()
        MAY_VOTE.touch()
    known = rules.start_of_empty(MY_ID, MAY_VOTE.exists(), roll, declared)
    if known == "vote":
        return UNVERSIONED, Membership(declared.members)
    MAY_VOTE.unlink(missing_ok=True)
    # Without the version it would take over the others' list, and try to listen at its previous address.
    path = Path(f"{UNVERSIONED}.{known.version}") if has_moved(known.members) else UNVERSIONED
    return path, known


def awaited(attempt: Callable[[], Answer]) -> Answer:
    """Retries an attempt until it succeeds, and reports each new error to `ready` and the log."""
    told = ""
    while True:
        try:
            return attempt()
        except CommandError as error:
            if str(error) != told:
                told = str(error)
                record_cause(WAITING, error.cause)
                ensemble.replace(WAITING, told)
                print(told, flush=True)
        time.sleep(0.5)


def await_members() -> tuple[Path, Membership]:
    listener = socket.create_server(("", ensemble.declared().ports["founding"]))
    threading.Thread(target=tell_state, args=[listener], daemon=True).start()
    return awaited(first_members)


def last_membership() -> tuple[Path, Membership]:
    """Returns the file of the members that the server knew last. Restored data comes without one."""
    name = rules.value_in(RUNNING.read_text(), "dynamicConfigFile") if RUNNING.exists() else ""
    if not Path(name).is_file():
        return UNVERSIONED, Membership(ensemble.declared().members)
    return Path(name), rules.parse_membership(Path(name).read_text())


def start() -> None:
    WAITING.unlink(missing_ok=True)
    if disk.is_full():
        disk.purge()
    awaited(disk.assert_room)
    disk.DATA.mkdir(exist_ok=True)
    if rules.sets_aside(disk.load_failure(), disk.has_data(), ensemble.call_roll):
        disk.set_aside()
    disk.ERRORS.unlink(missing_ok=True)
    settings = ensemble.SETTINGS.read_text()
    if disk.has_data():
        MAY_VOTE.unlink(missing_ok=True)
        if rules.is_first_snapshot_blank(disk.heads_of_snapshots()):
            # The server replays its logs on the empty database, or votes with that if it has logged nothing.
            settings += "snapshot.trust.empty=true\n"
            MAY_VOTE.touch()
        path, known = last_membership()
    else:
        disk.remove_partial_copy()
        path, known = await_members()
    if has_moved(known.members):
        # It follows from its new address until a deploy tells the others.
        ensemble.replace(MOVED, f"{path.suffix[1:]} {known.members[MY_ID]}")
    if MY_ID not in known.members:
        # A server starts only if it is listed. It follows without a vote until a deploy adds it.
        # It would also need a group in a hierarchical quorum.
        path, known = UNVERSIONED, known._replace(weights=())
    members = known.members | {MY_ID: ensemble.declared().members[MY_ID]}
    # Members that disagree about who votes could elect two leaders, so observers and weights stay.
    ensemble.replace(path, "\n".join(ensemble.format_membership(known._replace(members=members))))
    ensemble.replace(disk.DATA / "myid", f"{MY_ID}\n")
    ensemble.replace(RUNNING, f"{settings}dynamicConfigFile={path}\n")
    WAITING.unlink(missing_ok=True)


main({"start": start})

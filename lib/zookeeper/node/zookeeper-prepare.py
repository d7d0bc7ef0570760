#!/usr/bin/env python3
# zookeeper-prepare start
# Writes the server's configuration: the delivered settings, and the members that it knew last.
#
# A member with an empty disk may have acknowledged writes. Its vote could elect a leader that lacks them.
# So it waits for an ensemble that serves, and has no vote until it has that ensemble's data.
# Only when every other member says that its disk is empty too, it becomes a founder, which may vote.
# Founders start once all are founders, so that none waits for the word of one that has gone on.
import contextlib
import shutil
import socket
import threading
import time
from pathlib import Path

import zookeeper_ensemble as ensemble
from node_command import Trouble, main
from zookeeper_ensemble import MAY_VOTE, MY_ID, RUNNING, WAITING, Members

DATA = ensemble.HOME / "data"
STORE = DATA / "version-2"
# The server reads the version of a membership from the end of its file name. This one yields to any other.
UNVERSIONED = RUNNING.with_name("zoo.cfg.dynamic")


def has_data() -> bool:
    epoch = STORE / "currentEpoch"
    # The epoch stays -1 until the first copy of the leader's data is whole.
    if epoch.exists() and epoch.read_text().strip() == "-1":
        return False
    return any(STORE.glob("snapshot.*")) or any(STORE.glob("log.*"))


def tell_state(listener: socket.socket) -> None:
    while True:
        with contextlib.suppress(OSError), listener.accept()[0] as connection:
            connection.sendall(b"founder" if MAY_VOTE.exists() else b"empty")


def first_members() -> Members:
    """Returns the members with which an empty server may start now."""
    declared = ensemble.declared()
    others = {each: address for each, address in declared.members.items() if each != MY_ID}
    states = ensemble.from_each(others, lambda to: ensemble.exchange(to, declared.ports["founding"], ""))
    silent = {each: address for each, address in others.items() if not states[each]}
    answers = ensemble.from_each(silent, lambda address: ensemble.ask(address, "conf")).values()
    for conf in answers:
        if voters := ensemble.members_in(conf):
            return voters
    if not silent:
        MAY_VOTE.touch()
    if MAY_VOTE.exists() and (any(answers) or all(state == "founder" for state in states.values())):
        return declared.members
    if not silent:
        raise Trouble("the members agree on a new ensemble")
    raise Trouble(f"its disk is empty, so it waits for {declared.names(silent)} to serve, or to be empty too")


def await_members() -> Members:
    listener = socket.create_server(("", ensemble.declared().ports["founding"]))
    threading.Thread(target=tell_state, args=[listener], daemon=True).start()
    told = ""
    while True:
        try:
            return first_members()
        except Trouble as trouble:
            if str(trouble) != told:
                told = str(trouble)
                ensemble.replace(WAITING, told)
                print(told, flush=True)
        time.sleep(0.5)


def last_membership() -> tuple[Path, Members]:
    """Returns the file of the members that the server knew last. Restored data comes without one."""
    name = ensemble.value_in(RUNNING.read_text(), "dynamicConfigFile") if RUNNING.exists() else ""
    if not Path(name).is_file():
        return UNVERSIONED, ensemble.declared().members
    return Path(name), ensemble.members_in(Path(name).read_text())


def start() -> None:
    WAITING.unlink(missing_ok=True)
    DATA.mkdir(exist_ok=True)
    if has_data():
        path, members = last_membership()
    else:
        if STORE.exists():
            # The epoch goes last, since a part of a copy would count as data without it.
            for part in [*STORE.glob("snapshot.*"), *STORE.glob("log.*")]:
                part.unlink()
            shutil.rmtree(STORE)
        path, members = UNVERSIONED, await_members()
    if MY_ID not in members:
        # A server starts only if it is listed. It follows without a vote until a deploy adds it.
        path, members = UNVERSIONED, members | {MY_ID: ensemble.declared().members[MY_ID]}
    ensemble.replace(path, "\n".join(ensemble.server_lines(members)))
    ensemble.replace(DATA / "myid", f"{MY_ID}\n")
    ensemble.replace(RUNNING, f"{ensemble.SETTINGS.read_text()}dynamicConfigFile={path}\n")
    WAITING.unlink(missing_ok=True)


main({"start": start})

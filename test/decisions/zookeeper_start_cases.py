import sys
from collections.abc import Callable
from contextlib import nullcontext
from threading import Thread
from types import SimpleNamespace
from typing import Any

from decision_table import Case
from fake_node import NO_BOOTSTRAP, WAITS, Ends, Files, Outcome, locate
from fake_zookeeper import HOME, FakeZooKeeper

COVERS = {
    "zookeeper-member": "accept_loss",
    "zookeeper-prepare": "tell_state first_members awaited last_membership start",
    "zookeeper-recovery": "*",
    "zookeeper_disk": "has_data remove_partial_copy load_failure is_full purge",
    "zookeeper_ensemble": "call_roll",
}
STORE = f"{HOME}/data/version-2"
SNAPSHOT = f"{STORE}/snapshot.0"
DATA = {SNAPSHOT: "ZKSN", f"{STORE}/currentEpoch": "1"}
UNLOADABLE = {**DATA, f"{HOME}/errors.log": "[ERROR]\nIOException\n at QuorumPeer.loadDataBase()\n"}
MEMBERS = f"{HOME}/zoo.cfg.dynamic.a"
WITH_MEMBERS = {
    **DATA,
    MEMBERS: "server.1=192.0.2.1:2888:3888",
    f"{HOME}/zoo.cfg": f"dynamicConfigFile={locate(MEMBERS)}",
}
WAITING = {"/run/zookeeper/waiting": "its disk is empty", f"{HOME}/data/": ""}


class Starting(FakeZooKeeper):
    def inspect_disk(self) -> list[str]:
        is_aside = any(locate(HOME).glob("set-aside/*/snapshot.0"))
        changes = {
            "set aside" if is_aside else "erase": SNAPSHOT in self.files and not locate(SNAPSHOT).exists(),
            "vote": locate(f"{HOME}/data/initialize").exists(),
            "move": locate(f"{HOME}/moved").exists(),
        }
        return [change for change, has_happened in changes.items() if has_happened]


class Asked(FakeZooKeeper):
    """Ends with what it tells the first member that asks for its state."""

    def list_fakes(self) -> dict[str, object]:
        listener = SimpleNamespace(accept=lambda: [nullcontext(SimpleNamespace(sendall=sys.exit))])
        return super().list_fakes() | {
            "socket.create_server": lambda _: listener,
            "threading:Thread.start": Thread.run,
        }


def ask_state(files: Files) -> Callable[[], object]:
    return lambda: Asked(files).run("zookeeper-prepare start").code


def run(command: str, files: Files, *others: str, **state: Any) -> Callable[[], Outcome]:
    """`others` has the states of the members from 2 on."""
    files, states = {"/run/zookeeper/": "", **files}, dict(enumerate(others, 2))
    return lambda: Starting(files, max_seconds=20, states=states, **state).run(f"zookeeper-{command}")


def start(files: Files, *others: str, **state: Any) -> Callable[[], Outcome]:
    return run("prepare start", files, *others, **state)


def join_as_new_member() -> list[str]:
    start({}, voters=[2, 3])()
    return [line.split("=")[0] for line in locate(f"{HOME}/zoo.cfg.dynamic").read_text().split()]


def find_members_file(files: Files) -> str:
    start(files)()
    return locate(f"{HOME}/zoo.cfg").read_text().strip().rpartition("/")[2]


def restart_with(members: str) -> str:
    start(WITH_MEMBERS | {MEMBERS: members})()
    return locate(MEMBERS).read_text()


BY_HAND = "server.1=192.0.2.1:2888:3888\nserver.2=192.0.2.2:2888:3888:observer\ngroup.1=1\nweight.1=2"
STARTS, VOTES, NO_PLAN = Ends(0), Ends(0, "", "vote"), Outcome(0, "", [])

CASES: list[Case] = [
    ("a member with data starts alone", start(DATA, "down", "down"), STARTS),
    ("with the voters that it knew last", lambda: find_members_file(WITH_MEMBERS), "zoo.cfg.dynamic.a"),
    ("and with their roles and weights", lambda: restart_with(BY_HAND), BY_HAND),
    ("an empty member says so", ask_state({}), b"empty"),
    ("and when it has agreed to bootstrap", ask_state({f"{HOME}/data/initialize": ""}), b"founder"),
    ("empty members bootstrap", start({}, "founder", "founder"), VOTES),
    ("once all have agreed", start({}, "founder", "empty"), Ends(WAITS, "are bootstrapping", "vote")),
    ("not beside a silent one", start({}, "empty", "down"), Ends(WAITS, "waits for zk-3")),
    ("nor beside one with data", start({}, "empty", "electing"), Ends(WAITS, "accept-loss")),
    (
        "nor if the ensemble has run before",
        start(NO_BOOTSTRAP, "founder", "founder"),
        Ends(WAITS, "has run before"),
    ),
    ("an empty member joins an ensemble without voting", start({f"{HOME}/data/initialize": ""}), STARTS),
    ("its list of members has no version", lambda: find_members_file({}), "zoo.cfg.dynamic"),
    ("a new member adds itself to that list", join_as_new_member, ["server.1", "server.2", "server.3"]),
    ("a partial copy is erased", start({**DATA, f"{STORE}/currentEpoch": "-1"}), Ends(0, "", "erase")),
    ("a blank first snapshot is kept", start({**DATA, SNAPSHOT: bytes(8)}), VOTES),
    ("unloadable data is set aside beside a healthy ensemble", start(UNLOADABLE), Ends(0, "", "set aside")),
    ("and otherwise kept", start(UNLOADABLE, "electing", "down"), STARTS),
    ("a full disk is purged", start(DATA, free_mib=3), Ends(WAITS, "disk is full", "purge all but 5")),
    ("not with autopurge off", start(DATA, free_mib=3, purge_hours=0), Ends(WAITS, "disk is full")),
    ("accept-loss lets an empty member vote", run("member accept-loss", WAITING, "empty", "electing"), VOTES),
    (
        "not past a silent host",
        run("member accept-loss", WAITING, "down", "electing"),
        Ends(1, "only zk-2 has"),
    ),
    ("unless it is named", run("member accept-loss zk-2", WAITING, "down", "electing"), VOTES),
    (
        "not on a member with data",
        run("member accept-loss", WAITING | DATA, "empty", "electing"),
        Ends(1, "does not wait"),
    ),
    ("nor on one that runs", run("member accept-loss", {}, "empty", "electing"), Ends(1, "does not wait")),
    (
        "recover names the loss",
        run("recovery plan", WAITING, "empty", "electing"),
        Ends(0, "only zk-1, zk-2 had"),
    ),
    (
        "also of a silent host",
        run("recovery plan", WAITING, "electing", "down"),
        Ends(0, "only zk-1, zk-3 had"),
    ),
    ("and then accepts it", run("recovery accept-loss", WAITING, "electing", "down"), VOTES),
    ("it proposes no loss beside a majority", run("recovery plan", WAITING, "electing", "electing"), NO_PLAN),
]

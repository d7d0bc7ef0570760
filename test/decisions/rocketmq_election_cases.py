import socket

import rocketmq_election as rules
from decision_table import Case
from rocketmq_election import Broker, Told

A, B, C = "10.0.0.1:10911", "10.0.0.2:10911", "10.0.0.3:10911"
IDS = {A: 1, B: 2, C: 3}
EMPTY_CONTROLLER: Told = {"address": ""}


def log(end: int, epoch: int = 2, start: int = 0, **more: object) -> Told:
    return {"end": end, "start": start, "epoch": epoch, **more}


def record(*in_sync: str, master: str = "", epoch: int = 2, alive: str = "") -> Told:
    replicas = [{"brokerId": IDS[each], "brokerAddress": each, "alive": each in alive} for each in in_sync]
    return {
        "inSyncReplicas": replicas,
        "masterEpoch": epoch,
        "masterAddress": master,
        "masterBrokerId": IDS.get(master),
    }


def choose(
    known: Told, *logs: Told | None, waited: int = 0, silent: str = "", running: str = "", confirmed: int = 0
) -> rules.Choice:
    """Decides for A, whose log is the first. Its messages have the checksum 7. None was never heard of."""
    members = [A, B, C][: len(logs)]
    told = {address: its for address, its in zip(members, logs, strict=True) if its}
    present = [address for address in told if address != silent]
    group = rules.Group(members, known, told, present, running.split())
    return rules.choose(Broker(A, 1, told[A]["end"], confirmed, lambda _: 7), group, waited)


def role(known: Told, number: int = 1) -> str:
    return rules.role(Broker(A, number, 100, 0, lambda _: 7), 2, known)


def protected(stored_by: str, flags: int = 0, properties: bytes = b"") -> int:
    address = socket.inet_aton(stored_by.split(":")[0]) + (10911).to_bytes(4)
    return rules.protected_end(B, bytes(39) + bytes([flags]) + bytes(24) + address + properties, 100, 40)


def may_vote(own: str, *heard: Told) -> bool:
    told = dict(zip([A, B, C], heard, strict=False))
    return rules.controller_may_vote(own, told, told)


NEW, LOST = log(0, 0), log(0, 0, lost="the cluster has served")
CASES: list[Case] = [
    ("a new group starts", lambda: choose({}, NEW, NEW).action, "bootstrap"),
    ("a new group waits for all", lambda: choose({}, NEW, None)[:2], ("await-hosts", [B])),
    ("a group that lost all disks stays down", lambda: choose({}, LOST, LOST).action, "report-loss"),
    ("a lost disk beside a new broker starts", lambda: choose({}, LOST, NEW).action, "bootstrap"),
    ("a lost disk yields to a log", lambda: choose({}, LOST, log(9))[:2], ("await-leader", [B])),
    ("empty logs with an epoch are no new group", lambda: choose({}, log(0), NEW).action, "register"),
    (
        "empty logs with a record are no new group",
        lambda: choose(record(B), NEW, NEW)[:3],
        ("register", [], {"needsAll": True}),
    ),
    ("a log beside an empty one is no new group", lambda: choose({}, NEW, log(9, 0)).action, "await-leader"),
    (
        "the master with the longest log leads in a later epoch",
        lambda: choose(record(A, B, master=A, epoch=5), log(9), log(8)),
        ("lead", [], {"needsAll": False}, 5),
    ),
    ("an in-sync slave with more starts", lambda: choose(record(A, master=B), log(9), log(8))[0], "start"),
    ("a shorter log waits", lambda: choose(record(A, B), log(8), log(9))[:2], ("await-leader", [B])),
    ("an in-sync log wins a tie", lambda: choose(record(B), log(9), log(9))[:2], ("await-leader", [B])),
    (
        "a later master beats a longer log",
        lambda: choose(record(A, B), log(9), log(8, start=5))[:2],
        ("await-leader", [B]),
    ),
    ("without epochs the length counts", lambda: choose(record(A), log(9, start=-1), log(8))[0], "start"),
    (
        "a longer log that is not in sync registers again",
        lambda: choose(record(B), log(9), log(8, epoch=1, last=7)),
        ("register", [], {"needsAll": True}, 2),
    ),
    (
        "a longer log that has diverged yields to the in-sync ones",
        lambda: choose(record(B, C), log(9), log(8, last=6), log(7))[:3],
        ("await-leader", [B], {"end": 7, "needsAll": False}),
    ),
    (
        "an in-sync log has never diverged",
        lambda: choose(record(A, B), log(9), log(8, last=6))[:3],
        ("start", [], {"needsAll": False}),
    ),
    (
        "a record older than the logs counts for nothing",
        lambda: choose(record(B, epoch=1), log(9), log(9)),
        ("register", [], {"needsAll": True}, 2),
    ),
    ("another id is not in sync", lambda: choose(record(A), log(9, id=4), log(8)).action, "register"),
    (
        "running brokers must restart before that",
        lambda: choose({}, log(9), log(8), running=B)[:3],
        ("await-restart", [B], {"needsAll": True}),
    ),
    (
        "the loss of the only in-sync log needs consent",
        lambda: choose(record(B), log(9), NEW)[:2],
        ("register-with-consent", [B]),
    ),
    (
        "an empty disk needs no consent beside an in-sync log",
        lambda: choose(record(B, C), log(9), log(8), NEW).action,
        "register",
    ),
    ("a silent broker is awaited", lambda: choose(record(A, B), log(9), None, waited=29)[0], "await-hosts"),
    ("an in-sync log leads after 30 s", lambda: choose(record(A, B), log(9), None, waited=30)[0], "start"),
    (
        "an in-sync log that was cut short never leads alone",
        lambda: choose(record(A, B), log(9), None, waited=999, confirmed=10).action,
        "await-hosts",
    ),
    (
        "a stale log never leads alone",
        lambda: choose(record(B), log(9), None, waited=999)[:3],
        ("await-hosts", [B], {"needsAll": False}),
    ),
    ("a better log that starts is awaited", lambda: choose({}, log(8), log(9), silent=B)[1], [B]),
    ("a silent broker may beat the best log", lambda: choose({}, log(8), log(9), None)[1], [C]),
    ("a live master is followed", lambda: role(record(B, master=B, alive=B)), "follow"),
    ("without a live broker it chooses", lambda: role(record(B, master=B)), "choose"),
    ("without a record it chooses", lambda: role({}), "choose"),
    ("an older master is not followed", lambda: role(record(B, master=B, alive=B, epoch=1)), "choose"),
    ("a dead master is not followed", lambda: role(record(B, C, master=B, alive=C)), "wait"),
    ("it waits while it counts as in sync", lambda: role(record(A, B, master=B, alive=B)), "wait"),
    ("it waits while it counts as alive", lambda: role(record(A, B, master=B, alive=A + B), 0), "wait"),
    ("an emptied broker is not the in-sync one", lambda: role(record(A, B, master=B, alive=B), 0), "follow"),
    ("the master's own messages are protected", lambda: protected(B), 100),
    ("those of another master only if confirmed", lambda: protected(A), 40),
    ("a committed message proves no master", lambda: protected(B, flags=8), 40),
    ("a delayed message proves no master", lambda: protected(B, properties=b"REAL_TOPIC"), 40),
    ("a log has its last master's start", lambda: rules.state([(1, 0), (2, 5), (3, 12)], 9), log(9, 3, 5)),
    ("a log without epochs has no start", lambda: rules.state([], 9), log(9, 0, -1)),
    ("an empty log keeps its epoch", lambda: rules.state([(2, 5)], 0), log(0)),
    ("epochs end with the log", lambda: rules.epochs_of_leader([(1, 3), (2, 9)], 0, 9), [(1, 0)]),
    ("lost epochs begin with the log", lambda: rules.epochs_of_leader([], 4, 9), [(0, 4)]),
    ("an empty controller votes beside a leader", lambda: may_vote(A, {}, {"isLeader": "true"}), True),
    ("three empty controllers bootstrap", lambda: may_vote(B, *[EMPTY_CONTROLLER] * 3), True),
    ("two empty controllers await the third", lambda: may_vote(A, *[EMPTY_CONTROLLER] * 2), False),
    ("the first of two elects the survivor", lambda: may_vote(A, *[EMPTY_CONTROLLER] * 2, {}), True),
    ("the second of two does not vote", lambda: may_vote(B, *[EMPTY_CONTROLLER] * 2, {}), False),
    ("two survivors elect alone", lambda: may_vote(A, EMPTY_CONTROLLER, {}, {}), False),
]

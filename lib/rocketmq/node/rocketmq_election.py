"""Decides which broker leads a group under controllers, and when an empty controller may vote.

It asks no server and reads no file. See docs/contributing/decisions.md#rocketmq-recovery.
"""

import re
import socket
from collections.abc import Callable
from typing import Any, Literal, NamedTuple

# An object that a broker or a controller has sent.
Told = dict[str, Any]
# The epoch of each master, and the offset at which it began.
Epochs = list[tuple[int, int]]
Action = Literal[
    "report-loss",
    "bootstrap",
    "await-leader",
    "await-hosts",
    "await-restart",
    "start",
    "lead",
    "register",
    "register-with-consent",
]

# Seconds that an in-sync broker waits for silent ones, which may have more.
WAIT_SECONDS = 30
# The last byte of a message's system flags, and the two bits that mark a part of a transaction.
FLAGS_BYTE, TRANSACTION_BITS = 39, 0xC
# Holds the address of the broker that stored a message, whether its sender had IPv4 or IPv6.
STORE_HOST = slice(64, 84)


class Broker(NamedTuple):
    """The broker that waits to start."""

    address: str
    id: int
    end: int
    # An offset that all in-sync brokers had reached.
    confirmed: int
    # Returns the checksum of the last message before an offset of its log.
    checksum_at: Callable[[int], int]


class Group(NamedTuple):
    members: list[str]
    # The controllers' record of the group. It is empty if they have none.
    record: Told
    # What each broker, including this one, has recently reported about its log.
    logs: dict[str, Told]
    # Those that answer now, and those among them in which RocketMQ runs.
    present: list[str]
    running: list[str]


class Choice(NamedTuple):
    action: Action
    # The brokers that the action names.
    about: list[str]
    # What this broker reports to the others from now on.
    facts: Told
    # The next master's epoch must exceed this one.
    epoch: int = 0


def state(known: Epochs, end: int) -> Told:
    """Describes a log. Of two logs, that whose last master began later is newer, or else the longer."""
    starts = [start for _, start in known if start <= end]
    return {"end": end, "start": max(starts, default=-1) if end else 0, "epoch": max(known, default=[0])[0]}


def ids(replicas: list[Told]) -> list[tuple[int, str]]:
    return [(replica["brokerId"], replica["brokerAddress"]) for replica in replicas]


def role(me: Broker, epoch: int, record: Told) -> Literal["choose", "wait", "follow"]:
    """Checks whether the group has a master that this broker, whose last master had `epoch`, may follow."""
    synced = record.get("inSyncReplicas", [])
    alive = [replica["brokerAddress"] for replica in synced if replica.get("alive")]
    if not alive or record["masterEpoch"] < epoch:
        return "choose"
    if record.get("masterAddress") not in alive or me.address in alive or (me.id, me.address) in ids(synced):
        return "wait"
    return "follow"


def protected_end(master: str, last: bytes, end: int, confirmed: int) -> int:
    """Returns the offset up to which a follower erases nothing without consent.

    A master that is missing its own messages has lost them, and may have confirmed them.
    Delayed and committed messages keep the address of their first broker, which thus proves nothing.
    """
    is_copied = last[FLAGS_BYTE] & TRANSACTION_BITS or re.search(b"REAL_TOPIC|TIMER_", last)
    host, port = master.split(":")
    is_masters = socket.inet_aton(host) + int(port).to_bytes(4) in last[STORE_HOST]
    return end if is_masters and not is_copied else confirmed


def epochs_before(known: Epochs, end: int) -> Epochs:
    return [each for each in known if each[1] < end]


def epochs_of_leader(known: Epochs, first: int, end: int) -> Epochs:
    """A master sends no message from before its first epoch, so that must begin with the log."""
    (epoch, start), *later = epochs_before(known, end) or [(0, end)]
    return [(epoch, min(start, first)), *later]


def choose(me: Broker, group: Group, waited: float) -> Choice:
    """Decides what this broker does in a group without a master."""
    logs, record = dict(group.logs), group.record
    if len(logs) == len(group.members) and not any(log["end"] for log in logs.values()):
        if all(log.get("lost") for log in logs.values()):
            return Choice("report-loss", [], {})
        # In a new group, any broker may lead.
        if not record and not any(log["epoch"] for log in logs.values()):
            return Choice("bootstrap", [], {})
    epoch = max(log["epoch"] for log in logs.values())
    # Controllers that have lost disks may know less than the brokers.
    synced = ids(record["inSyncReplicas"]) if record and record["masterEpoch"] >= epoch else []
    whole = [
        address
        for number, address in synced
        if address in logs and logs[address]["end"] and logs[address].get("id", number) == number
    ]
    facts: Told = {}
    # Leftovers of a network cut may make a previous master's log seem longer than an in-sync broker's.
    if me.address not in whole and any(has_diverged(me, logs[address]) for address in whole):
        facts["end"] = min(logs[address]["end"] for address in whole)
        logs[me.address] = logs[me.address] | facts
    by_epoch = all(log["start"] >= 0 for log in logs.values())
    best = max(logs, key=lambda its: (by_epoch and logs[its]["start"], logs[its]["end"], its in whole))
    silent = [address for address in group.members if address not in group.present]
    # Makes running brokers recommend a restart in their status.
    facts["needsAll"] = not silent and best not in whole and bool(synced or logs[best]["end"])
    if best != me.address and (best in whole or best in silent or not silent):
        return Choice("await-leader", [best], facts)
    # An in-sync broker has all confirmed messages, unless its log is shorter than it was.
    if silent and (best not in whole or waited < WAIT_SECONDS or me.confirmed > me.end):
        return Choice("await-hosts", silent, facts)
    if best in whole:
        is_master = record.get("masterBrokerId") == me.id
        return Choice("lead" if is_master else "start", [], facts, record["masterEpoch"])
    if group.running:
        return Choice("await-restart", group.running, facts)
    empty = [address for address in logs if not logs[address]["end"]]
    if me.end and not whole and empty:
        return Choice("register-with-consent", empty, facts, epoch)
    return Choice("register", [], facts, epoch)


def has_diverged(me: Broker, log: Told) -> bool:
    """Checks whether a waiting broker's log is shorter than this one, but not a prefix of it."""
    return "last" in log and log["end"] < me.end and me.checksum_at(log["end"]) != log["last"]


def controller_may_vote(own: str, present: dict[str, Told], heard: dict[str, Told]) -> bool:
    """Decides for a controller with an empty disk. Only the facts of an empty one have an `address`.

    Three empty controllers bootstrap a cluster. Of two, the first elects the survivor, whose log is longer.
    """
    if any(facts.get("isLeader") == "true" for facts in present.values()):
        return True
    empty = [address for address in heard if "address" in heard[address]]
    return len(heard) == 3 and (len(empty) == 3 or (len(empty) == 2 and empty[0] == own))

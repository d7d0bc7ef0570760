"""Moves replicas to other brokers. Checks the free space, throttles the moves, and fails if they stall."""

import contextlib
import fcntl
import json
import math
import os
import time
from collections import Counter
from collections.abc import Iterator

import kafka_cluster as cluster
import kafka_move_record as record
import kafka_watchers as watchers
from kafka_cluster import BROKER, BROKERS, DECLARED, TOPIC
from kafka_logs import HOME
from kafka_partitions import some
from kafka_placement import Placement
from kafka_protocol import Connection, Message, NoAnswer
from kafka_room import MIB, Room, size
from node_command import CommandError, until

# Holds the configs that remove a throttle, so that the next deploy can clean up after a killed one.
UNTHROTTLING = HOME / "unthrottling.json"
# Names the process that may move replicas. That of a cancelled deploy goes on until it is no longer named.
OWNER = cluster.WAITING.with_name("mover")
SET_ON_TOPIC, SET_ON_BROKER = 1, 2
SIDES = "leader", "follower"
ANSWER_SECONDS, SAMPLE_SECONDS, STALL_SECONDS = 60, 60, 600


def broker() -> Connection:
    return cluster.myself().connect()


def under_way() -> Placement:
    return cluster.list_reassignments(broker())


def take_turn() -> None:
    """Locks out other deploys until this process exits. The command of a killed deploy keeps running."""
    lock = os.open(cluster.WAITING.with_name("moving"), os.O_CREAT)
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        os.close(lock)
        raise CommandError(
            "an earlier deploy is still moving replicas: deploy again when it is done"
        ) from None


def find_owner() -> str:
    """Returns the id of the process that moves replicas, or an empty string."""
    with contextlib.suppress(FileNotFoundError):
        return os.readlink(OWNER)
    return ""


def assert_owner() -> None:
    if find_owner() != str(os.getpid()):
        raise CommandError("another deploy has taken over the moves")


@contextlib.contextmanager
def take_over() -> Iterator[None]:
    """Ends the command of an earlier deploy. Removes the throttle at the end, unless a later one needs it."""
    OWNER.unlink(missing_ok=True)
    until(2 * ANSWER_SECONDS, take_turn)
    # Unlike a file, a link needs no space on the disk.
    OWNER.symlink_to(str(os.getpid()))
    try:
        yield
    finally:
        assert_owner()
        unthrottle()


def sizes() -> dict[tuple[str, int], dict[int, int]]:
    """Returns the size in bytes of each partition on each declared broker that responds."""
    found: dict[tuple[str, int], dict[int, int]] = {}
    for member in BROKERS:
        with contextlib.suppress(NoAnswer):
            for key, size_bytes in cluster.read_sizes(member.connect()).items():
                found.setdefault(key, {})[member.id] = size_bytes
    return found


def bytes_to_copy(changes: Placement, before: Placement) -> Counter[int]:
    """Counts what each broker has yet to receive."""
    held, missing = sizes(), Counter[int]()
    for key, replicas in changes.items():
        copies = held.get(key, {})
        for number in set(replicas) - set(before.get(key, [])):
            missing[number] += max(copies.values(), default=0) - copies.get(number, 0)
    return missing


def describe_progress() -> str:
    """Returns an empty string if no move is recorded."""
    if not record.RECORD.exists():
        return ""
    now, held = {each.key: each.replicas for each in cluster.partitions(broker())}, sizes()
    done = left = 0
    for key, move in record.read_valid(now | under_way()).items():
        copies = held.get(key, {})
        for number in set(move.target) - set(move.source):
            done += copies.get(number, 0)
            left += max(copies.values(), default=0) - copies.get(number, 0)
    return f"{size(done)} copied, {size(left)} left"


def assert_measured(before: Placement, changes: Placement) -> None:
    """A partition whose size no broker reports would count as empty."""
    held = sizes()
    if unknown := [key for key, ids in changes.items() if set(ids) - set(before[key]) and key not in held]:
        names = some(f"{topic}-{number}" for topic, number in unknown)
        raise CommandError(f"no broker reports the size of {names}, which may not fit: deploy again")


def assert_room(before: Placement, changes: Placement) -> None:
    """Rejects moves that would stop producers. Replicas that leave a broker free their space only later."""
    until(30, lambda: assert_measured(before, changes))
    coming = +bytes_to_copy(changes, before)
    targets = [each for each in BROKERS if each.id in coming]
    told = until(30, lambda: watchers.answers_of_all(targets, "too little room", "room"))
    for member, answer in told.items():
        sharing = [each for each in told if told[each]["disk"] == answer["disk"]]
        needed, room = sum(coming[each.id] for each in sharing), Room(*answer["room"])
        if room.free - needed < room.limit:
            raise CommandError(
                f"the moves need {size(needed)} on the disk of {member}, which has {size(room.free)} free "
                f"and keeps {size(room.limit)}: enlarge the disks, or deploy a shorter retention first"
            )


def as_it_is(kind: int, name: str, keys: list[str]) -> Message:
    """Returns the change that restores these configs. A broker reports only its own."""
    server = broker() if kind == TOPIC else next(each for each in BROKERS if str(each.id) == name).connect()
    found = cluster.configs(server, kind, [name], keys)[name]
    own = {
        each["Name"]: each["Value"] for each in found if each["ConfigSource"] in (SET_ON_TOPIC, SET_ON_BROKER)
    }
    return cluster.config_change(kind, name, {key: own.get(key) for key in keys})


def throttle(before: Placement, batch: Placement) -> None:
    """Limits only the new replicas. Kafka never throttles one that is in sync."""
    replicas: dict[str, dict[str, list[str]]] = {}
    for (topic, number), ids in batch.items():
        old = before[topic, number]
        for side, chosen in zip(SIDES, (old, [each for each in ids if each not in old]), strict=True):
            named = replicas.setdefault(topic, {}).setdefault(f"{side}.replication.throttled.replicas", [])
            named += [f"{number}:{each}" for each in chosen]
    # Hosts leave before the deploy delivers its files.
    rate = int(os.environ.get("MOVE_MIB_PER_SECOND") or DECLARED["moveMiBPerSecond"])
    rates = {f"{side}.replication.throttled.rate": str(rate * MIB) for side in SIDES}
    serving = cluster.serving(broker())
    wanted = [(BROKER, str(each.id), rates) for each in BROKERS if each.id in serving]
    wanted += [
        (TOPIC, name, {key: ",".join(ids) for key, ids in own.items()}) for name, own in replicas.items()
    ]
    previous = json.loads(UNTHROTTLING.read_text()) if UNTHROTTLING.exists() else []
    saved = {(each["ResourceType"], each["ResourceName"]) for each in previous}
    unsaved = [(kind, name, [*keys]) for kind, name, keys in wanted if (kind, name) not in saved]
    previous += until(ANSWER_SECONDS, lambda: [as_it_is(*each) for each in unsaved])
    draft = UNTHROTTLING.with_suffix(".new")
    draft.write_text(json.dumps(previous))
    draft.replace(UNTHROTTLING)
    cluster.alter_configs([cluster.config_change(*each) for each in wanted])


def unthrottle() -> None:
    if UNTHROTTLING.exists():
        cluster.alter_configs(json.loads(UNTHROTTLING.read_text()))
        UNTHROTTLING.unlink()


def has_arrived(batch: Placement) -> bool:
    # A partition that is gone has no replicas to move.
    now = {each.key: each.replicas for each in cluster.partitions(broker())}
    return all(now.get(key, ids) == ids for key, ids in batch.items()) and not under_way().keys() & batch


def await_arrival(before: Placement, batch: Placement) -> None:
    """Waits while the bytes to copy fall from one sample to the next. A burst of writes may raise them."""
    began = time.monotonic()
    left, sampled, deadline = 0, -math.inf, began + STALL_SECONDS
    while not until(ANSWER_SECONDS, lambda: has_arrived(batch)):
        assert_owner()
        if time.monotonic() - sampled >= SAMPLE_SECONDS:
            previous, left, sampled = left, bytes_to_copy(batch, before).total(), time.monotonic()
            if left < previous:
                deadline = sampled + STALL_SECONDS
        if time.monotonic() > deadline:
            topics = some({topic for topic, _ in batch})
            raise CommandError(
                f"replicas of {topics} have made no progress in {STALL_SECONDS} s, "
                f"with {size(left)} to copy, and continue without a throttle: "
                "raise moveMiBPerSecond, and deploy again"
            )
        time.sleep(min(0.3 + (time.monotonic() - began) / 10, 5))


def move_together(before: Placement, batch: Placement) -> None:
    assert_owner()
    if copied := {key: ids for key, ids in batch.items() if set(ids) - set(before[key])}:
        throttle(before, copied)
    until(ANSWER_SECONDS, lambda: cluster.reassign(broker(), batch))
    await_arrival(before, batch)


def cancel(moves: record.Moves) -> None:
    """Also waits for this broker's metadata, which lists both old and new replicas during a move."""

    def attempt() -> None:
        cluster.reassign(broker(), dict.fromkeys(under_way().keys() & moves))
        now = {each.key: each.replicas for each in cluster.partitions(broker()) if each.key in moves}
        if now.keys() - record.read_valid(now).keys():
            raise CommandError("the moves of an earlier deploy are not cancelled yet: deploy again")

    until(ANSWER_SECONDS, attempt)


def resume(staying: set[int]) -> None:
    """Finishes the running moves of an earlier deploy at the present rate, or cancels them if outdated."""
    running = until(ANSWER_SECONDS, under_way)
    own, origins = record.read_valid(running), record.find_origins(running, staying)
    wanted = {
        key: move.target for key, move in own.items() if set(move.target) <= set(origins.get(key, staying))
    }
    if outdated := {key: move for key, move in own.items() if key not in wanted}:
        cancel(outdated)
        print(f"cancelled the move of {some(f'{topic}-{number}' for topic, number in outdated)}")
    if wanted:
        before = {key: move.source for key, move in own.items()}
        throttle(before, wanted)
        await_arrival(before, wanted)
        print(f"finished the move of {some(f'{topic}-{number}' for topic, number in wanted)}")

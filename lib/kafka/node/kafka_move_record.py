"""Records the moves of a deploy, which `status` shows, and which the next deploy resumes or reverts."""

import json
import os
from typing import NamedTuple

from kafka_logs import HOME
from kafka_placement import Placement

RECORD = HOME / "moves.json"


class Move(NamedTuple):
    source: list[int]
    target: list[int]
    # The replicas before a shrink began. Empty for other moves.
    origin: list[int]


Moves = dict[tuple[str, int], Move]


def read() -> Moves:
    try:
        return {(topic, number): Move(*move) for (topic, number), move in json.loads(RECORD.read_text())}
    except FileNotFoundError:
        return {}


def read_valid(current: Placement) -> Moves:
    """Leaves out the partitions that someone else has since moved or deleted."""
    return {
        key: move
        for key, move in read().items()
        if set(current.get(key, [])) in (set(move.source), set(move.target))
    }


def add(before: Placement, changes: Placement, staying: set[int]) -> None:
    """Replaces the moves that have not begun. Writes nothing if nothing is copied: the disk may be full."""
    if all(set(ids) <= set(before[key]) for key, ids in changes.items()):
        return
    moves = {key: move._replace(target=before[key]) for key, move in read_valid(before).items()}
    origins = {key: move.origin for key, move in moves.items() if move.origin}
    for key, ids in changes.items():
        origin = [] if set(before[key]) <= staying else before[key]
        moves[key] = Move(before[key], ids, origins.get(key, origin))
    draft = RECORD.with_suffix(".new")
    with draft.open("w") as file:
        print(json.dumps(list(moves.items())), file=file, flush=True)
        os.fsync(file.fileno())
    draft.replace(RECORD)


def find_origins(current: Placement, staying: set[int]) -> Placement:
    """Returns the replicas from before a shrink, for the partitions whose brokers all stay after all."""
    moves = read_valid(current)
    return {key: move.origin for key, move in moves.items() if move.origin and set(move.origin) <= staying}

"""Prints what a restore will change, and what it has changed."""

from collections.abc import Iterable, Iterator, Sequence
from typing import Literal, NamedTuple

Verb = Literal["add", "replace", "change", "rewind", "advance", "remove", "leave"]

DONE: dict[Verb, str] = {
    "add": "added",
    "replace": "replaced",
    "change": "changed",
    "rewind": "rewound",
    "advance": "advanced",
    "remove": "removed",
    "leave": "left as they are",
}
# Cloud Assistant truncates long output. Each section has its own limit, so that none hides another.
MOST_ITEMS, MOST_CHARACTERS = 25, 200


class Section(NamedTuple):
    """Objects of one kind that a restore treats alike."""

    # A plural, such as "ACLs".
    things: str
    verb: Verb
    items: Sequence[str]


def printable(text: str) -> str:
    """Escapes control characters, since clients choose the names."""
    shown = "".join(each if each.isprintable() else ascii(each)[1:-1] for each in text)
    return shown if len(shown) <= MOST_CHARACTERS else f"{shown[: MOST_CHARACTERS - 3]}..."


def preview(sections: Iterable[Section]) -> Iterator[str]:
    filled = [each for each in sections if each.items]
    for things, verb, items in filled:
        yield f"{things} to {'leave as they are' if verb == 'leave' else verb}: {len(items)}"
        yield from (f"  {printable(item)}" for item in items[:MOST_ITEMS])
        if items[MOST_ITEMS:]:
            yield f"  and {len(items) - MOST_ITEMS} more"
    if all(each.verb == "leave" for each in filled):
        yield "nothing to change"


def summary(sections: Iterable[Section]) -> list[str]:
    lines = [f"{things} {DONE[verb]}: {len(items)}" for things, verb, items in sections if items]
    return lines or ["nothing changed"]


class Move(NamedTuple):
    """The offset of a consumer group in one partition or queue."""

    group: str
    topic: str
    saved: int
    # None if the group has no offset.
    present: int | None
    target: int


def offset_sections(moves: Iterable[Move]) -> list[Section]:
    """Adds up the distances for each group and topic, and lists the longest first."""
    back: dict[str, int] = {}
    forward: dict[str, int] = {}
    # For each group and topic, whether all its offsets are the saved ones.
    new: dict[str, bool] = {}
    for group, topic, saved, present, target in moves:
        name = f"group {group} on topic {topic}"
        if present is None:
            new[name] = new.get(name, True) and target == saved
        elif present != target:
            distances = back if target < present else forward
            distances[name] = distances.get(name, 0) + abs(target - present)

    def listed(distances: dict[str, int], effect: str) -> list[str]:
        ordered = sorted(distances, key=lambda name: (-distances[name], name))
        return [f"{name}: by {distances[name]}, and {effect}" for name in ordered]

    gone = ": not as saved, since the saved messages are gone"
    return [
        Section("offsets", "rewind", listed(back, "gets those messages again")),
        Section("offsets", "advance", listed(forward, "skips those messages")),
        Section("offsets", "add", [name if new[name] else name + gone for name in sorted(new)]),
    ]

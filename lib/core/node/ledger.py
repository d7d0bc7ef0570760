"""Tells what has left the code. A cluster keeps a ledger with an entry for each thing that was declared.

A deploy writes new entries before it makes their things, and strikes an entry after its thing is dealt with.
A deploy that is killed in between thus forgets nothing.
"""

from collections.abc import Iterable, Iterator, Mapping
from typing import NamedTuple

RETAIN, DELETE = "retain", "delete"
MOST_LINES = 40


class Entry(NamedTuple):
    # Says what becomes of the thing when it leaves the code.
    policy: str
    kind: str
    name: str

    def __str__(self) -> str:
        return "/".join(self)

    @staticmethod
    def of(text: str) -> "Entry":
        return Entry(*text.split("/", 2))

    def farewell(self) -> str:
        what = f"{self.kind.replace('-', ' ')} {self.name}"
        if self.policy == DELETE:
            return f"deleted {what}"
        return (
            f"{what} has left the code, and stays: "
            "to delete it, deploy it with removalPolicy: 'delete', and remove it again"
        )


def entries_of(kind: str, declared: Iterable[Mapping[str, str]]) -> set[Entry]:
    """Lists things that hold messages. They stay unless their declaration says otherwise."""
    return {Entry(each.get("removalPolicy", RETAIN), kind, each["name"]) for each in declared}


def left(ledger: set[Entry], declared: set[Entry]) -> Iterator[Entry]:
    """Lists what has left the code. Where a killed deploy has written both policies, the thing stays."""
    staying = {(each.kind, each.name) for each in declared}
    for each in sorted(ledger):
        is_overruled = each.policy == DELETE and each._replace(policy=RETAIN) in ledger
        if (each.kind, each.name) not in staying and not is_overruled:
            yield each


def tell(lines: Iterable[str]) -> None:
    """Prints the first lines, since a cloud passes on only a short answer."""
    distinct = list(dict.fromkeys(lines))
    more = [f"and {len(distinct) - MOST_LINES} more"] if distinct[MOST_LINES:] else []
    for line in distinct[:MOST_LINES] + more:
        print(line)

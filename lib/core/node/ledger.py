"""Finds objects that were removed from the code, using the cluster's record of managed objects.

An object is recorded before it is created, and its record is removed only after it has been deleted or
reported. A deploy that is killed in between therefore forgets nothing.
"""

from collections.abc import Iterable, Iterator, Mapping
from typing import NamedTuple

RETAIN, DELETE = "retain", "delete"
MOST_LINES = 40


class Entry(NamedTuple):
    # What happens to the object when it is removed from the code.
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
            f"{what} was removed from the code, but is kept: "
            "to delete it, deploy it with removalPolicy: 'delete', and remove it again"
        )


def entries_of(kind: str, declared: Iterable[Mapping[str, str]]) -> set[Entry]:
    """Lists objects that hold messages. They are retained unless their declaration says otherwise."""
    return {Entry(each.get("removalPolicy", RETAIN), kind, each["name"]) for each in declared}


def left(ledger: set[Entry], declared: set[Entry]) -> Iterator[Entry]:
    """Lists objects removed from the code. If a killed deploy recorded both policies, "retain" wins."""
    staying = {(each.kind, each.name) for each in declared}
    for each in sorted(ledger):
        is_overruled = each.policy == DELETE and each._replace(policy=RETAIN) in ledger
        if (each.kind, each.name) not in staying and not is_overruled:
            yield each


def tell(lines: Iterable[str]) -> None:
    """Prints only the first lines, because Cloud Assistant truncates long output."""
    distinct = list(dict.fromkeys(lines))
    more = [f"and {len(distinct) - MOST_LINES} more"] if distinct[MOST_LINES:] else []
    for line in distinct[:MOST_LINES] + more:
        print(line)

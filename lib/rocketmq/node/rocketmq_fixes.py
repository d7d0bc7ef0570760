"""Describes a difference from the code together with its fix."""

from collections.abc import Callable, Iterable, Iterator
from typing import NamedTuple


class Difference(NamedTuple):
    # A line of `GroupSpec.driftCommand`, whose last field is a sentence.
    line: str
    # Is missing if only an operator can end the difference. The sentence then says how.
    fix: Callable[[], object] | None = None


def fix_all(differences: Iterable[Difference]) -> Iterator[str]:
    for line, fix in differences:
        if fix:
            fix()
        yield ("fixed: " if fix else "Warning: ") + line.rpartition("\t")[2]

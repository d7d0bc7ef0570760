"""Writes the warnings of `status` about unread messages that retention deletes."""

from collections.abc import Callable, Sequence
from typing import TypeVar

# A message is near its expiry once it has used this share of a retention limit.
NEAR = 0.75
MAX_LINES = 5

T = TypeVar("T")


def describe_losses(deleted: int, expiring: int) -> str:
    losses = {"were deleted": deleted, "will be deleted soon": expiring}
    return ", and ".join(f"{count:,} {fate}" for fate, count in losses.items() if count)


def describe_first(
    found: Sequence[T], count_expiring: Callable[[T], int], describe: Callable[[T], str]
) -> list[str]:
    """Begins with the groups that can still save the most, and only counts those beyond the limit."""
    lines = [describe(each) for each in sorted(found, key=count_expiring, reverse=True)[:MAX_LINES]]
    if more := len(found) - len(lines):
        lines.append(f"{more} more consumer groups or topics have such messages.")
    return lines

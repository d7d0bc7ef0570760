"""Decides who leads the partitions that a broker has lost, and what its start would lose.

It asks no server and reads no file. `vanished` names the lost partitions, and is None for an empty disk.
"""

from collections.abc import Callable, Mapping
from typing import NamedTuple, TypeVar

from kafka_logs import NO_EPOCH, End, newest
from kafka_partitions import Partition, some
from node_command import CommandError

ALL, NEWEST = "all messages", "perhaps the newest messages"
EVERYTHING = "every topic"

Broker = TypeVar("Broker")
# Returns where this broker's own log of a partition ends.
OwnEnd = Callable[[str], End | None]


class Plan(NamedTuple):
    """What must happen before the broker starts."""

    # The broker with the newest replica of each partition that has no leader.
    leaders: list[tuple[Partition, int]]
    # ALL or NEWEST, by the name of a partition.
    losses: dict[str, str]

    def lost(self, extent: str) -> list[str]:
        return [name for name, each in self.losses.items() if each == extent]


def loss_of(end: End | None) -> str:
    """Returns what a partition loses if no other broker has it. A truncated log keeps its beginning."""
    return ALL if end is None or end.epoch == NO_EPOCH else NEWEST


def leaderless(me: int, partitions: list[Partition], vanished: set[str] | None) -> list[Partition]:
    """Lists the lost partitions that need an election. Raises CommandError until this broker is fenced."""
    own = [each for each in partitions if me in each.replicas]
    missing = [each for each in own if vanished is None or str(each) in vanished]
    # Until it is fenced it may still become the last known leader.
    if counted := [each for each in missing if me in each.in_sync and each.leader >= 0]:
        raise CommandError(f"the controllers still consider it in sync for {some(counted)}")
    return [each for each in missing if each.leader < 0]


def holders(partitions: list[Partition], declared: set[int]) -> set[int]:
    """Lists the brokers that may have these partitions. Raises CommandError if one cannot be asked."""
    ids = {number for each in partitions for number in each.replicas}
    if undeclared := ids - declared:
        raise CommandError(f"broker {some(sorted(undeclared))} may have its partitions: declare it again")
    return ids


def plan_elections(
    partitions: list[Partition],
    ends: Mapping[int, Mapping[str, End]],
    min_in_sync: Mapping[str, int],
    own_end: OwnEnd,
) -> Plan:
    """`ends` has the logs that each other broker holds."""
    found = Plan([], {})
    for each in partitions:
        name = str(each)
        left = {number: ends[number][name] for number in each.replicas if name in ends.get(number, {})}
        if not left:
            found.losses[name] = loss_of(own_end(name))
            continue
        best = newest(left.values())
        found.leaders.append((each, next(number for number, end in left.items() if end == best)))
        # An acknowledged message is on the minimum of replicas, and one of those must be left.
        if len(each.replicas) - len(left) >= min_in_sync[each.topic]:
            found.losses[name] = NEWEST
    return found


def plan_alone(
    vanished: set[str] | None,
    is_registered: Callable[[], bool],
    ask_others: Callable[[], Mapping[Broker, list[str]]],
    own_end: OwnEnd,
) -> Plan:
    """Plans for the case that no other broker is ready, so that nobody can list the partitions."""
    # A new broker has lost nothing.
    if vanished is None and not is_registered():
        return Plan([], {})
    for other, names in ask_others().items():
        if held := [name for name in names if vanished is None or name in vanished]:
            fix = ": if all brokers wait, stop this one and copy these folders here"
            raise CommandError(
                f"{other} has {some(held)}, but is not ready yet{'' if vanished is None else fix}"
            )
    return Plan([], {name: loss_of(own_end(name)) for name in sorted(vanished or [EVERYTHING])})


def due_elections(plan: Plan, accepted: Mapping[str, str]) -> list[tuple[Partition, int]]:
    """Lists the elections that lose only what is accepted. Without any, the broker may start.

    Raises CommandError if only losses are left that nobody has accepted.
    """
    pending = Plan([], {name: extent for name, extent in plan.losses.items() if accepted.get(name) != extent})
    leaders = [(each, best) for each, best in plan.leaders if str(each) not in pending.losses]
    if pending.losses and not leaders:
        lost = [f"{extent} of {some(names)}" for extent in (ALL, NEWEST) if (names := pending.lost(extent))]
        fix = "attach its disk, or give them up with /opt/brokers/bin/kafka-format accept-loss"
        raise CommandError(f"starting would lose {' and '.join(lost)}: {fix}", cause="needs-recovery")
    return leaders


def given_up_among(partitions: list[Partition], given_up: list[str]) -> list[Partition]:
    """Lists the partitions that may get an empty leader."""
    return [each for each in partitions if str(each) in given_up or EVERYTHING in given_up]

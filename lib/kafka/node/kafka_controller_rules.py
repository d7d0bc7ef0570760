"""Decides whether an empty controller bootstraps a cluster, joins one or recovers its quorum.

It asks no server and reads no file. kafka_bootstrap.py and kafka_quorum.py describe the two procedures.
"""

from collections.abc import Callable, Mapping
from typing import Any, Literal, TypeVar

from kafka_logs import End
from node_command import CommandError

Server = TypeVar("Server")
# A watcher's report on a metadata log: its `end`, its `cluster`, and whether its server `recovers`.
Metadata = dict[str, Any]
# An empty controller's state: its `directory` id, and the initial controllers (`founders`) once known.
State = Mapping[str, str]


def start_of(metadata: End | None, is_formatted: bool) -> Literal["run", "join", "bootstrap-or-join"]:
    """A formatted disk without metadata has been in a cluster, so it must not bootstrap another.

    It joins under a new directory id. With its previous one it would vote as if it had its log.
    """
    if metadata is not None:
        return "run"
    return "join" if is_formatted else "bootstrap-or-join"


def initial_controllers_of(directory: str, states: Mapping[str, State | None]) -> str:
    """Returns the initial controllers if the one with `directory` may be among them, or else nothing.

    states: those of all controllers by ID@ADDRESS:PORT, in the order of their ids; None unless it is empty
    """
    told = {voter: state for voter, state in states.items() if state is not None}
    if known := [state["founders"] for state in told.values() if state["founders"]]:
        return next((each for each in known if directory in each), "")
    if len(told) < len(states):
        return ""
    return ",".join(f"{voter}:{state['directory']}" for voter, state in told.items())


def assert_no_previous_cluster(told: Mapping[Server, Metadata], on_this_host: list[Server]) -> None:
    """Looks at the brokers, which have replicas of the metadata. Those of other hosts may not exist yet."""
    if previous := [broker for broker, metadata in told.items() if metadata["end"]]:
        raise CommandError(f"no controller is active, and {previous[0]} has the metadata of a cluster")
    if any(broker not in told for broker in on_this_host):
        raise CommandError("the broker on this host may have metadata, but does not answer")


def is_informed(controllers: str, state: State | None, runs: Callable[[], bool]) -> bool:
    """Checks whether another controller knows the initial controllers, is running, or lost its disk."""
    if state is None:
        return runs()
    return bool(state["founders"]) or state["directory"] not in controllers


def assert_majority_runs(voters: set[int], down: set[int]) -> None:
    """A leader stays for some seconds after it has lost its majority, and cannot add a voter.

    A controller that joined it would never vote, and would no longer count as lost.
    """
    if 2 * len(voters & down) >= len(voters):
        raise CommandError("the active controller has lost its majority")


def lost_controllers(
    me: Server, told: Mapping[Server, Metadata], runs: Callable[[Server], bool]
) -> list[Server]:
    """Lists the controllers without metadata. Fails unless the others can never elect a leader."""
    lost = [each for each in told if not told[each]["end"]]
    if 2 * len(lost) <= len(told):
        raise CommandError("a majority of the controllers has its metadata: wait for their election")
    if busy := [each for each in told if told[each]["recovers"] and each != me]:
        raise CommandError(f"{busy[0]} is already recovering the quorum")
    # The controllers of a cluster that grows are empty too, and one survivor may be all its voters.
    if down := [each for each in told if each not in lost and not runs(each)]:
        raise CommandError(f"{down[0]} has metadata, but does not run: start it")
    return lost


def newest_metadata(
    me: Server, lost: list[Server], ask_all: Callable[[], Mapping[Server, Metadata]]
) -> tuple[Server, Metadata]:
    """Finds the server with the newest metadata. Raises CommandError unless this controller is to take it."""
    # Two recoveries at once would make two quorums.
    if lost[0] != me:
        raise CommandError(f"only {lost[0]} can recover the quorum")
    logs = {each: log for each, log in ask_all().items() if log["end"] and log["cluster"]}
    if len({log["cluster"] for log in logs.values()}) != 1:
        ids = ", ".join(f"{each} has {log['cluster']}" for each, log in logs.items()) or "none has any"
        raise CommandError(f"the servers must have metadata of one cluster, but {ids}")
    return max(logs.items(), key=lambda each: each[1]["end"])


def segments_kept(names: list[str], end: End, logged: End | None) -> list[str]:
    """Lists the segments of recovered metadata that ends at `end`. The last one gets the new voter.

    If a snapshot is ahead of the log, a new segment replaces all others.
    """
    return names if end == logged else [f"{end.offset:020}.log"]

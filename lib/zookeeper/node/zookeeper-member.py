#!/usr/bin/env python3
# zookeeper-member ACTION
# Answers a roll-out's questions about the member in this container, and changes the membership.
#   ready [--wait SECONDS] [--explain] [--without HOST]...   exits 0 when it is ready
#   may-stop        exits 0 when a majority is healthy without it, and otherwise 75
#   leads           exits 0 on the leader
#   describe        prints its release and role
#   joined          makes the declared members the voters
#   degraded HOST...   gives a vote to those of these unhealthy hosts that cannot join without one
#   drift           prints how the dynamic configuration differs from the declared members
#   leave HOST...   takes the votes of these hosts away; exits 3 when they have to stay
#   accept-loss [HOST]...   lets it vote although its disk is empty, and gives up these silent hosts
#   client ARG...    runs a command of ZooKeeper's shell, with all permissions
import argparse
import contextlib
import fcntl
import os
import subprocess
import time
from collections.abc import Callable, Iterator

import zookeeper_disk as disk
import zookeeper_ensemble as ensemble
import zookeeper_start_rules as rules
from drift_lines import format_members, read_only_users
from node_command import NOT_YET, UNCHANGED, CommandError, assert_not_waiting, is_only_asked, main, until
from zookeeper_ensemble import MOVED, MY_ID, RUNNING, WAITING
from zookeeper_start_rules import Declared, Members, Membership

# A change of the membership may cost an election, and fails while another is under way.
CHANGE_SECONDS = 90
# Is shorter than the time limit of may-stop.
LOCK_SECONDS = 120
# How long a server that a deploy has just started may take to answer.
START_SECONDS = 60
# Java creates this file when it runs out of heap. Each heap size has its own file.
OUT_OF_HEAP = ensemble.HOME / f"out-of-heap-{os.environ['HEAP_MIB']}"


def own_state() -> str:
    assert_not_waiting(WAITING)
    began = time.monotonic()
    state = ensemble.ask_myself("srvr")
    if rules.value_in(state, "Mode"):
        return state
    hangs = time.monotonic() - began >= ensemble.ANSWER_SECONDS
    if problem := load_problem():
        raise CommandError(problem, cause="crashing")
    if state:
        # Each start writes this file, and begins with an election.
        is_new = RUNNING.exists() and time.time() - RUNNING.stat().st_mtime < START_SECONDS
        cause = "starting" if is_new else "network"
        raise CommandError(f"this member has no leader{heap_problem()}", cause=cause)
    cause = "configuration" if OUT_OF_HEAP.exists() else "unresponsive" if hangs else "starting"
    raise CommandError(f"the server does not answer{heap_problem()}", cause=cause)


def load_problem() -> str:
    cause = disk.load_failure(seconds=30)
    if not cause:
        return ""
    way = ": deploy a jute.maxbuffer.extrasize above that" if "Unreasonable length" in cause else ""
    return f"cannot load its data: {cause}{way}"


def heap_problem() -> str:
    if not OUT_OF_HEAP.exists():
        return ""
    when = time.strftime("%Y-%m-%d %H:%M UTC", time.gmtime(OUT_OF_HEAP.stat().st_mtime))
    return f", RAN OUT OF HEAP at {when}: raise memoryMiB"


def membership() -> Membership:
    """Returns the ensemble's list. That of a member that has moved differs in its own address."""
    known = rules.membership_in(ensemble.ask_myself("conf"))
    moved_in, _, previous = (MOVED.read_text() if MOVED.exists() else "").partition(" ")
    if previous and moved_in == known.version:
        return known._replace(members=known.members | {MY_ID: previous})
    return known


def assert_serving() -> None:
    disk.assert_room()
    own_state()


def ready(*args: str) -> None:
    parser = argparse.ArgumentParser("zookeeper-node ready")
    parser.add_argument("--wait", type=int, default=0)
    parser.add_argument("--explain", action="store_true")
    # A member without a leader counts as broken, whatever the cause. A deploy may then change it at once.
    parser.add_argument("--without", action="append")
    until(parser.parse_args(args).wait, assert_serving)


def leads() -> None:
    if rules.value_in(own_state(), "Mode") != "leader":
        raise CommandError("another member leads")


def describe() -> None:
    state, voters = own_state(), membership().voters
    release = rules.value_in(state, "Zookeeper version").split("-")[0]
    role = rules.value_in(state, "Mode") + ("" if MY_ID in voters else " without a vote")
    nodes = rules.value_in(state, "Node count")
    notes = "".join(f", NOT LOADED: {path}" for path in sorted(disk.ASIDE.glob("*"))) + heap_problem()
    print(f"ZooKeeper {release}, server {MY_ID}, {role}, {len(voters)} voters, {nodes} znodes{notes}")


def may_stop() -> None:
    # A member that is not ready is part of no majority, and one with a full disk acknowledges nothing.
    if disk.is_full() or not rules.members_in(ensemble.ask_myself("conf")):
        return
    try:
        if not is_only_asked():
            with lock_membership():
                change(choose_voters_for_stop)
        voters = membership().voters
    except CommandError as error:
        raise CommandError(str(error), NOT_YET) from None
    others = ensemble.serving(voters).keys() - {MY_ID}
    if 2 * len(others) <= len(voters):
        declared = ensemble.declared()
        if missing := voters.keys() - others - {MY_ID}:
            reason = f"{declared.names(missing)} is not ready"
        else:
            reason = f"{declared.names(declared.members.keys() - voters.keys())} has no vote"
        raise CommandError(f"no majority would be left while {reason}", NOT_YET)


def choose_voters_for_stop(voters: Members) -> Members:
    """Adds the declared members that serve, and drops the undeclared voters that do not."""
    declared = ensemble.declared().members
    staying = {each: address for each, address in voters.items() if each in declared}
    return staying | ensemble.serving(voters | declared)


@contextlib.contextmanager
def lock_membership() -> Iterator[None]:
    """Waits for the command of a killed deploy, which keeps running, and would undo this one's change."""
    folder = os.open(ensemble.HOME, os.O_RDONLY)

    def acquire() -> None:
        try:
            fcntl.flock(folder, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise CommandError("an earlier deploy is still changing the voters: deploy again") from None

    try:
        until(LOCK_SECONDS, acquire)
        yield
    finally:
        os.close(folder)


def joined() -> None:
    # The users are in the members' files.
    if read_only_users():
        return
    declared = ensemble.declared()
    with lock_membership():
        if not until(CHANGE_SECONDS, membership).has_only(declared.members):
            until(CHANGE_SECONDS, lambda: change(lambda _: declared.members))
            print(f"the voters are {declared.names(declared.members)}")


def degraded(*unhealthy: str) -> None:
    """Adds the members that would never become healthy without a vote.

    An election uses the connection that the server with the higher id opens. A voter authenticates it only
    towards other voters, so a server without a vote never hears from a voter with a higher id.
    """
    declared, voters = ensemble.declared(), membership().voters
    excluded = {
        each: address
        for each, address in declared.members.items()
        if declared.hosts[each] in unhealthy and each not in voters and each < max(voters)
    }
    if not excluded:
        return

    def assert_running() -> None:
        if stopped := excluded.keys() - ensemble.call_roll().running.keys():
            raise CommandError(f"{declared.names(stopped)} gets no vote while its server does not run")

    until(START_SECONDS, assert_running)
    change(lambda current: current | excluded)
    print(f"gave a vote to {declared.names(excluded)}")


def drift() -> None:
    for sentence in list_differences(ensemble.declared(), membership()):
        print(format_members("the ensemble", sentence))


def list_differences(declared: Declared, known: Membership) -> Iterator[str]:
    for each in sorted(declared.members | known.members):
        name, is_observer = declared.names([each]), each in known.observers
        if each not in declared.members:
            yield f"{name} {'is an observer' if is_observer else 'votes'}, but is not declared"
        elif is_observer:
            yield f"{name} has no vote, because it is an observer"
        elif known.members.get(each) != declared.members[each]:
            yield f"{name} has no vote at its address"
    if known.weights:
        yield "the voters have groups and weights, but the code declares one vote for each"


def leave(*hosts: str) -> None:
    leaving = {int(host.rpartition("-")[2]) for host in hosts}

    def staying(voters: Members) -> Members:
        return {each: address for each, address in voters.items() if each not in leaving}

    def assert_majority() -> None:
        rest = staying(membership().voters)
        missing = rest.keys() - ensemble.serving(rest).keys()
        if 2 * len(missing) >= len(rest):
            names = ensemble.declared().names(missing)
            raise CommandError(f"no majority would be left while {names} is not ready")

    with lock_membership():
        try:
            until(15, assert_majority)
        except CommandError as error:
            raise CommandError(f"{error}: start the members that stay, and deploy again", UNCHANGED) from None
        until(CHANGE_SECONDS, lambda: change(staying))
    print(f"{hosts[0]} has no vote any more")


def change(wanted_of: Callable[[Members], Members]) -> None:
    """Changes the voters, and removes observers and weights."""
    known = membership()
    wanted = wanted_of(known.voters)
    # A majority of the new voters must acknowledge the change. An observer cannot, but a removed one can.
    if 2 * len(wanted.keys() - known.observers) <= len(wanted):
        reconfigure(known.voters)
    reconfigure(wanted)


def reconfigure(wanted: Members) -> None:
    """Takes one step. The answer may get lost, so the server's own list decides."""
    known = membership()
    if known.has_only(wanted):
        return
    lines = ensemble.format_membership(Membership(wanted))
    args = ["reconfig", "-v", known.version, "-members", ",".join(lines)]
    try:
        told = subprocess.run(shell(*args), capture_output=True, text=True, timeout=60, check=False).stderr
    except subprocess.TimeoutExpired:
        told = ""
    if not until(15, membership).has_only(wanted):
        reasons = [line for line in told.splitlines() if line[:1].isalpha()] or ["no answer"]
        raise CommandError(f"the voters cannot be changed: {reasons[-1]}")


def shell(*args: str) -> list[str]:
    return ensemble.java(
        "-Djava.security.auth.login.config=/etc/zookeeper/jaas.conf",
        "-Dzookeeper.fips-mode=false",
        *["org.apache.zookeeper.ZooKeeperMain", "-server", f"127.0.0.1:{ensemble.local_port()}", *args],
    )


def client(*args: str) -> None:
    own_state()
    os.execvp("java", shell(*args))


def accept_loss(*gone: str) -> None:
    if not WAITING.exists() or disk.has_data():
        raise CommandError("this member does not wait with an empty disk")
    rules.assert_may_vote_empty(ensemble.call_roll(), gone, ensemble.declared())
    ensemble.replace(ensemble.MAY_VOTE, "")


main(
    {
        "ready": ready,
        "may-stop": may_stop,
        "leads": leads,
        "describe": describe,
        "joined": joined,
        "degraded": degraded,
        "drift": drift,
        "leave": leave,
        "accept-loss": accept_loss,
        "client": client,
    }
)

"""Pauses a broker that is cut off from its cluster, so that its clients move to the other brokers.

Kafka keeps answering clients there with outdated metadata, which names this broker as leader and coordinator.
A stopped broker cannot start again without a controller. A pause changes nothing, and ends at once.
"""

import contextlib
import os
import re
import signal
import socket
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import kafka_cluster as cluster
from kafka_cluster import BROKERS, DECLARED, NO_PAUSE, PAUSED, PROPERTIES, Member
from kafka_last_start import properties_in
from node_command import CommandError

ROUND_SECONDS = 2
# A network cut of 5 s affects at most three rounds.
SILENT_ROUNDS = 4
# The default of net.core.somaxconn, which limits every backlog. Kafka's own default is 50.
MAX_BACKLOG = 4096
REASON = "is paused, since it reaches neither an active controller nor most brokers: it resumes when it does"


def host_answers(broker: Member) -> bool:
    """A refused connection is an answer too: the network works, and the broker is only down."""
    try:
        socket.create_connection((broker.address, DECLARED["watcherPorts"]["broker"]), 1).close()
    except OSError as error:
        return isinstance(error, ConnectionError)
    return True


def reaches_most_brokers() -> bool:
    others = [each for each in BROKERS if each != cluster.myself()]
    with ThreadPoolExecutor(len(others) or 1) as pool:
        return 2 * (1 + sum(pool.map(host_answers, others))) > len(BROKERS)


def has_controller() -> bool:
    with contextlib.suppress(CommandError):
        return bool(cluster.quorum())
    return False


def signal_broker(entry_point: int, number: signal.Signals) -> None:
    for path in Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError, ValueError):
            pid, name, _, parent = path.read_text().split()[:4]
            if name == "(java)" and int(parent) == entry_point:
                os.kill(int(pid), number)


def fill_client_backlogs() -> None:
    """Makes the TCP health checks of front ends fail, so that they stop using the paused broker.

    The kernel accepts connections for a paused process until its backlog is full. Kafka empties it on resume.
    """
    listeners = properties_in(PROPERTIES)["listeners"]
    for address, port in re.findall(r"(?:CLIENTS|FORWARDED)://([^:]+):(\d+)", listeners):
        with contextlib.suppress(OSError):
            for _ in range(MAX_BACKLOG + 1):
                socket.create_connection((address, int(port)), 0.1).close()


def pause(entry_point: int) -> None:
    # Without the marker file, as on a full disk, nothing would resume the broker.
    with contextlib.suppress(OSError):
        if not PAUSED.exists():
            PAUSED.write_text(REASON)
            print(f"the broker {REASON}", flush=True)
        signal_broker(entry_point, signal.SIGSTOP)
        fill_client_backlogs()


def resume(entry_point: int) -> None:
    if PAUSED.exists():
        signal_broker(entry_point, signal.SIGCONT)
        PAUSED.unlink()
        print("resumed the broker", flush=True)


def watch(entry_point: int) -> None:
    """Runs forever. Brokers that a deploy has yet to create are silent too, so it also asks a controller."""
    silent = SILENT_ROUNDS if PAUSED.exists() else 0
    while True:
        began = time.monotonic()
        silent = 0 if reaches_most_brokers() else silent + 1
        if not silent:
            NO_PAUSE.unlink(missing_ok=True)
        is_cut_off = silent >= SILENT_ROUNDS and not has_controller()
        if is_cut_off and DECLARED.get("pauseWhenIsolated", True) and not NO_PAUSE.exists():
            pause(entry_point)
        else:
            resume(entry_point)
        time.sleep(max(0, began + ROUND_SECONDS - time.monotonic()))

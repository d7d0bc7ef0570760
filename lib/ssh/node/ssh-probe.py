#!/usr/bin/env python3
"""Tries the network between machines. Runs on Python 3.6. The port 0 stands for VRRP.

listen PORT...                   answers in the background for a minute, and prints its process id,
                                 then `busy PORT` for each port on which it cannot listen
ask SECONDS ADDRESS:PORT...      prints each target with `open`, `refused` or `silent`
"""

import contextlib
import os
import signal
import socket
import sys
import time
from concurrent.futures import ThreadPoolExecutor

VRRP = 112
QUESTION, ANSWER = b"cdktf-brokers asks", b"cdktf-brokers answers"
LISTEN_SECONDS = 60


def listen(*ports: int) -> None:
    servers = {port: socket.socket() for port in ports if port != 0}
    busy = []
    for port, server in servers.items():
        server.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            server.bind(("", port))
            server.listen(64)
        except OSError:
            busy.append(f"busy {port}")
    raw = socket.socket(socket.AF_INET, socket.SOCK_RAW, VRRP)
    child = os.fork()
    if child != 0:
        print(child, *busy, sep="\n")
        return
    signal.alarm(LISTEN_SECONDS)
    while True:
        packet, sender = raw.recvfrom(1500)
        if packet.endswith(QUESTION):
            with contextlib.suppress(OSError):
                raw.sendto(ANSWER, sender)


def ask_by_vrrp(address: str, seconds: float) -> bool:
    with socket.socket(socket.AF_INET, socket.SOCK_RAW, VRRP) as raw:
        raw.settimeout(0.5)
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            with contextlib.suppress(OSError):
                raw.sendto(QUESTION, (address, 0))
            with contextlib.suppress(OSError):
                packet, sender = raw.recvfrom(1500)
                if packet.endswith(ANSWER) and sender[0] == address:
                    return True
    return False


def ask(target: str, seconds: float) -> str:
    address, port = target.split(":")
    if port == "0":
        return "open" if ask_by_vrrp(address, seconds) else "silent"
    try:
        socket.create_connection((address, int(port)), seconds).close()
    except ConnectionRefusedError:
        return "refused"
    except ConnectionResetError:
        # A proxy accepts an unknown client, and drops it at once.
        return "open"
    except OSError:
        return "silent"
    return "open"


if sys.argv[1] == "listen":
    listen(*map(int, sys.argv[2:]))
else:
    with ThreadPoolExecutor(64) as threads:
        print(*threads.map(lambda each: f"{each} {ask(each, float(sys.argv[2]))}", sys.argv[3:]), sep="\n")

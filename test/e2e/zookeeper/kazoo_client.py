"""Does the job of the first argument with kazoo, on the variables SERVERS and PASSWORD."""

import os
import sys
import threading
import time
from pathlib import Path

from kazoo.client import KazooClient  # type: ignore[import-not-found]
from kazoo.handlers.threading import SequentialThreadingHandler  # type: ignore[import-not-found]


class QuickHandler(SequentialThreadingHandler):  # type: ignore[misc]
    def create_connection(self, *words: object, **options: object) -> object:
        return super().create_connection(*words, **{**options, "timeout": 1})


login = {"mechanism": "DIGEST-MD5", "username": "app", "password": os.environ["PASSWORD"]}
# The fixed order makes the client meet the first member again after each loss of its connection.
client = KazooClient(os.environ["SERVERS"], handler=QuickHandler(), sasl_options=login, randomize_hosts=False)
client.start(30)


def rewrite(times: str, size: str) -> None:
    client.ensure_path("/state")
    for _ in range(int(times)):
        version = client.set_async("/state", b"x" * int(size)).get(timeout=30).version
    print(version)


def register(count: str) -> None:
    client.ensure_path("/providers")
    for first in range(0, int(count), 50):
        names = [f"/providers/{number:01000}" for number in range(first, first + 50)]
        for call in [client.create_async(name, ephemeral=True) for name in names]:
            call.get(timeout=30)
    print(client.exists("/providers").numChildren)


def hold(seconds: str) -> None:
    """Tells how the session has fared, and whether its znode is still there."""
    states: list[str] = []
    client.add_listener(states.append)
    client.create("/held", ephemeral=True)
    time.sleep(int(seconds))
    print(*dict.fromkeys(states), client.retry(client.exists, "/held") is not None)


def await_expiry(marker: str) -> None:
    """Creates an ephemeral znode and then the file `marker`. Tells whether the znode outlives its session."""
    is_lost = threading.Event()
    client.add_listener(lambda state: is_lost.set() if state == "LOST" else None)
    client.create("/lock", ephemeral=True)
    Path(marker).touch()
    print("expired" if is_lost.wait(280) else "alive", flush=True)
    while not client.connected:
        time.sleep(0.1)
    print("held" if client.exists("/lock") else "released")


if sys.argv[1] == "rewrite":
    rewrite(*sys.argv[2:])
else:
    {"register": register, "hold": hold, "await-expiry": await_expiry}[sys.argv[1]](sys.argv[2])
client.stop()

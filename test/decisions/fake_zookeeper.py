"""A ZooKeeper ensemble, as seen from the container of member 1."""

import json
import re
import time
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field
from types import SimpleNamespace

from fake_node import FakeNode, Files

HOME = "/var/lib/zookeeper"
PORTS = {"clients": 2181, "quorum": 2888, "election": 3888, "founding": 3889}


@dataclass
class FakeZooKeeper(FakeNode):
    declared: int = 3
    voters: Collection[int] = (1, 2, 3)
    observers: Collection[int] = ()
    weights: str = ""
    # Until then, the command of a killed deploy has the lock.
    locked_seconds: int = 0
    # Those that do not follow a leader: `down`, `electing`, or with an empty disk `empty` or `founder`.
    states: Mapping[int, str] = field(default_factory=dict)
    running_seconds: int = 0
    free_mib: int = 100
    purge_hours: int = 1
    accepts_changes: bool = True

    def configure(self) -> tuple[Files, dict[str, str]]:
        members = [
            {"id": n, "host": f"zk-{n}", "address": f"192.0.2.{n}"} for n in range(1, self.declared + 1)
        ]
        settings = f"autopurge.purgeInterval={self.purge_hours}\nautopurge.snapRetainCount=5\n"
        files = {
            "/etc/zookeeper/ensemble.json": json.dumps({"members": members, "ports": PORTS}),
            "/etc/zookeeper/zoo.cfg": settings,
            f"{HOME}/zoo.cfg": "clientPort=2181\n",
        }
        return files, {"SERVER_ID": "1", "HEAP_MIB": "64"}

    def list_fakes(self) -> dict[str, object]:
        now = time.time() + self.running_seconds
        return {
            "fcntl.flock": self.lock,
            "shutil.disk_usage": lambda _: SimpleNamespace(free=self.free_mib << 20),
            "subprocess.run": self.run_java,
            "time.time": lambda: now,
            "zookeeper_ensemble.exchange": self.exchange,
        }

    def lock(self, *_: int) -> None:
        if self.now < self.locked_seconds:
            raise BlockingIOError

    def exchange(self, address: str, port: int, word: str, tls: bool = False) -> str:
        state = self.states.get(int(address[-1]))
        if port == PORTS["founding"]:
            return state if state in ("empty", "founder") else ""
        if state or tls:
            return "not serving requests" if state == "electing" else ""
        servers = "".join(f"server.{n}=192.0.2.{n}:2888:3888\n" for n in self.voters)
        servers += "".join(f"server.{n}=192.0.2.{n}:2888:3888:observer\n" for n in self.observers)
        mode = "observer" if int(address[-1]) in self.observers else "follower"
        return {"srvr": f"Mode: {mode}\n", "conf": f"{servers}{self.weights}version=a\n"}[word]

    def run_java(self, command: list[str], **_: object) -> object:
        if "reconfig" not in command:
            self.effects.append(f"purge all but {command[-1]}")
        elif self.accepts_changes:
            self.voters = [int(each) for each in re.findall(r"server\.(\d)", command[-1])]
            self.observers, self.weights = (), ""
            self.effects.append(f"voters {self.voters}")
        return SimpleNamespace(stderr="" if self.accepts_changes else "Reconfig is in progress")

import sys
from collections.abc import Callable, Sequence
from dataclasses import dataclass

from decision_table import Case
from fake_node import Json, locate
from fake_rocketmq import FakeRocketMq

COVERS = {"rocketmq-watch": "watch release"}
STEP_SECONDS = 6


@dataclass
class Watched(FakeRocketMq):
    """Prints after each round of the watcher whether the broker reports a full disk."""

    percentages: Sequence[int] = ()
    # The end of the stop that the master shows, in seconds.
    stopped_until: int = 0

    def answer(self, address: str, request: str, fields: Json, body: bytes) -> object:
        if request == "settings":
            return f"startAcceptSendRequestTimeStamp={self.stopped_until}000".encode()
        return super().answer(address, request, fields, body)

    def list_fakes(self) -> dict[str, object]:
        fakes = {"os.fork": lambda: 0, "shutil.disk_usage": self.measure, "time.time": lambda: self.now}
        return {**super().list_fakes(), **fakes}

    def measure(self, _: object) -> tuple[int, int, int]:
        used = self.percentages[self.now // STEP_SECONDS]
        return 100, used, 100 - used

    def sleep(self, _seconds: float) -> None:
        marker = locate("/run/rocketmq/full")
        print("full" if marker.exists() and marker.read_text() else "healthy", end=" ")
        self.now += STEP_SECONDS
        if self.now == STEP_SECONDS * len(self.percentages):
            sys.exit(0)


def watch(*percentages: int, stopped_until: int = 15) -> Callable[[], tuple[str, list[str]]]:
    def run() -> tuple[str, list[str]]:
        files = {f"/{each}/rocketmq/broker.conf": "fileReservedTime=48" for each in ("etc", "run")}
        node = Watched(files, percentages=percentages, stopped_until=stopped_until)
        _, output, effects = node.run("rocketmq-watch")
        return output.strip(), effects

    return run


def stop_until(*seconds: int) -> list[str]:
    return [f"set startAcceptSendRequestTimeStamp={each}000 on 1" for each in seconds]


CASES: list[Case] = [
    ("a disk with room stops nothing", watch(50, 90), ("healthy healthy", [])),
    ("a full disk stops writes until it is at 85%", watch(91, 86), ("full full", stop_until(15, 21))),
    (
        "a disk with room again ends its own stop",
        watch(91, 50, 50, 50),
        ("full full healthy healthy", [*stop_until(15), "set startAcceptSendRequestTimeStamp=0 on 1"]),
    ),
    (
        "but not that of another replica",
        watch(91, 50, 50, 50, stopped_until=24),
        ("full full full healthy", stop_until(15)),
    ),
]

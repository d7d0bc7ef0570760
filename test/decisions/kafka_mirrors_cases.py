import time
from collections.abc import Callable
from copy import deepcopy
from dataclasses import dataclass

from decision_table import Case
from fake_node import Json
from kafka_lockout_cases import APP, Secured

COVERS = {"kafka_mirrors": "describe_result read_result warn_of_removal"}
MIRROR = "kafka-mirror-old"
BEHIND = "had 225 records to copy"


@dataclass
class Target(Secured):
    """Has the result that a mirror has stored `age` seconds ago."""

    result: str | None = None
    age: int = 20

    def answer(self, api: str, request: Json) -> Json:
        if api == "FindCoordinator" and api != self.failing_request:
            return {"Coordinators": [{"NodeId": 1}]}
        if api == "OffsetFetch":
            stored = {"Partitions": [{"Metadata": f"{time.time() - self.age:.0f} {self.result}"}]}
            return {"Groups": [{"Topics": [] if self.result is None else [stored]}]}
        return super().answer(api, request)


def remove(first: Target, name: str = MIRROR) -> Callable[[], list[str]]:
    """Removes a user, and returns the first sentence of each warning."""

    def deploy_twice() -> list[str]:
        target = deepcopy(first)
        target.deploy("apply", APP | {"name": name, "secret": name})
        lines = target.deploy("apply").output.splitlines()
        assert f"removed user {name}" in lines
        prefix = f"Warning: the removed mirror {name} "
        return [line.removeprefix(prefix).partition(". ")[0] for line in lines if line.startswith(prefix)]

    return deploy_twice


CASES: list[Case] = [
    ("a mirror that had copied everything gets no warning", remove(Target(result="")), []),
    ("nor does the user of a mirror into another cluster", remove(Target(), "far-mirror-near"), []),
    ("one that was behind does", remove(Target(result=BEHIND)), [BEHIND]),
    ("or has no result", remove(Target()), ["had never been checked, so it may not have copied everything"]),
    ("and one that was down", remove(Target(result="", age=7230)), ["had not been checked for 120 minutes"]),
    (
        "with its last count",
        remove(Target(result=BEHIND, age=7230)),
        [f"had not been checked for 120 minutes, when it {BEHIND}"],
    ),
    (
        "a result that cannot be read does not keep the user",
        remove(Target(failing_request="FindCoordinator")),
        ["may not have copied everything, since its last result cannot be read (interrupted)"],
    ),
]

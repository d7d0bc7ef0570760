"""Fails each request of a deploy once, repeats the deploy, and compares the end state."""

import json
from collections.abc import Callable
from dataclasses import dataclass, field

from decision_table import Case
from fake_node import Json
from fake_rocketmq import REQUESTS
from node_code import SWITCHES
from rocketmq_conversion_cases import Spread, read_to
from rocketmq_fifo_cases import hold
from rocketmq_offsets_cases import A, B

COVERS = {"rocketmq_offsets": "start_queue"}


@dataclass
class Failing(Spread):
    """Disturbs the request with the number `failing`."""

    failing: int = 0
    failure: str = ""
    requests: list[str] = field(default_factory=list)

    def ask(
        self, address: str, code: int, fields: Json | None = None, body: bytes = b"", **_: object
    ) -> tuple[Json, bytes]:
        number = len(self.requests)
        self.requests.append(REQUESTS[code])
        if self.failure == "rejected" and number == self.failing:
            return {"code": 2, "remark": "busy"}, b""
        if self.failure == "killed" and number >= self.failing:
            raise OSError("no further request arrives")
        return super().ask(address, code, fields, body)

    def read_state(self) -> str:
        tables = self.topics, self.consumer_groups, self.offsets, self.acls
        return json.dumps([(table[A], table[B]) for table in tables], sort_keys=True)


def create_cluster() -> Failing:
    """Has the FIFO topic `steps` and `orders` on both broker groups, and `events` only on the first."""
    topics = hold("ab")
    for address, name in (A, "orders"), (B, "orders"), (A, "events"):
        topics[address][name] = topics[address]["steps"] | {"topicName": name, "attributes": {}}
    offsets = {address: read_to(70) | read_to(9, topic="orders") for address in (A, B)}
    offsets[A] |= read_to(5, topic="events")
    return Failing(topics=topics, offsets=offsets)


def find_divergence(failure: str) -> Callable[[], str]:
    def compare() -> str:
        undisturbed = create_cluster()
        assert "converted FIFO topic" in undisturbed.deploy(DECLARED).output
        assert undisturbed.offsets[B]["orders@billing"] == dict.fromkeys("01234567", 9) | {"8": 0, "9": 0}
        assert undisturbed.offsets[B]["events@billing"] == dict.fromkeys("01234567", 0)
        for number, request in enumerate(undisturbed.requests):
            # The limit against endless loops is meant for a few deploys.
            SWITCHES.evaluated = list(set(SWITCHES.evaluated))
            cluster = create_cluster()
            cluster.failing, cluster.failure = number, failure
            outcome = cluster.deploy(DECLARED)
            cluster.failure = ""
            # Nobody repeats a deploy that reports success.
            if outcome.code:
                outcome = cluster.deploy(DECLARED)
            if outcome.code or cluster.read_state() != undisturbed.read_state():
                return f"request {number} ({request}): {outcome}"
        return ""

    return compare


DECLARED = {
    "topics": [
        {"name": "steps", "type": "FIFO"},
        {"name": "orders", "readQueues": 10, "writeQueues": 10},
        {"name": "events"},
    ],
    "consumerGroups": [{"name": "billing", "fifoTopics": ["steps"]}],
}

CASES: list[Case] = [
    ("a deploy ends the same after any rejected request", find_divergence("rejected"), ""),
    ("and after a kill before any request", find_divergence("killed"), ""),
]

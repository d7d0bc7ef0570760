from collections.abc import Callable
from dataclasses import dataclass
from subprocess import CompletedProcess
from typing import Any

from decision_table import Case
from fake_kafka import FakeKafka
from fake_node import Ends, Outcome

COVERS = {"kafka-members": "features"}
NEWEST_LEVEL = 30


@dataclass
class Upgrading(FakeKafka):
    level: int = NEWEST_LEVEL - 1
    tool_exit_code: int = 0

    def list_fakes(self) -> dict[str, object]:
        return super().list_fakes() | {
            "kafka_cluster.metadata_levels": lambda _: (self.level, NEWEST_LEVEL),
            "subprocess.run": self.run_tool,
        }

    def run_tool(self, command: list[str], **options: Any) -> CompletedProcess[str]:
        properties = dict(line.split("=", 1) for line in options["input"].splitlines())
        self.effects.append(f"upgrade to {command[-1]} over {properties['security.protocol']}")
        return CompletedProcess(command, self.tool_exit_code, "", "a broker is older")


def upgrade(version: str = "4.4", **state: Any) -> Callable[[], Outcome]:
    return lambda: Upgrading(settings={"metadataVersion": version}, **state).run("kafka-members features")


PLAIN = "upgrade to 4.4 over SASL_PLAINTEXT"

CASES: list[Case] = [
    ("current features stay", upgrade(level=NEWEST_LEVEL), Ends(0)),
    ("so do older ones that the code declares", upgrade("4.3"), Ends(0, "keeps older metadata")),
    ("metadataVersion upgrades them", upgrade(), Ends(0, "upgraded", PLAIN)),
    (
        "also with TLS between the nodes",
        upgrade(files={"/run/kafka/node.pem": ""}),
        Ends(0, "upgraded", "upgrade to 4.4 over SASL_SSL"),
    ),
    ("an error of the tool is shown", upgrade(tool_exit_code=1), Ends(1, "a broker is older", PLAIN)),
]

import hashlib
from collections.abc import Callable
from subprocess import CompletedProcess

from decision_table import Case
from fake_kafka import FakeKafka
from fake_node import Ends, Outcome
from node_code import ROOT

COVERS = {"kafka-server": "check"}
REJECTION = 'Exception in thread "main" org.apache.kafka.common.config.ConfigException: bad value'


def check(code: int, errors: str = "", passed: bytes | None = None) -> Callable[[], Outcome]:
    """Checks changed properties with a tool that ends with this exit code and error output."""

    class WithTool(FakeKafka):
        def list_fakes(self) -> dict[str, object]:
            result = CompletedProcess("java", code, "", errors)
            return {**super().list_fakes(), "subprocess.run": lambda *_args, **_options: result}

    path = "/etc/kafka/server.properties"
    files = {path: "a=1", f"/run/staged{ROOT}{path}": "a=2"}
    if passed is not None:
        files["/run/brokers/check-passed"] = hashlib.sha256(passed).hexdigest()
    return lambda: WithTool(files=files).run(f"kafka-server check {ROOT}/run/staged")


CASES: list[Case] = [
    ("valid properties pass", check(0), Ends(0)),
    ("also if the tool has a problem with the disk", check(1), Ends(0)),
    ("invalid ones fail", check(1, REJECTION), Ends(1, "bad value")),
    ("those that have passed before are not checked again", check(-9, passed=b"a=2"), Ends(0)),
    ("but others are", check(1, REJECTION, passed=b"a=3"), Ends(1, "bad value")),
    ("a killed check fails", check(-9), Ends(1, "was killed")),
    ("also if Java has handled the signal", check(143), Ends(1, "was killed")),
]

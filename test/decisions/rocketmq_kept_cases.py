import json
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from decision_table import Case
from fake_node import Ends, Json, Outcome, locate
from fake_rocketmq import FakeRocketMq, address_of
from rocketmq_removal_cases import DELETED, USER, Broker, declare

COVERS = {
    "rocketmq-joined": "provide_retention list_running has_full_disk send_probe",
    "rocketmq-kept": "*",
    "rocketmq_retention": "*",
    "rocketmq_retention_drift": "*",
    "rocketmq_retention_record": "*",
}
HOURS, RUNNING, DISK = "fileReservedTime", "/run/rocketmq/broker.conf", "/var/lib/rocketmq/"
UNCHANGED = Outcome(0, "", [])


class Starting(FakeRocketMq):
    def list_fakes(self) -> dict[str, object]:
        return super().list_fakes() | {"os.fork": lambda: 1}


def render(values: Json) -> str:
    return "".join(f"{name}={value}\n" for name, value in ({HOURS: 168} | values).items())


def install(code: Json, root: str = "") -> dict[str, str]:
    explicit = {f"{root}/etc/rocketmq/retention-hours": str(code[HOURS])} if HOURS in code else {}
    return {f"{root}/etc/rocketmq/broker.conf": render(code), **explicit}


def start(code: Json, disk: dict[str, str]) -> Json:
    Starting(install(code) | disk | {RUNNING: render(code)}).run("rocketmq-watch")
    return dict(line.split("=") for line in locate(RUNNING).read_text().splitlines())


def restart(code: Json, by_hand: Json, new_code: Json | None = None) -> Callable[[], Json]:
    """Returns the settings that the broker has afterwards."""

    def run() -> Json:
        files = install(code) | {RUNNING: render(code | by_hand), DISK: ""}
        assert FakeRocketMq(files).run("rocketmq-kept lost-by-restart") == UNCHANGED
        disk = {DISK + path.name: path.read_text() for path in locate(DISK).iterdir()}
        return start(code if new_code is None else new_code, disk)

    return run


def ask_without_disk(staged: Json, **variables: str) -> Callable[[], Outcome]:
    files = install(DAY) | install(staged, "/run/staged") | {RUNNING: render(WEEK)}
    environment = {"STAGED_FILES": str(locate("/run/staged")), **variables}
    return lambda: FakeRocketMq(files, environment).run("rocketmq-kept lost-by-restart")


@dataclass
class Edited(Broker):
    properties: str = ""

    def answer(self, address: str, request: str, fields: Json, body: bytes) -> object:
        if request == "configure" and b"Permission" not in body:
            self.effects.append(body.decode())
        if request == "settings":
            return f"{self.properties}\nsecretKey=secret".encode()
        return super().answer(address, request, fields, body)


def after(action: str, *versions: Json, **state: Any) -> Callable[[], Outcome]:
    """Deploys the first version of the code, changes the broker, and runs `action` with the last version."""

    def run() -> Outcome:
        broker = Edited()
        broker.deploy(versions[0])
        vars(broker).update(state)
        return broker.deploy(versions[-1], action)

    return run


DAY, WEEK, SHORT = {HOURS: "24"}, {HOURS: "168"}, {HOURS: "1"}
MONTH = {HOURS: "720"}
OTHERS = {"deleteWhen": "23", "diskMaxUsedSpaceRatio": "88", "transactionCheckMax": "99"}
CODE, RAISED, DEGRADED = {"retention": DAY}, render(WEEK), "degraded mq-3"
REVERT = f"mqadmin updateBrokerConfig -b {address_of(1)} -k {HOURS} -v 24"

CASES: list[Case] = [
    ("a raised retention survives a restart", restart(DAY, WEEK), WEEK),
    ("also where the code sets none", restart({}, MONTH), MONTH),
    ("or no longer sets one", restart(DAY, MONTH, {}), MONTH),
    ("a value that is no number does not", restart(DAY, {"transactionCheckMax": "1,99"}), DAY),
    ("a lowered one does not", restart(DAY, SHORT), DAY),
    (
        "a changed value in the code applies, and only that",
        restart(DAY, WEEK | OTHERS, SHORT),
        SHORT | OTHERS,
    ),
    ("so does a default that becomes explicit", restart({}, MONTH, WEEK), WEEK),
    ("more hours for deletions are reverted", restart(DAY, {"deleteWhen": "4;5"}), DAY),
    ("the record of an earlier release is kept", lambda: start(DAY, {DISK + "retention-hours": "168"}), WEEK),
    ("a new disk follows the code", lambda: start(DAY, {}), DAY),
    ("a value that cannot be saved prevents a restart", ask_without_disk(DAY), Ends(0, REVERT)),
    ("unless the deploy adopts it", ask_without_disk(WEEK), UNCHANGED),
    ("or changes it", ask_without_disk(SHORT), UNCHANGED),
    ("a plan does not try to save it", ask_without_disk(DAY, ONLY_ASKING="1"), UNCHANGED),
    ("a deploy leaves a raised retention", after("", CODE, properties=RAISED), UNCHANGED),
    (
        "it reverts a lowered one",
        after("", CODE, properties=render(SHORT)),
        Ends(0, "1 to 24", f"{HOURS}=24"),
    ),
    (
        "drift has both values and both fixes",
        after("drift", CODE, properties=RAISED),
        Outcome(0, f"kept\t{HOURS} of a on mq-1\t168\t24\tretentionHours: 168\t{REVERT}\n", []),
    ),
    ("an hour stays a string", after("drift", {}, properties="deleteWhen=08"), Ends(0, json.dumps("08"))),
    ("drift is unknown without a broker", after("drift", CODE, down=[1]), Ends(69, "no broker answers")),
    ("a degraded deploy leaves a raised retention", after(DEGRADED, CODE, properties=RAISED), UNCHANGED),
    (
        "it applies a changed one",
        after(DEGRADED, CODE, {"retention": SHORT}, properties=RAISED),
        Ends(0, "", f"{HOURS}=1"),
    ),
    (
        "and a topic's permission",
        after(DEGRADED, declare("topics", "t"), declare("topics", "t", permission=4)),
        Ends(0, "fixed: perm of topic t is 6, but the code declares 4"),
    ),
    ("it removes users, but no topic", after(DEGRADED, USER | DELETED, {}), Ends(0, "", "delete user app")),
    ("a user waits for its password", after(DEGRADED, {}, declare("users", "new", secret="new")), UNCHANGED),
    ("it creates no topic", after(DEGRADED, {}, DELETED), UNCHANGED),
    ("it leaves a new cluster alone", lambda: Edited().deploy(USER, DEGRADED), UNCHANGED),
    (
        "a rejected message fails a deploy",
        after("", {}, rejected=["send"]),
        Ends(1, "does not take a message"),
    ),
    (
        "unless a disk is full",
        after("", {}, rejected=["send"], properties=f"startAcceptSendRequestTimeStamp={2**62}"),
        UNCHANGED,
    ),
]

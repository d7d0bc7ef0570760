import json
from collections import defaultdict
from collections.abc import Callable
from dataclasses import dataclass, field

from decision_table import Case
from fake_node import Ends, Json, Outcome, locate
from fake_rocketmq import FakeRocketMq, address_of

COVERS = {"rocketmq_ledger": "read remove", "rocketmq-migrate": "record_objects", "ledger": "farewell left"}
DECLARED, PREVIOUS = "/etc/rocketmq/declared.json", "/var/lib/rocketmq/former-declared.json"
OWN_PASSWORD = "/var/lib/rocketmq/inner-password"
SECRETS = {
    "/etc/brokers/secrets/app": "secret",
    "/etc/brokers/secrets/inner-password": "inner",
    OWN_PASSWORD: "inner",
}
LEDGER = "User:cdktf-brokers-ledger"


@dataclass
class Broker(FakeRocketMq):
    """Brokers, by default one, that keep their objects from one deploy to the next."""

    replicas: int = 1
    controllers: int = 0
    stored: dict[str, Json] = field(default_factory=lambda: defaultdict(dict))

    def answer(self, address: str, request: str, fields: Json, body: bytes) -> object:
        sent = json.loads(body) if body.startswith(b"{") else {}
        topics, groups = self.stored["topics"], self.stored["groups"]
        match request:
            case "put topics":
                topics.update({each["topicName"]: each for each in sent["topicConfigList"]})
            case "put groups":
                groups.update({each["groupName"]: each for each in sent["groupConfigList"]})
            case "delete topic" | "delete group" | "delete user":
                self.effects.append(f"{request} {next(iter(fields.values()))}")
        if request in ("routes", "controller", "replicas") or request.endswith(
            ("user", "users", "acl", "acls")
        ):
            return super().answer(address, request, fields, body)
        return {
            "topics": {"topicConfigTable": topics},
            "groups": {"subscriptionGroupTable": groups},
            "offsets": {"offsetTable": {}},
            "topic": topics.get(fields.get("topic", "")),
        }.get(request)

    def deploy(self, declared: Json, action: str = "") -> Outcome:
        self.files = {**SECRETS, **self.files, DECLARED: render(declared)}
        self.now = 0
        return self.run("rocketmq-migrate" if action == "migrate" else f"rocketmq-joined {action}")


def render(declared: Json) -> str:
    return json.dumps({"users": [], "topics": [], "consumerGroups": [], **declared})


def deploy(*versions: Json) -> Callable[[], Outcome]:
    def deploy_each() -> Outcome:
        broker = Broker()
        return [broker.deploy(declared) for declared in versions][-1]

    return deploy_each


def remove_after_upgrade() -> Outcome:
    broker = Broker({"/var/lib/rocketmq/": ""})
    broker.deploy(DELETED | USER, "migrate")
    broker.users[address_of(1)]["app"] = {"username": "app", "password": "", "userType": "", "userStatus": ""}
    assert locate(PREVIOUS).read_text() == ""
    return broker.deploy({})


def remove_with_both_policies() -> Outcome:
    broker = Broker()
    broker.deploy(TOPIC)
    retained = dict(broker.acls[address_of(1)][LEDGER])
    broker.deploy(DELETED)
    broker.acls[address_of(1)][LEDGER] |= retained
    return broker.deploy({})


def lower_queues() -> tuple[int, int]:
    broker = Broker()
    for count in 8, 2:
        broker.deploy(declare("topics", "orders", readQueues=count, writeQueues=count))
    topic = broker.stored["topics"]["orders"]
    return topic["writeQueueNums"], topic["readQueueNums"]


def declare(kind: str, name: str, /, **options: object) -> Json:
    return {kind: [{"name": name, **options}]}


TOPIC, DELETED = declare("topics", "orders"), declare("topics", "orders", removalPolicy="delete")
DELETED_GROUP = declare("consumerGroups", "billing", removalPolicy="delete")
USER = declare("users", "app", kind="Super", secret="app", rules=[])
KEPT = Ends(0, "was removed from the code, but is kept")
GROUP_DELETION = "delete group billing", "delete topic %RETRY%billing"

CASES: list[Case] = [
    ("a topic without removalPolicy is kept", deploy(TOPIC, {}), KEPT),
    ("with retain too", deploy(declare("topics", "orders", removalPolicy="retain"), {}), KEPT),
    (
        "with delete it is deleted",
        deploy(DELETED, {}),
        Ends(0, "deleted topic orders", "delete topic orders"),
    ),
    ("only once", deploy(DELETED, {}, {}), Ends(0, "", "delete topic orders")),
    ("not while it is declared", deploy(DELETED, DELETED), Ends(0)),
    ("nor after the policy was removed", deploy(DELETED, TOPIC, {}), KEPT),
    ("nor if a killed deploy has recorded both policies", remove_with_both_policies, KEPT),
    (
        "a consumer group without removalPolicy is kept",
        deploy(declare("consumerGroups", "billing"), {}),
        KEPT,
    ),
    (
        "with delete, its retries and dead letters go too",
        deploy(DELETED_GROUP, {}),
        Ends(0, "", *GROUP_DELETION, "delete topic %DLQ%billing"),
    ),
    (
        "except for a declared topic",
        deploy(DELETED_GROUP, declare("topics", "%DLQ%billing")),
        Ends(0, "", *GROUP_DELETION),
    ),
    ("a user is always deleted", deploy(USER, {}), Ends(0, "removed user app", "delete user app")),
    (
        "the first deploy after an upgrade deletes only users",
        remove_after_upgrade,
        Ends(0, "is kept", "delete user app"),
    ),
    ("queues that are removed from a topic can still be read", lower_queues, (2, 8)),
]

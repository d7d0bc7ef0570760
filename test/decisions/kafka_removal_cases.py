import json
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from decision_table import Case
from fake_kafka import DECLARED, TOPIC, FakeKafka
from fake_node import Ends, Json, Outcome, create_error

COVERS = {
    "kafka-declare": "apply",
    "kafka-migrate": "record_objects",
    "kafka-settings": "changed alter outdated",
    "kafka_overrides": "read_layers revert is_operation",
    "kafka_topics": "changes problems request_config retire",
    "kafka_acls": "ledger_in run_time_configs",
}
MS, HOURS, UNCLEAN = "log.retention.ms", "log.retention.hours", "unclean.leader.election.enable"
OF_LISTENER = "listener.name.clients.max.connections"


@dataclass
class Configured(FakeKafka):
    # The configs of broker 1, strongest first.
    on_broker: dict[str, str] = field(default_factory=dict)
    on_cluster: dict[str, str] = field(default_factory=dict)
    in_file: dict[str, str] = field(default_factory=dict)
    # The principal and the resource of each ACL.
    marks: frozenset[tuple[str, str]] = frozenset()
    may_delete: bool = True

    def list_configs(self, resource: Json) -> list[Json]:
        if resource["ResourceType"] == TOPIC or resource.get("ConfigurationKeys"):
            return super().list_configs(resource)
        own = self.on_broker if resource["ResourceName"] == "1" else {}
        values: list[Json] = [
            {"Name": name, "Value": value, "Source": source}
            for source, layer in enumerate((own, self.on_cluster, self.in_file, {HOURS: "168"}), 2)
            for name, value in layer.items()
        ]
        weaker = {MS: HOURS, OF_LISTENER: "max.connections"}
        return [
            {
                "Name": name,
                "ReadOnly": False,
                "IsSensitive": False,
                "Synonyms": [each for each in values if each["Name"] in (name, weaker.get(name))],
            }
            for name in sorted({MS, *(each["Name"] for each in values)})
        ]

    def describe_acls(self, wanted: str | None) -> list[Json]:
        resource, acl = (
            {"ResourceType": 5, "PatternType": 3},
            {"Operation": 8, "PermissionType": 2, "Host": "*"},
        )
        return [
            {**resource, "ResourceName": name, "Acls": [{**acl, "Principal": principal}]}
            for principal, name in self.marks
            if wanted in (None, principal)
        ]

    def alter(self, resource: Json) -> None:
        for each in resource["Configs"]:
            change = f"unset {each['Name']}" if each["ConfigOperation"] else f"{each['Name']}={each['Value']}"
            self.effects.append(f"{resource['ResourceName'] or 'all'}: {change}")
            if resource["ResourceType"] == TOPIC:
                self.topic_config = {**self.topic_config, each["Name"]: each["Value"]}
            elif resource["ResourceName"]:
                changed = {**self.on_broker, each["Name"]: each["Value"]}
                self.on_broker = {name: value for name, value in changed.items() if value}

    def answer(self, api: str, request: Json) -> Json:
        match api:
            case "DescribeAcls":
                return {"Resources": self.describe_acls(request["PrincipalFilter"])}
            case "DescribeClientQuotas":
                return {"Entries": []}
            case "DescribeUserScramCredentials":
                return {"Results": []}
            case "CreateAcls":
                self.marks |= {(each["Principal"], each["ResourceName"]) for each in request["Creations"]}
            case "DeleteAcls":
                self.marks -= {
                    (each["PrincipalFilter"], each["ResourceNameFilter"]) for each in request["Filters"]
                }
            case "DeleteTopics" if self.may_delete:
                self.effects += [f"delete {name}" for name in request["TopicNames"]]
            case "DeleteTopics":
                raise create_error("kafka_protocol:Rejection", "disabled", 73)
            case "IncrementalAlterConfigs":
                if not request.get("ValidateOnly"):
                    self.alter(*request["Resources"])
            case _:
                return super().answer(api, request)
        return {}

    def deploy(self, declared: Json, action: str = "apply") -> Outcome:
        self.files = {**self.files, "/etc/kafka/declared.json": json.dumps(DECLARED | declared)}
        return self.run("kafka-migrate records" if action == "migrate" else f"kafka-declare {action}")


def deploy(*versions: Json, first: str = "apply", last: str = "apply", **state: Any) -> Callable[[], Outcome]:
    """Deploys one version of the code after the other. `first` and `last` are the actions at both ends."""

    def deploy_each() -> Outcome:
        cluster = Configured(**state)
        actions = [first, *["apply"] * (len(versions) - 2), last]
        return [*map(cluster.deploy, versions, actions)][-1]

    return deploy_each


def topic(**options: object) -> Json:
    return {"topics": [{"name": "orders", **options}]}


def keep_file(properties: dict[str, str], **state: Any) -> Callable[[], Outcome]:
    return deploy({"properties": properties}, in_file=properties, **state)


def revert_on_stale_broker() -> object:
    cluster = Configured(in_file={MS: "5"}, on_broker={MS: "1"})
    return cluster.deploy({"properties": {MS: "9"}}).effects, cluster.marks & mark_deployed("9")


def reload(properties: str) -> Callable[[], Outcome]:
    """Changes the file of a running broker that has started without a retention, and now keeps everything."""
    files = {
        "/run/kafka/started.properties": "",
        "/etc/kafka/server.properties": properties,
        "/var/lib/kafka/retention.json": json.dumps({MS: "-1"}),
    }
    return lambda: Configured(files, on_broker={MS: "-1"}, marks=mark_deployed("-1")).run(
        "kafka-settings apply 0"
    )


def mark_deployed(value: str) -> frozenset[tuple[str, str]]:
    return frozenset({("Settings:cdktf-brokers", f"cdktf-brokers.1/{MS}={value}")})


DELETED, SHORT = topic(removalPolicy="delete"), topic(config={"retention.ms": "1000"})
FOREVER, DAY = {"retention.ms": "-1"}, {HOURS: "24"}
KEPT, UNCHANGED = Ends(0, "was removed from the code, but is kept"), Outcome(0, "", [])
TOPIC_LOSS, LONG = Ends(1, "would delete messages of topic orders"), topic(config=FOREVER)
COMPACT = {"cleanup.policy": "compact"}

CASES: list[Case] = [
    ("a topic without removalPolicy is kept", deploy(topic(), {}), KEPT),
    ("with retain too", deploy(topic(removalPolicy="retain"), {}), KEPT),
    ("with delete it is deleted", deploy(DELETED, {}), Ends(0, "deleted topic orders", "delete orders")),
    ("only once, although a client creates it again", deploy(DELETED, {}, {}), Ends(0, "", "delete orders")),
    ("not while it is declared", deploy(DELETED, DELETED), UNCHANGED),
    ("nor after the policy was removed", deploy(DELETED, topic(), {}), KEPT),
    ("nor by the first deploy after an upgrade", deploy(DELETED, {}, first="migrate"), KEPT),
    (
        "a deletion that Kafka forbids fails",
        deploy(DELETED, {}, may_delete=False),
        Ends(1, "delete.topic.enable"),
    ),
    ("a topic that was never declared is left alone", deploy({}, topic_config=FOREVER), UNCHANGED),
    (
        "an explicit shorter retention is applied",
        deploy(LONG, SHORT, topic_config=FOREVER),
        Ends(0, "", "orders: retention.ms=1000"),
    ),
    ("not by the check", deploy(LONG, SHORT, topic_config=FOREVER, last="check"), UNCHANGED),
    ("an unset option does not shorten it", deploy(LONG, topic(), topic_config=FOREVER), TOPIC_LOSS),
    ("the check says so", deploy(LONG, topic(), topic_config=FOREVER, last="check"), TOPIC_LOSS),
    (
        "it may lengthen it",
        deploy(topic(), topic_config={"retention.ms": "1"}),
        Ends(0, "", "orders: unset retention.ms"),
    ),
    ("it does not end compaction", deploy(topic(config=COMPACT), topic(), topic_config=COMPACT), TOPIC_LOSS),
    (
        "a topic may allow unclean elections",
        deploy(topic(config={UNCLEAN: "true"})),
        Ends(0, "", f"orders: {UNCLEAN}=true"),
    ),
    (
        "without that config they end",
        deploy(topic(config={}), topic_config={UNCLEAN: "true"}),
        Ends(0, "", f"orders: unset {UNCLEAN}"),
    ),
    (
        "they end if set by hand on all brokers",
        keep_file({UNCLEAN: "false"}, on_cluster={UNCLEAN: "true"}),
        Ends(0, "", f"all: unset {UNCLEAN}"),
    ),
    (
        "an explicit shorter default is accepted",
        deploy({"properties": DAY}, in_file={HOURS: "720"}),
        UNCHANGED,
    ),
    ("removing a longer one is not", deploy({}, in_file={HOURS: "720"}), Ends(1, f"removing {HOURS}=720")),
    (
        "nor one that a deploy has set at run time",
        deploy({}, on_broker={MS: "-1"}, marks=mark_deployed("-1")),
        Ends(1, f"removing {MS}=-1"),
    ),
    (
        "the code may shorten that one",
        keep_file(DAY, on_broker={MS: "-1"}, marks=mark_deployed("-1")),
        UNCHANGED,
    ),
    (
        "but a topic does not fall back to the shorter one",
        deploy(
            LONG,
            topic() | {"properties": DAY},
            first="migrate",
            last="check",
            down=[2, 3],
            topic_config=FOREVER,
            on_broker={MS: "-1"},
            marks=mark_deployed("-1"),
        ),
        TOPIC_LOSS,
    ),
    (
        "a longer retention set by hand on a broker is not reverted",
        keep_file(DAY, on_broker={MS: "-1"}),
        UNCHANGED,
    ),
    ("nor one on all brokers", keep_file(DAY, on_cluster={MS: "-1"}), UNCHANGED),
    ("a shorter one is", keep_file(DAY, on_broker={MS: "1"}), Ends(0, "", f"1: unset {MS}")),
    (
        "to the declared value, if the broker has started with another",
        revert_on_stale_broker,
        ([f"1: {MS}=9"], mark_deployed("9")),
    ),
    ("one that the code does not set stays", keep_file({}, on_broker={MS: "-1"}), UNCHANGED),
    ("even a shorter one", keep_file({}, on_broker={MS: "1"}), UNCHANGED),
    ("on all brokers too", keep_file({}, on_cluster={MS: "-1"}), UNCHANGED),
    (
        "so does a listener's own config",
        keep_file({"max.connections": "9"}, on_broker={OF_LISTENER: "1"}),
        UNCHANGED,
    ),
    (
        "unless the code sets that",
        keep_file({OF_LISTENER: "9"}, on_broker={OF_LISTENER: "1"}),
        Ends(0, "", f"1: unset {OF_LISTENER}"),
    ),
    ("a running broker takes an explicit shorter retention", reload(f"{MS}=5"), Ends(0, "", f"1: {MS}=5")),
    ("it keeps one that is removed from its file", reload(""), Ends(1, f"removing {MS}=-1")),
    ("unless another unit replaces it", reload(f"{HOURS}=5"), Ends(0, "", f"1: unset {MS}", f"1: {HOURS}=5")),
]

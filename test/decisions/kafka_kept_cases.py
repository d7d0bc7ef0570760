from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from decision_table import Case
from fake_node import Ends, Json, Outcome, create_error, ignore
from kafka_removal_cases import HOURS, MS, UNCHANGED, Configured, mark_deployed, topic

COVERS = {
    "kafka-migrate": "start_records",
    "kafka-declare": "read_brokers check apply_degraded",
    "kafka-lost-by-restart": "*",
    "kafka_deployed": "*",
    "kafka_kept": "*",
    "kafka_overrides": "is_kept read",
    "kafka_retention": "topic_losses",
    "kafka_topics": "with_kept",
}
RETENTION, POLICY = "retention.ms", "cleanup.policy"
USERS = {"users": [{"name": "app", "secret": "app", "quota": {}, "rules": []}]}
FILES = {
    "/etc/brokers/secrets/app": "secret",
    "/run/kafka/started.properties": "",
    "/etc/kafka/server.properties": f"{MS}=5",
}


@dataclass
class Edited(Configured):
    failing_request: str = ""

    def list_fakes(self) -> dict[str, object]:
        return super().list_fakes() | {"kafka_client_listener.log_in": ignore}

    def answer(self, api: str, request: Json) -> Json:
        if api == self.failing_request:
            raise create_error("kafka_protocol:NoAnswer", "timed out")
        if api == "DescribeUserScramCredentials":
            return {"Results": [{"User": "app", "CredentialInfos": [{"Mechanism": 2}]}]}
        return {} if api == "AlterUserScramCredentials" else super().answer(api, request)


def after(action: str, *versions: Json, first: str = "apply", **by_hand: Any) -> Callable[[], Outcome]:
    """Deploys the first version of the code, changes the cluster, and runs `action` with the last version."""

    def run() -> Outcome:
        cluster = Edited(FILES, in_file=versions[0].get("properties", {}))
        for version in versions[:-1] or versions:
            cluster.deploy(version | USERS, first)
        vars(cluster).update(by_hand, effects=[], marks=cluster.marks.union(by_hand.get("marks", ())))
        return (
            cluster.run(action)
            if action.startswith("kafka-")
            else cluster.deploy(versions[-1] | USERS, action)
        )

    return run


def prints(*fields: str) -> Outcome:
    return Outcome(0, "\t".join(fields) + "\n", [])


FIVE, SIX = topic(config={RETENTION: "5"}), topic(config={RETENTION: "6"})
RAISED: Json = {"topic_config": {RETENTION: "9"}}
DEFAULT, HOUR = {"properties": {MS: "5"}}, {"properties": {HOURS: "1"}}
# The broker has started without the property, and got it from a deploy.
RELOADED: Json = {"in_file": {}, "marks": mark_deployed("5")}
RELOAD, LOST, DEGRADED = "kafka-settings apply 0", "kafka-lost-by-restart list", "degraded kafka-3"
FLUSH = "log.flush.interval.messages"
FLUSHED, FLUSH_MARK = {"properties": {FLUSH: "1"}}, {("Settings:cdktf-brokers", f"cdktf-brokers.1/{FLUSH}=1")}
SHORTENED = Ends(0, "", "orders: retention.ms=6")

CASES: list[Case] = [
    ("a cluster that matches has no drift", after("drift", FIVE | DEFAULT), UNCHANGED),
    ("a raised retention stays", after("apply", FIVE, **RAISED), UNCHANGED),
    ("so does a removed one", after("apply", FIVE, topic_config={}), UNCHANGED),
    (
        "and one that the code leaves unset",
        after("apply", topic(), topic_config={RETENTION: "-1"}),
        UNCHANGED,
    ),
    ("and compaction", after("apply", FIVE, topic_config={RETENTION: "9", POLICY: "compact"}), UNCHANGED),
    (
        "other configs are reverted",
        after("apply", FIVE, topic_config={RETENTION: "9", "flush.ms": "1"}),
        Ends(0, "", "orders: unset flush.ms"),
    ),
    ("so is a lowered retention", after("apply", SIX, topic_config={RETENTION: "1"}), SHORTENED),
    ("a changed value in the code applies", after("apply", FIVE, SIX, **RAISED), SHORTENED),
    ("also one that the code had earlier", after("apply", SIX, FIVE, SIX, **RAISED), SHORTENED),
    ("and in the deploy that upgrades", after("apply", FIVE, SIX, first="migrate", **RAISED), SHORTENED),
    ("not if the last value is unknown", after("apply", FIVE, SIX, first="check", **RAISED), Ends(0)),
    (
        "drift has both values and both fixes",
        after("drift", FIVE, **RAISED),
        prints(
            "kept",
            "retention.ms of topic orders",
            "9",
            "5",
            "'retention.ms': 9 (in the config of topic orders)",
            "kafka-configs --alter --topic=orders --add-config retention.ms=5",
        ),
    ),
    (
        "a list is quoted for Kafka and for the shell",
        after("drift", topic(config={POLICY: "compact,delete"}), topic_config={POLICY: "compact"}),
        Ends(0, "--add-config 'cleanup.policy=[compact,delete]'\n"),
    ),
    (
        "a raised default is reported once",
        after("drift", HOUR, on_cluster={MS: "-1"}),
        prints(
            "kept",
            f"{MS} of all brokers without a value of their own",
            "-1",
            "3600000",
            f"'{MS}': -1 (in settings)",
            f"kafka-configs --alter --broker-defaults --delete-config {MS}",
        ),
    ),
    ("also where the code sets none", after("drift", {}, on_broker={MS: "-1"}), Ends(0, "\t-1\tno value")),
    (
        "a lowered one is ordinary drift",
        after("drift", DEFAULT, on_broker={MS: "1"}),
        prints(f"{MS} of broker 1 is 1, but the code declares 5"),
    ),
    (
        "a changed default applies",
        after("apply", HOUR, DEFAULT, on_cluster={MS: "-1"}),
        Ends(0, "", f"all: unset {MS}"),
    ),
    (
        "another unit is no change",
        after("apply", HOUR, {"properties": {MS: "3600000"}}, on_cluster={MS: "-1"}),
        UNCHANGED,
    ),
    ("nor is a removal", after("apply", HOUR, {}, on_cluster={MS: "-1"}), UNCHANGED),
    ("a reload keeps a raised default", after(RELOAD, DEFAULT, on_broker={MS: "9"}, **RELOADED), UNCHANGED),
    ("and a deleted one", after(RELOAD, DEFAULT, **RELOADED), UNCHANGED),
    ("a restart would lose that one", after(LOST, DEFAULT, **RELOADED), Ends(0, f"=1 --add-config {MS}=5\n")),
    ("but no dynamic config", after(LOST, DEFAULT, on_broker={MS: "9"}, **RELOADED), UNCHANGED),
    ("no answer is reported", after(LOST, DEFAULT, down=[1], **RELOADED), Ends(69)),
    ("a change applies without one broker", after(DEGRADED, FIVE, SIX, down=[3]), SHORTENED),
    ("a raised value stays then too", after(DEGRADED, FIVE, down=[3], **RAISED), UNCHANGED),
    (
        "the unhealthy broker is not changed",
        after("degraded kafka-1", DEFAULT, me=2, on_broker={MS: "1"}),
        UNCHANGED,
    ),
    ("no topic falls back to an old default", after(DEGRADED, SIX | DEFAULT, topic() | HOUR), UNCHANGED),
    ("nor does a broker", after(DEGRADED, DEFAULT, HOUR, on_cluster={MS: "9"}), UNCHANGED),
    ("an explicit value applies meanwhile", after(DEGRADED, FIVE | DEFAULT, SIX | HOUR), SHORTENED),
    ("no topic is created", after(DEGRADED, {}, FIVE, replicas=[]), UNCHANGED),
    ("nor a partition", after(DEGRADED, topic(), topic(partitions=2)), UNCHANGED),
    ("no topic is deleted", after(DEGRADED, topic(removalPolicy="delete"), {}), UNCHANGED),
    ("a new cluster is left alone", after(DEGRADED, FIVE, first="check"), UNCHANGED),
    (
        "a deleted flush interval is reported",
        after("drift", FLUSHED, in_file={}, marks=FLUSH_MARK),
        Ends(0, f"durability\t{FLUSH} of broker 1\t"),
    ),
    ("and set again", after("apply", FLUSHED, in_file={}, marks=FLUSH_MARK), Ends(0, "", f"1: {FLUSH}=1")),
    ("unless the broker has started with it", after("drift", FLUSHED, marks=FLUSH_MARK), UNCHANGED),
    ("the check passes if no broker can be reached", after("check", FIVE, down=[1, 2, 3]), UNCHANGED),
    ("and after a failed query", after("check", FIVE, failing_request="Metadata"), UNCHANGED),
    (
        "unless a shorter default may reach a topic",
        after("check", {}, FIVE | {"properties": {MS: "1"}}, failing_request="DescribeConfigs"),
        Ends(1, "cannot check whether the shorter default"),
    ),
]

import json
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from decision_table import Case
from fake_kafka import DECLARED, MINIMUM, TOPIC, Acl, FakeKafka
from fake_node import WAITS, Ends, Json, Outcome, ignore

COVERS = {
    "kafka-declare": "drift",
    "kafka-replicas": "find_at_risk may_stop replicate",
    "kafka-watcher": "is_unregistered restart_when_unregistered",
    "kafka_durability": "*",
    "kafka_membership": "*",
    "kafka_replication": "*",
}
UNCLEAN, FLUSH, OFFSETS = "unclean.leader.election.enable", "flush.messages", "__consumer_offsets"
SET_ON_TOPIC, SET_ON_SERVER, SET_ON_CLUSTER = 1, 2, 3
ALL, TWO = [1, 2, 3], [1, 2]


@dataclass
class Weakened(FakeKafka):
    # The replicas of each partition. All that are not down are in sync.
    topics: dict[str, list[list[int]]] = field(default_factory=lambda: {"orders": [ALL]})
    # The dynamic configs of topics and servers. The empty name stands for the cluster.
    configs: dict[str, dict[str, str]] = field(default_factory=dict)
    # When an observer with the id of controller 13 has fetched. The voter has at 5.
    observed_at: int = 0
    is_replicating: bool = False
    ignores_configs: bool = False

    def list_fakes(self) -> dict[str, object]:
        sizes = {(name, n): {1: 1} for name, own in self.topics.items() for n in range(len(own))}
        return super().list_fakes() | {
            "fcntl.flock": self.lock,
            "kafka_moves.sizes": lambda: sizes,
            "kafka_moves.throttle": lambda *_: self.effects.append("throttle"),
            "subprocess.Popen": lambda command, **_: self.effects.append(f"start {command[-1]}"),
        }

    def lock(self, *_: object) -> None:
        if self.is_replicating:
            raise BlockingIOError

    def answer_as_watcher(self, server: int, question: str) -> object:
        return {"disk": server, "room": [2000, 1000]}

    def list_configs(self, resource: Json) -> list[Json]:
        name, keys = resource["ResourceName"], resource.get("ConfigurationKeys")
        source = SET_ON_TOPIC if resource["ResourceType"] == TOPIC else SET_ON_SERVER
        layers = {SET_ON_CLUSTER: {MINIMUM: "2"} | self.configs.get("", {})}
        layers[source if name else 0] = self.configs.get(name, {}) if name else {}
        found = {
            key: {"Name": key, "Value": value, "ConfigSource": origin, "Source": origin}
            for origin, layer in layers.items()
            for key, value in layer.items()
        }
        return [each | {"Synonyms": [each]} for key, each in found.items() if key in (keys or [key])]

    def describe_quorum(self) -> Json:
        quorum = super().describe_quorum()
        voters = [each | {"LastFetchTimestamp": 5} for each in quorum["CurrentVoters"]]
        observers = [{"ReplicaId": 1, "LastFetchTimestamp": 9}]
        observers += [{"ReplicaId": 13, "LastFetchTimestamp": self.observed_at}] * bool(self.observed_at)
        return quorum | {"CurrentVoters": voters, "Observers": observers}

    def describe_topic(self, name: str) -> Json:
        partitions = [
            {
                "PartitionIndex": n,
                "LeaderId": ids[0],
                "ReplicaNodes": ids,
                "IsrNodes": [*{*ids} - {*self.down}],
            }
            for n, ids in enumerate(self.topics[name])
        ]
        return {"Name": name, "IsInternal": name == OFFSETS, "Partitions": partitions}

    def alter(self, resource: Json) -> None:
        name = resource["ResourceName"]
        for each in resource["Configs"]:
            self.effects.append(f"{name or 'all'}: {each['Name']}={each['Value']}")
            changed = self.configs.get(name, {}) | {each["Name"]: each["Value"]}
            if not self.ignores_configs:
                self.configs = self.configs | {name: {key: value for key, value in changed.items() if value}}

    def assign(self, topic: Json) -> None:
        replicas = [*self.topics[topic["Name"]]]
        for each in topic["Partitions"]:
            replicas[each["PartitionIndex"]] = each["Replicas"]
            self.effects.append(f"{topic['Name']}-{each['PartitionIndex']} on {sorted(each['Replicas'])}")
        self.topics = self.topics | {topic["Name"]: replicas}

    def answer(self, api: str, request: Json) -> Json:
        match api:
            case "Metadata":
                return {"Topics": [*map(self.describe_topic, self.topics)]}
            case "IncrementalAlterConfigs":
                self.alter(*request["Resources"])
            case "AlterPartitionReassignments":
                for topic in request["Topics"]:
                    self.assign(topic)
            case "DescribeClientQuotas" | "DescribeUserScramCredentials":
                return {"Entries": [], "Results": []}
            case _:
                return super().answer(api, request)
        return {}


def run(command: str, orders: Json | None = None, **state: Any) -> Callable[[], Outcome]:
    """Declares the topic `orders` with these options."""
    declared = DECLARED | {"topics": [{"name": "orders", **(orders or {})}], "rebalance": False}
    declared["properties"] = {UNCLEAN: "false", **state.pop("properties", {})}
    files = {"/etc/kafka/declared.json": json.dumps(declared), "/run/kafka/": "", "/var/lib/kafka/": ""}
    files |= state.pop("files", {})
    return lambda: Weakened(files, **state).run(f"kafka-{command}")


def mark(text: str) -> set[Acl]:
    return {("Replicas:cdktf-brokers", 5, f"cdktf-brokers.{text}", 3, 8, 2, "*")}


def record(orders: Json, replicas: list[int]) -> set[Acl]:
    declared = DECLARED | {"topics": [{"name": "orders", **orders}], "rebalance": False}
    files = {"/etc/kafka/declared.json": json.dumps(declared), "/run/kafka/": "", "/var/lib/kafka/": ""}
    cluster = Weakened(files, topics={"orders": [replicas]}, acls=mark("orders=1") | mark("removed=3"))
    cluster.run("kafka-replicas place")
    return cluster.acls


def members(subject: str, sentence: str) -> Outcome:
    return Outcome(0, f"members\t{subject}\t{sentence}\n", [])


def short(topic: str, problem: str = "2 of 3 replicas for partition 0") -> Outcome:
    return members(f"topic {topic}", f"topic {topic} has {problem}")


def weak(setting: str, running: str, declared: str) -> Outcome:
    return Outcome(
        0, f"durability\t{setting}\t{setting} is {running}, but the code declares {declared}\n", []
    )


DRIFT, PLACE, MAY_STOP = "declare drift", "replicas place", "replicas may-stop"
NOTHING, QUORUM = Outcome(0, "", []), "the controller quorum"
THREE: Json = {"replicationFactor": 3}
SHRUNK: Json = {"topics": {"orders": [TWO]}}
UNEVEN: Json = {"topics": {"orders": [TWO, ALL]}}
INTERNAL: Json = {"topics": {"orders": [ALL], OFFSETS: [TWO]}}
STRAY: Json = {"topics": {"orders": [[1, 2, 9]]}, "down": [9]}
GROWING: Json = {"topics": {"orders": [ALL], "own": [[1]]}, "configs": {"": {MINIMUM: "1"}}}
LOW: Json = {"configs": {"orders": {MINIMUM: "1"}}}
GROWN, REPLICATES = (
    Ends(0, "", "throttle", "orders-0 on [1, 2, 3]"),
    Ends(75, "orders-0 must", "start replicate"),
)


class Watched(Weakened):
    """Runs only the watcher's last thread, which checks the registration."""

    def list_fakes(self) -> dict[str, object]:
        def start(thread: Any) -> None:
            if "restart_when_unregistered" in thread._target.__code__.co_names:
                thread.run()

        return super().list_fakes() | {
            "os.kill": lambda *_: self.effects.append("stop"),
            "socketserver:TCPServer.__init__": ignore,
            "threading:Thread.start": start,
        }


def watch(**state: Any) -> Callable[[], Outcome]:
    return lambda: Watched({"/run/kafka/": ""}, {"WATCHER_PORT": "1"}, **state).run("kafka-watcher run 1")


CASES: list[Case] = [
    (
        "an unregistered broker",
        run(DRIFT, registered=[1, 2]),
        members("the cluster", "broker 3 on kafka-3 is not registered"),
    ),
    ("its watcher restarts it once", watch(registered=[2, 3]), Ends(WAITS, "was unregistered", "stop")),
    ("not while it boots", watch(registered=[2, 3], down=[1]), Ends(WAITS)),
    ("nor if it is registered", watch(), Ends(WAITS)),
    ("a host that is down is no drift", run(DRIFT, THREE, down=[3, 13]), NOTHING),
    ("members are unknown without a controller", run(DRIFT, THREE, down=[11, 12, 13], **SHRUNK), NOTHING),
    (
        "a missing voter",
        run(DRIFT, voters=[11, 12]),
        members(QUORUM, "controller 13 on kafka-3 is not a voter"),
    ),
    (
        "an undeclared voter",
        run(DRIFT, voters=[11, 12, 13, 14]),
        members(QUORUM, "controller 14 is a voter, but is not declared"),
    ),
    ("a voter with an old directory id", run(DRIFT, observed_at=9), Ends(0, "13 on kafka-3 is a voter only")),
    ("an observer with an old one is no drift", run(DRIFT, observed_at=1), NOTHING),
    (
        "an undeclared broker",
        run(DRIFT, registered=[1, 2, 3, 4]),
        members("the cluster", "broker 4 is registered, but is not declared"),
    ),
    (
        "a replica on one",
        run(DRIFT, **STRAY),
        short("orders", "a replica on the undeclared broker 9 for partition 0"),
    ),
    ("a deploy moves it", run(PLACE, **STRAY), GROWN),
    ("fewer replicas than declared", run(DRIFT, THREE, **SHRUNK), short("orders")),
    ("or than the topic's other partitions", run(DRIFT, **UNEVEN), short("orders")),
    ("a deploy adds those", run(PLACE, **UNEVEN), GROWN),
    ("or than it had at the last deploy", run(DRIFT, acls=mark("orders=3"), **SHRUNK), short("orders")),
    ("but at most the default", run(DRIFT, acls=mark("orders=4")), NOTHING),
    (
        "the code may lower them",
        run(DRIFT, {"replicationFactor": 2}, acls=mark("orders=3"), **SHRUNK),
        NOTHING,
    ),
    ("an existing topic keeps its own", run(DRIFT, **SHRUNK), NOTHING),
    ("a deploy records them", lambda: record({}, TWO), mark("orders=2") | mark("=3")),
    ("or the declared ones", lambda: record({"replicationFactor": 1}, TWO), mark("orders=1") | mark("=3")),
    ("Kafka's own topics need three", run(DRIFT, **INTERNAL), short(OFFSETS)),
    (
        "more replicas are ordinary drift",
        run(DRIFT, {"replicationFactor": 2}),
        Outcome(0, "topic orders has 3 replicas, but the code declares 2\n", []),
    ),
    ("a broker waits for lost replicas", run(MAY_STOP, THREE, **SHRUNK), REPLICATES),
    ("also for one on a dead, undeclared broker", run(MAY_STOP, **STRAY), REPLICATES),
    (
        "status adds none",
        run(MAY_STOP, THREE, environment={"ONLY_ASKING": "1"}, **SHRUNK),
        Ends(75, "orders-0"),
    ),
    (
        "it says why the last attempt failed",
        run(MAY_STOP, THREE, files={"/run/kafka/replicating": "no room\n"}, **SHRUNK),
        Ends(75, "first: no room", "start replicate"),
    ),
    ("it waits while they are copied", run(MAY_STOP, is_replicating=True), Ends(75, "being added")),
    ("not for those of other brokers", run(MAY_STOP, THREE, me=3, **SHRUNK), NOTHING),
    ("nor if clients can do without it", run(MAY_STOP, THREE, **SHRUNK, **LOW), NOTHING),
    ("nor in the growth of a single host", run(MAY_STOP, **GROWING), NOTHING),
    (
        "only the replicas that the stop needs are added",
        run("replicas replicate", THREE, topics={"orders": [TWO, [2, 3]]}),
        GROWN,
    ),
    (
        "that growth replicates all topics",
        run(PLACE, **GROWING),
        Ends(0, "", "throttle", "own-0 on [1, 2, 3]", f"all: {MINIMUM}=2"),
    ),
    ("a lowered minimum does not", run(PLACE, acls=mark("=3"), **GROWING), Ends(0, "", f"all: {MINIMUM}=2")),
    (
        "a lowered minimum of the cluster",
        run(DRIFT, configs={"": {MINIMUM: "1"}}),
        weak(f"{MINIMUM} of all brokers", "1", "2"),
    ),
    ("a deleted one", run(DRIFT, configs={"": {MINIMUM: "0"}}), weak(f"{MINIMUM} of all brokers", "1", "2")),
    ("of a broker", run(DRIFT, configs={"2": {MINIMUM: "1"}}), weak(f"{MINIMUM} of broker 2", "1", "2")),
    ("of a topic", run(DRIFT, **LOW), weak(f"{MINIMUM} of topic orders", "1", "2")),
    ("is reported once", run(DRIFT, {"config": {}}, **LOW), weak(f"{MINIMUM} of topic orders", "1", "2")),
    ("a deploy deletes it", run(PLACE, **LOW), Ends(0, "from 1 to 2", f"orders: {MINIMUM}=None")),
    (
        "and fails if it stays",
        run(PLACE, ignores_configs=True, **LOW),
        Ends(1, "is still 1", f"orders: {MINIMUM}=None"),
    ),
    (
        "it does not say that the topic keeps it",
        lambda: "keeps" in run(PLACE, configs={"": {MINIMUM: "1"}, "orders": {MINIMUM: "1"}})().output,
        False,
    ),
    ("the code may set it", run(DRIFT, {"config": {MINIMUM: "1"}}, **LOW), NOTHING),
    ("a topic without a spare replica keeps it", run(PLACE, **SHRUNK, **LOW), NOTHING),
    (
        "unless the code sets another",
        run(DRIFT, {"config": {MINIMUM: "2"}}, **SHRUNK, **LOW),
        weak(f"{MINIMUM} of topic orders", "1", "2"),
    ),
    ("a raised one stays", run(PLACE, configs={"orders": {MINIMUM: "3"}}), NOTHING),
    (
        "so do the configs of clients' topics",
        run(PLACE, topics={"own": [ALL]}, configs={"own": {UNCLEAN: "true"}}),
        NOTHING,
    ),
    (
        "unclean elections in Kafka's own topic",
        run(DRIFT, topics={"orders": [ALL], OFFSETS: [ALL]}, configs={OFFSETS: {UNCLEAN: "TRUE"}}),
        weak(f"{UNCLEAN} of topic {OFFSETS}", "TRUE", "false"),
    ),
    (
        "on a broker",
        run(DRIFT, configs={"2": {UNCLEAN: "true"}}),
        weak(f"{UNCLEAN} of broker 2", "true", "false"),
    ),
    ("on a controller", run(PLACE, configs={"12": {UNCLEAN: "true"}}), Ends(0, "", f"12: {UNCLEAN}=None")),
    (
        "a deleted flush interval",
        run(DRIFT, {"config": {FLUSH: "1"}}),
        weak(f"{FLUSH} of topic orders", str(2**63 - 1), "1"),
    ),
    (
        "one above the brokers' default",
        run(DRIFT, properties={"log.flush.interval.messages": "1"}, configs={"orders": {FLUSH: "9"}}),
        weak(f"{FLUSH} of topic orders", "9", "1"),
    ),
    (
        "a value that Kafka rejects is ordinary drift",
        run(DRIFT, {"config": {FLUSH: "x"}}),
        Outcome(0, f"topic orders has {FLUSH}=its default, but the code declares x\n", []),
    ),
    (
        "so is another config of a broker",
        run(DRIFT, properties={"max.connections": "1"}, configs={"1": {"max.connections": "9"}}),
        Outcome(0, "max.connections of broker 1 is 9, but the code declares 1\n", []),
    ),
]

"""Knows the declared members of the cluster, and asks them for its state."""

import contextlib
import json
import os
import time
from collections.abc import Callable, Iterable, Mapping
from pathlib import Path
from typing import NamedTuple, TypeVar

import kafka_room
from kafka_partitions import Partition
from kafka_protocol import Connection, Message, NoAnswer, Rejection, archive
from node_command import Answer, CommandError, assert_not_waiting, record_cause, until

SECRETS = Path("/etc/brokers/secrets")
PROPERTIES = Path("/etc/kafka/server.properties")
CLUSTER = Path("/etc/kafka/cluster.json")
# Holds the reason why the server does not run.
WAITING = Path("/run/kafka/waiting")
# Exists while a broker has too little room for producers.
FULL = WAITING.with_name("full")
# Holds the reason why the broker's process is paused.
PAUSED = WAITING.with_name("paused")
# Keeps the broker running until it reaches its cluster again. `recover` and a stop create it.
NO_PAUSE = WAITING.with_name("no-pause")
# Exists while this controller recovers the quorum.
RECOVERING = WAITING.with_name("recovering")
# Is locked while this broker's container adds missing replicas, and has the output of the last attempt.
REPLICATING = WAITING.with_name("replicating")
JAVA_TOOL = [
    *["java", "-Xmx128m", "-XX:TieredStopAtLevel=1", "-cp", "/opt/kafka/lib/*"],
    *["--enable-native-access=ALL-UNNAMED", "-Dsun.misc.unsafe.memory.access=allow"],
]
TOPIC, BROKER = 2, 4
# A voter that fetched everything this recently can take part in an election.
CAUGHT_UP_MILLISECONDS = 2000
LEADER_NOT_AVAILABLE, SASL_AUTHENTICATION_FAILED, LISTENER_NOT_FOUND = 5, 58, 72
UNKNOWN_TOPIC_OR_PARTITION, PREFERRED_LEADER_NOT_AVAILABLE, ELECTION_NOT_NEEDED = 3, 80, 84
BROKER_ID_NOT_REGISTERED = 102
# A request may write 10,000 records, and a partition takes one.
MOST_PARTITIONS = 2000
Item = TypeVar("Item")


class Member(NamedTuple):
    role: str
    id: int
    host: str
    address: str
    port: int

    def __str__(self) -> str:
        return f"{self.role} {self.id} on {self.host}"

    def connect(self) -> Connection:
        if self == myself():
            with contextlib.suppress(FileNotFoundError):
                raise NoAnswer(PAUSED.read_text(), "network")
        title = f"the {self.role}" if self == myself() else str(self)
        return Connection(title, self.address, self.port, DECLARED["innerUser"], inner_password())


class Quorum(NamedTuple):
    """The controllers as their leader sees them."""

    connection: Connection
    leader: int
    committed: int
    voters: list[Message]
    observers: list[Message]

    def caught_up(self) -> set[int]:
        """Lists the ids of the voters that have the whole log."""
        now = max(voter["LastCaughtUpTimestamp"] for voter in self.voters)
        since = now - CAUGHT_UP_MILLISECONDS
        return {voter["ReplicaId"] for voter in self.voters if voter["LastCaughtUpTimestamp"] > since}


def delivered() -> list[int]:
    """Returns when the folders of the files and scripts last changed. A deploy replaces each file."""
    return [each.parent.stat().st_ctime_ns for each in (CLUSTER, Path(__file__))]


DELIVERED = delivered()
DECLARED: Message = json.loads(CLUSTER.read_text())
CONTROLLERS = [Member("controller", **each) for each in DECLARED["controllers"]]
BROKERS = [Member("broker", **each) for each in DECLARED["brokers"]]


def is_outdated() -> bool:
    """Checks whether a deploy has changed the files of this program since it began."""
    return delivered() != DELIVERED


def tell_waiting(reason: str, cause: str = "starting") -> None:
    """Reports why the server is not running, to the log and readiness checks. The disk may be full."""
    print(reason, flush=True)
    record_cause(WAITING, cause)
    with contextlib.suppress(OSError):
        WAITING.write_text(reason)


def room() -> kafka_room.Room:
    return kafka_room.measure(DECLARED.get("diskFreeLimitMiB"))


def myself() -> Member:
    return next(each for each in CONTROLLERS + BROKERS if each.id == int(os.environ["NODE_ID"]))


def connect_to_own() -> Connection:
    """Connects to the server in this container, or raises the reason why it is not running."""
    assert_not_waiting(WAITING)
    return myself().connect()


def inner_password() -> str:
    return (SECRETS / "inner-password").read_text()


def release() -> str:
    """Returns the release in this image, e.g. 4.4.0."""
    lines = archive().read("kafka/kafka-version.properties").decode().split()
    return next(line.removeprefix("version=") for line in lines if line.startswith("version="))


def series_of(version: str) -> tuple[int, ...]:
    return tuple(map(int, version.split(".")[:2]))


def first_answer(members: Iterable[Member], ask: Callable[[Connection], Answer], problem: str) -> Answer:
    """Asks one member after the other, the one on this host first."""
    for member in sorted(members, key=lambda each: each.host != myself().host):
        try:
            return ask(member.connect())
        except NoAnswer:
            continue
        except Rejection as rejection:
            if rejection.code == SASL_AUTHENTICATION_FAILED:
                problem += f", and {member} has another innerPassword"
    raise NoAnswer(problem, "network")


def quorum() -> Quorum:
    def describe(connection: Connection) -> Quorum:
        log = {"TopicName": "__cluster_metadata", "Partitions": [{"PartitionIndex": 0}]}
        state = connection.ask("DescribeQuorum", Topics=[log])["Topics"][0]["Partitions"][0]
        members = state["CurrentVoters"], state["Observers"]
        return Quorum(connection, state["LeaderId"], state["HighWatermark"], *members)

    return first_answer(CONTROLLERS, describe, "no controller is active")


def cluster_id() -> str:
    return str(quorum().connection.ask("DescribeCluster", EndpointType=2)["ClusterId"])


def remove_old_voters() -> None:
    """Removes the voters that are no longer declared. Fails for a running one, which would rejoin."""
    state, declared = quorum(), {each.id for each in CONTROLLERS}
    for voter in state.voters:
        number = voter["ReplicaId"]
        if number in declared:
            continue
        if number in state.caught_up():
            raise CommandError(
                f"controller {number} is not declared, but still runs: stop it, and deploy again"
            )
        state.connection.ask("RemoveRaftVoter", VoterId=number, VoterDirectoryId=voter["ReplicaDirectoryId"])
        print(f"removed controller {number} from the quorum")


def partitions(broker: Connection) -> list[Partition]:
    topics = broker.ask("Metadata", (LEADER_NOT_AVAILABLE, LISTENER_NOT_FOUND))["Topics"]
    found = [
        Partition(
            topic["Name"],
            each["PartitionIndex"],
            each["LeaderId"],
            each["ReplicaNodes"],
            each["IsrNodes"],
            topic["IsInternal"],
        )
        for topic in topics
        for each in topic["Partitions"]
    ]
    return sorted(found)


def read_sizes(broker: Connection) -> dict[tuple[str, int], int]:
    """Returns the bytes of each replica on one broker."""
    topics = [each for folder in broker.ask("DescribeLogDirs")["Results"] for each in folder["Topics"]]
    return {
        (topic["Name"], each["PartitionIndex"]): each["PartitionSize"]
        for topic in topics
        for each in topic["Partitions"]
    }


def by_topic(items: Mapping[tuple[str, int], Item]) -> list[dict[str, list[Item]]]:
    """Splits per-partition items into requests, and groups each request by topic."""
    requests: list[dict[str, list[Item]]] = []
    for count, ((topic, _), item) in enumerate(items.items()):
        if count % MOST_PARTITIONS == 0:
            requests.append({})
        requests[-1].setdefault(topic, []).append(item)
    return requests


def elect(broker: Connection, chosen: Iterable[Partition], unclean: bool = False) -> None:
    """Elects the preferred leaders. An unclean election gives a leaderless partition any live replica."""
    passing = UNKNOWN_TOPIC_OR_PARTITION, PREFERRED_LEADER_NOT_AVAILABLE, ELECTION_NOT_NEEDED
    for topics in by_topic({each.key: each.number for each in chosen}):
        request = [{"Topic": name, "Partitions": numbers} for name, numbers in topics.items()]
        broker.ask("ElectLeaders", passing, ElectionType=unclean, TopicPartitions=request, TimeoutMs=60_000)


def reassign(broker: Connection, replicas: Mapping[tuple[str, int], list[int] | None]) -> None:
    """Names the new replicas of partitions, or cancels their moves with None. Does not wait."""
    for topics in by_topic(
        {key: {"PartitionIndex": key[1], "Replicas": ids} for key, ids in replicas.items()}
    ):
        request = [{"Name": name, "Partitions": each} for name, each in topics.items()]
        broker.ask(
            "AlterPartitionReassignments", (UNKNOWN_TOPIC_OR_PARTITION,), TimeoutMs=60_000, Topics=request
        )


def list_reassignments(broker: Connection) -> dict[tuple[str, int], list[int]]:
    """Returns the replicas that the moving partitions will have."""
    return {
        (topic["Name"], each["PartitionIndex"]): [
            n for n in each["Replicas"] if n not in each["RemovingReplicas"]
        ]
        for topic in broker.ask("ListPartitionReassignments", TimeoutMs=60_000)["Topics"]
        for each in topic["Partitions"]
    }


def registered(broker: Connection) -> dict[int, Message]:
    """Lists the brokers that the controllers know, by id, including the fenced ones."""
    brokers = broker.ask("DescribeCluster", EndpointType=1, IncludeFencedBrokers=True)["Brokers"]
    return {each["BrokerId"]: each for each in brokers}


def serving(broker: Connection) -> set[int]:
    return {number for number, state in registered(broker).items() if not state["IsFenced"]}


def configs(
    broker: Connection, kind: int, names: Iterable[str], keys: list[str] | None = None
) -> dict[str, list[Message]]:
    resources = [{"ResourceType": kind, "ResourceName": name, "ConfigurationKeys": keys} for name in names]
    results = broker.ask("DescribeConfigs", Resources=resources)["Results"]
    return {each["ResourceName"]: each["Configs"] for each in results}


def minimum_in_sync(broker: Connection, chosen: Iterable[Partition]) -> dict[str, int]:
    """Returns the minimum of replicas in sync for the topics of these partitions."""
    settings = configs(broker, TOPIC, {each.topic for each in chosen}, ["min.insync.replicas"])
    return {topic: int(values[0]["Value"]) for topic, values in settings.items()}


def config_change(kind: int, name: str, values: Mapping[str, str | None]) -> Message:
    """Describes a change for IncrementalAlterConfigs. None deletes a value."""
    changes = [
        {"Name": key, "Value": value, "ConfigOperation": int(value is None)} for key, value in values.items()
    ]
    return {"ResourceType": kind, "ResourceName": name, "Configs": changes}


def alter_configs(changes: list[Message]) -> None:
    """Asks a controller, which takes the configs of any broker."""
    gone = UNKNOWN_TOPIC_OR_PARTITION, BROKER_ID_NOT_REGISTERED
    until(60, lambda: quorum().connection.ask("IncrementalAlterConfigs", gone, Resources=changes))


def metadata_levels(server: Connection) -> tuple[int, int]:
    """Returns the metadata version that the cluster uses, and the newest that the server knows."""
    answer = server.ask("ApiVersions", ClientSoftwareName="kafka-node", ClientSoftwareVersion="1")
    used = {each["Name"]: each["MaxVersionLevel"] for each in answer.get("FinalizedFeatures", [])}
    known = {each["Name"]: each["MaxVersion"] for each in answer["SupportedFeatures"]}
    return used.get("metadata.version", 0), known["metadata.version"]


def await_admission() -> None:
    """Gives a load balancer time to admit newly started brokers before they lead partitions."""
    time.sleep(DECLARED.get("admissionSeconds", 0))

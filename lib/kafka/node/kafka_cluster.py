"""Knows the declared members of the cluster, and asks them for its state."""

import json
import os
import time
from collections.abc import Callable, Iterable, Mapping
from pathlib import Path
from typing import NamedTuple

from kafka_protocol import Connection, Message, NoAnswer, Refusal, archive
from node_command import Answer, Trouble

SECRETS = Path("/etc/brokers/secrets")
PROPERTIES = Path("/etc/kafka/server.properties")
# Holds the reason why a server with an empty disk has not started yet.
WAITING = Path("/run/kafka/waiting")
JAVA_TOOL = ["java", "-Xmx128m", "-XX:TieredStopAtLevel=1", "-cp", "/opt/kafka/lib/*"]
TOPIC, BROKER = 2, 4
# A voter that fetched everything this recently can take part in an election.
CAUGHT_UP_MILLISECONDS = 2000
LEADER_NOT_AVAILABLE, SASL_AUTHENTICATION_FAILED, LISTENER_NOT_FOUND = 5, 58, 72
PREFERRED_LEADER_NOT_AVAILABLE, ELECTION_NOT_NEEDED = 80, 84


class Member(NamedTuple):
    role: str
    id: int
    host: str
    address: str
    port: int

    def __str__(self) -> str:
        return f"{self.role} {self.id} on {self.host}"

    def connect(self) -> Connection:
        title = f"the {self.role}" if self == myself() else str(self)
        return Connection(title, self.address, self.port, DECLARED["innerUser"], inner_password())


class Partition(NamedTuple):
    topic: str
    number: int
    leader: int
    replicas: list[int]
    in_sync: list[int]
    internal: bool

    def __str__(self) -> str:
        return f"{self.topic}-{self.number}"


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


DECLARED: Message = json.loads(Path("/etc/kafka/cluster.json").read_text())
CONTROLLERS = [Member("controller", **each) for each in DECLARED["controllers"]]
BROKERS = [Member("broker", **each) for each in DECLARED["brokers"]]


def myself() -> Member:
    return next(each for each in CONTROLLERS + BROKERS if each.id == int(os.environ["NODE_ID"]))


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
        except Refusal as refusal:
            if refusal.code == SASL_AUTHENTICATION_FAILED:
                problem += f", and {member} has another innerPassword"
    raise NoAnswer(problem)


def quorum() -> Quorum:
    def describe(connection: Connection) -> Quorum:
        log = {"TopicName": "__cluster_metadata", "Partitions": [{"PartitionIndex": 0}]}
        state = connection.ask("DescribeQuorum", Topics=[log])["Topics"][0]["Partitions"][0]
        members = state["CurrentVoters"], state["Observers"]
        return Quorum(connection, state["LeaderId"], state["HighWatermark"], *members)

    return first_answer(CONTROLLERS, describe, "no controller is active")


def remove_former_voters() -> None:
    """Removes the voters that are no longer declared. Refuses a running one, which would join again."""
    state, declared = quorum(), {each.id for each in CONTROLLERS}
    for voter in state.voters:
        number = voter["ReplicaId"]
        if number in declared:
            continue
        if number in state.caught_up():
            raise Trouble(f"controller {number} is not declared, but still runs: stop it, and deploy again")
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


def elect(broker: Connection, only: list[Partition] | None = None) -> None:
    """Asks for the preferred leaders. A partition without one keeps its leader, or gets any that may lead."""
    chosen = [{"Topic": each.topic, "Partitions": [each.number]} for each in only or []]
    passing = PREFERRED_LEADER_NOT_AVAILABLE, ELECTION_NOT_NEEDED
    broker.ask("ElectLeaders", passing, TopicPartitions=chosen or None, TimeoutMs=60_000)


def registered(broker: Connection) -> dict[int, Message]:
    """Lists the brokers that the controllers know, by id. Those that do not serve are fenced."""
    brokers = broker.ask("DescribeCluster", EndpointType=1, IncludeFencedBrokers=True)["Brokers"]
    return {each["BrokerId"]: each for each in brokers}


def configs(
    broker: Connection, kind: int, names: Iterable[str], keys: list[str] | None = None
) -> dict[str, list[Message]]:
    resources = [{"ResourceType": kind, "ResourceName": name, "ConfigurationKeys": keys} for name in names]
    results = broker.ask("DescribeConfigs", Resources=resources)["Results"]
    return {each["ResourceName"]: each["Configs"] for each in results}


def config_change(kind: int, name: str, values: Mapping[str, str | None]) -> Message:
    """Describes a change for IncrementalAlterConfigs. None takes a value back."""
    changes = [
        {"Name": key, "Value": value, "ConfigOperation": int(value is None)} for key, value in values.items()
    ]
    return {"ResourceType": kind, "ResourceName": name, "Configs": changes}


def metadata_levels(server: Connection) -> tuple[int, int]:
    """Returns the metadata version that the cluster uses, and the newest that the server knows."""
    answer = server.ask("ApiVersions", ClientSoftwareName="kafka-node", ClientSoftwareVersion="1")
    used = {each["Name"]: each["MaxVersionLevel"] for each in answer.get("FinalizedFeatures", [])}
    known = {each["Name"]: each["MaxVersion"] for each in answer["SupportedFeatures"]}
    return used.get("metadata.version", 0), known["metadata.version"]


def await_admission() -> None:
    """Gives a load balancer time to admit the brokers that serve now, before they get partitions to lead."""
    time.sleep(DECLARED.get("admissionSeconds", 0))


def some(items: Iterable[object]) -> str:
    """Names the first few items."""
    names = [str(each) for each in items]
    return ", ".join(names[:3]) + (f" and {len(names) - 3} more" if names[3:] else "")

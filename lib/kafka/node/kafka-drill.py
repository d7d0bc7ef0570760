#!/usr/bin/env python3
# kafka-drill prepare | send | read | remove | tool CLASS ARGUMENT...
# Uses a topic with one partition. Each message is also sent in a transaction, and committed as the offset of
# a group of its own. `tool` runs a class below org.apache.kafka.tools, with all permissions.
import functools
import struct
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

import kafka_cluster as cluster
import kafka_protocol as protocol
from node_command import CommandError, main, until

# Also the transactional id, and the beginning of the groups' names.
TOPIC = "cdktf-brokers-drill"
TOPIC_ALREADY_EXISTS = 36
GROUP, TRANSACTION = 0, 1
TRANSACTIONAL_BATCH = 0x10
# Every Nth transaction is preceded by one that is aborted on purpose.
ABORT_EVERY = 4
CASTAGNOLI = 0x82F63B78
# By default, errors would go to standard output, among the records that a consumer prints.
TOOL_LOGGING = (
    "appender.errors.type=Console",
    "appender.errors.name=errors",
    "appender.errors.target=SYSTEM_ERR",
    "rootLogger.level=ERROR",
    "rootLogger.appenderRef.errors.ref=errors",
)

protocol.VERSIONS.update(AddPartitionsToTxn=3, EndTxn=3, InitProducerId=4, Produce=9)
protocol.VERSIONS.update(DeleteGroups=2, FindCoordinator=4, ListGroups=4, OffsetCommit=8, OffsetFetch=8)


class Producer(NamedTuple):
    id: int = -1
    epoch: int = -1
    sequence: int = -1


def client_properties() -> str:
    login = f'username="{cluster.DECLARED["innerUser"]}" password="{cluster.inner_password()}"'
    values = {
        "isolation.level": "read_committed",
        "security.protocol": "SASL_PLAINTEXT",
        "sasl.mechanism": "PLAIN",
        "sasl.jaas.config": f"org.apache.kafka.common.security.plain.PlainLoginModule required {login};",
    }
    if protocol.NODE_PAIR.exists():
        values["security.protocol"], values["ssl.endpoint.identification.algorithm"] = "SASL_SSL", ""
        for store, path in ("keystore", protocol.NODE_PAIR), ("truststore", protocol.NODE_AUTHORITY):
            values |= {f"ssl.{store}.type": "PEM", f"ssl.{store}.location": str(path)}
    return "".join(f"{name}={value}\n" for name, value in values.items())


def tool(name: str, *words: str) -> None:
    servers = ",".join(f"{each.address}:{each.port}" for each in cluster.BROKERS)
    with tempfile.TemporaryDirectory(dir="/run/kafka") as folder:
        client, logging = Path(folder, "client.properties"), Path(folder, "log4j2.properties")
        client.write_text(client_properties())
        logging.write_text("\n".join(TOOL_LOGGING))
        java = [*cluster.JAVA_TOOL, f"-Dlog4j2.configurationFile={logging}"]
        login = ["--bootstrap-server", servers, "--command-config", str(client)]
        code = subprocess.call([*java, f"org.apache.kafka.tools.{name}", *login, *words])
    sys.exit(code)


def leader() -> cluster.Member:
    request = {"Topics": [{"Name": TOPIC}]}
    (topic,) = cluster.myself().connect().ask("Metadata", (), **request)["Topics"]
    for each in cluster.BROKERS:
        if each.id == topic["Partitions"][0]["LeaderId"]:
            return each
    raise CommandError(f"no broker leads {TOPIC}")


def coordinator(key: str, kind: int) -> cluster.Member:
    answer = cluster.myself().connect().ask("FindCoordinator", KeyType=kind, CoordinatorKeys=[key])
    return next(each for each in cluster.BROKERS if each.id == answer["Coordinators"][0]["NodeId"])


def prepare() -> None:
    """Makes the transaction coordinator the topic's leader, so that killing one broker hits both."""
    # The first lookup makes Kafka create the internal topic for that kind of coordinator.
    until(60, lambda: coordinator(TOPIC, GROUP))
    first = until(60, lambda: coordinator(TOPIC, TRANSACTION))
    replicas = [first.id, *(each.id for each in cluster.BROKERS if each != first)][:3]
    placed = {"Assignments": [{"PartitionIndex": 0, "BrokerIds": replicas}], "Configs": []}
    topic = {"Name": TOPIC, "NumPartitions": -1, "ReplicationFactor": -1, **placed}
    cluster.myself().connect().ask("CreateTopics", (TOPIC_ALREADY_EXISTS,), Topics=[topic], timeoutMs=30_000)
    print(until(30, leader).host, "broker transactional committed-offset")


def checksum(data: bytes) -> int:
    value = 0xFFFFFFFF
    for byte in data:
        value ^= byte
        for _ in range(8):
            value = value >> 1 ^ CASTAGNOLI * (value & 1)
    return value ^ 0xFFFFFFFF


def batch_of(value: bytes, producer: Producer) -> bytes:
    """Writes one record without key; see "Record Batch" in Kafka's documentation."""
    record = b"\0\0\0\1" + protocol.varint(2 * len(value)) + value + b"\0"
    now = int(time.time() * 1000)
    attributes = 0 if producer.id < 0 else TRANSACTIONAL_BATCH
    head = struct.pack(">hiqqqhii", attributes, 0, now, now, *producer, 1)
    checked = head + protocol.varint(2 * len(record)) + record
    return struct.pack(">qiibI", 0, len(checked) + 9, -1, 2, checksum(checked)) + checked


class Session:
    """The sender's connections and producer. A new session aborts the previous one's open transaction."""

    def __init__(self) -> None:
        self.leader = leader().connect()
        self.coordinator = coordinator(TOPIC, TRANSACTION).connect()
        new = {"TransactionTimeoutMs": 60_000, "ProducerId": -1, "ProducerEpoch": -1}
        answer = self.coordinator.ask("InitProducerId", (), TransactionalId=TOPIC, **new)
        self.producer = Producer(answer["ProducerId"], answer["ProducerEpoch"], 0)

    def produce(self, text: str, producer: Producer) -> None:
        records = batch_of(text.encode(), producer)
        data = [{"Name": TOPIC, "PartitionData": [{"Index": 0, "Records": records}]}]
        name = None if producer.id < 0 else TOPIC
        self.leader.ask("Produce", TransactionalId=name, Acks=-1, TimeoutMs=3000, TopicData=data)

    def transact(self, text: str, commits: bool) -> None:
        who = {"TransactionalId": TOPIC, "ProducerId": self.producer.id, "ProducerEpoch": self.producer.epoch}
        added = who | {"Topics": [{"Name": TOPIC, "Partitions": [0]}]}

        def begin() -> None:
            request = {f"V3AndBelow{name}": value for name, value in added.items()}
            answer = self.coordinator.ask("AddPartitionsToTxn", (), **request)
            if code := answer["ResultsByTopicV3AndBelow"][0]["ResultsByPartition"][0]["PartitionErrorCode"]:
                raise CommandError(f"the coordinator cannot begin a transaction: error {code}")

        # The coordinator rejects the request until the previous transaction's markers are written.
        until(3, begin)
        self.produce(text, self.producer)
        self.producer = self.producer._replace(sequence=self.producer.sequence + 1)
        self.coordinator.ask("EndTxn", (), Committed=commits, **who)


Step = Callable[[Session], None]


def number_of(message: str) -> int:
    return int(message.rpartition("-")[2])


def commit_offset(message: str) -> None:
    group = f"{TOPIC}-{message}"
    offset = {"PartitionIndex": 0, "CommittedOffset": number_of(message), "CommittedLeaderEpoch": -1}
    request = {"GroupId": group, "MemberId": "", "Topics": [{"Name": TOPIC, "Partitions": [offset]}]}
    coordinator(group, GROUP).connect().ask("OffsetCommit", (), GenerationIdOrMemberEpoch=-1, **request)


def steps_of(message: str) -> list[Step]:
    steps: list[Step] = [
        lambda session: session.transact(f"{message}:aborted", commits=False),
        lambda session: session.produce(message, Producer()),
        lambda session: session.transact(f"{message}:transactional", commits=True),
        lambda _: commit_offset(message),
    ]
    return steps[1:] if number_of(message) % ABORT_EVERY else steps


def send() -> None:
    # The codec on a host of release 0.7 or earlier knows records only as bytes.
    topics = next(each for each in protocol.schema("ProduceRequest")["fields"] if each["name"] == "TopicData")
    topics["fields"][-1]["fields"][-1]["type"] = "bytes"
    session = None
    steps: list[Step] = []
    for line in sys.stdin:
        # A retried message continues with the step that failed.
        steps = steps or steps_of(line.strip())
        try:
            session = session or Session()
            while steps:
                steps[0](session)
                del steps[0]
        except CommandError:
            session = None
        print("no" if steps else "ok", flush=True)


def groups_of(broker: protocol.Connection) -> list[str]:
    groups = broker.ask("ListGroups", StatesFilter=[])["Groups"]
    return [each["GroupId"] for each in groups if each["GroupId"].startswith(f"{TOPIC}-")]


def kept_offsets() -> set[str]:
    """Lists the groups that still have their offset. Asks twice, since a group may move meanwhile."""
    kept = set()
    for broker in (each.connect() for each in cluster.BROKERS * 2):
        asked = [{"GroupId": name} for name in groups_of(broker)]
        for group in broker.ask("OffsetFetch", Groups=asked)["Groups"] if asked else []:
            offsets = [each["CommittedOffset"] for topic in group["Topics"] for each in topic["Partitions"]]
            if offsets == [number_of(group["GroupId"])]:
                kept.add(group["GroupId"])
    return kept


def read() -> None:
    for group in until(60, kept_offsets):
        print(f"{group}:committed-offset", flush=True)
    # An open transaction would hide all later messages.
    until(60, Session)
    place = ["--topic", TOPIC, "--partition", "0", "--offset", "earliest"]
    tool("consumer.ConsoleConsumer", *place, "--timeout-ms", "10000")


def remove_groups(member: cluster.Member) -> None:
    broker = member.connect()
    if groups := groups_of(broker):
        broker.ask("DeleteGroups", GroupsNames=groups)


def remove() -> None:
    try:
        for member in cluster.BROKERS:
            until(10, functools.partial(remove_groups, member))
    finally:
        cluster.myself().connect().ask("DeleteTopics", TopicNames=[TOPIC], TimeoutMs=30_000)


main({"prepare": prepare, "send": send, "read": read, "remove": remove, "tool": tool})

#!/usr/bin/env python3
# kafka-drill prepare | send | read | remove | tool CLASS WORD...
# Uses a topic with one partition. `tool` runs a class below org.apache.kafka.tools, with all rights.
import struct
import subprocess
import sys
import tempfile
import time

import kafka_cluster as cluster
import kafka_protocol as protocol
from node_command import Trouble, main, until

TOPIC = "cdktf-brokers-drill"
TOPIC_ALREADY_EXISTS = 36
CASTAGNOLI = 0x82F63B78


def client_properties() -> str:
    login = f'username="{cluster.DECLARED["innerUser"]}" password="{cluster.inner_password()}"'
    values = {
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
    with tempfile.NamedTemporaryFile("w", dir="/run/kafka") as properties:
        properties.write(client_properties())
        properties.flush()
        login = ["--bootstrap-server", servers, "--command-config", properties.name]
        code = subprocess.call([*cluster.JAVA_TOOL, f"org.apache.kafka.tools.{name}", *login, *words])
    sys.exit(code)


def leader() -> cluster.Member:
    request = {"Topics": [{"Name": TOPIC}]}
    (topic,) = cluster.myself().connect().ask("Metadata", (), **request)["Topics"]
    for each in cluster.BROKERS:
        if each.id == topic["Partitions"][0]["LeaderId"]:
            return each
    raise Trouble(f"no broker leads {TOPIC}")


def prepare() -> None:
    copies = min(3, len(cluster.BROKERS))
    topic = {"Name": TOPIC, "NumPartitions": 1, "ReplicationFactor": copies, "Assignments": [], "Configs": []}
    cluster.myself().connect().ask("CreateTopics", (TOPIC_ALREADY_EXISTS,), Topics=[topic], timeoutMs=30_000)
    print(until(30, leader).host, "broker")


def checksum(data: bytes) -> int:
    value = 0xFFFFFFFF
    for byte in data:
        value ^= byte
        for _ in range(8):
            value = value >> 1 ^ CASTAGNOLI * (value & 1)
    return value ^ 0xFFFFFFFF


def batch_of(value: bytes) -> bytes:
    """Writes one record without key or producer; see "Record Batch" in Kafka's documentation."""
    record = b"\0\0\0\1" + protocol.varint(2 * len(value)) + value + b"\0"
    now = int(time.time() * 1000)
    head = struct.pack(">hiqqqhii", 0, 0, now, now, -1, -1, -1, 1)
    checked = head + protocol.varint(2 * len(record)) + record
    return struct.pack(">qiibI", 0, len(checked) + 9, -1, 2, checksum(checked)) + checked


def send() -> None:
    protocol.VERSIONS["Produce"] = 9
    # Records travel as bytes.
    topics = next(each for each in protocol.schema("ProduceRequest")["fields"] if each["name"] == "TopicData")
    topics["fields"][-1]["fields"][-1]["type"] = "bytes"
    connection = None
    for line in sys.stdin:
        data = [{"Name": TOPIC, "PartitionData": [{"Index": 0, "Records": batch_of(line.strip().encode())}]}]
        try:
            connection = connection or leader().connect()
            connection.ask("Produce", Acks=-1, TimeoutMs=3000, TopicData=data)
        except Trouble:
            connection = None
        print("ok" if connection else "no", flush=True)


def read() -> None:
    place = ["--topic", TOPIC, "--partition", "0", "--offset", "earliest"]
    tool("consumer.ConsoleConsumer", *place, "--timeout-ms", "10000")


def remove() -> None:
    cluster.myself().connect().ask("DeleteTopics", TopicNames=[TOPIC], TimeoutMs=30_000)


main({"prepare": prepare, "send": send, "read": read, "remove": remove, "tool": tool})

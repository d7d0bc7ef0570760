"""Speaks Kafka's wire protocol. Reads the layout of each message from the image's own client archive.

A Java tool takes seconds for each request, and a roll-out sends hundreds. No Python client implements the
requests that remove a voter or unregister a broker.
"""

import functools
import glob
import io
import json
import re
import socket
import ssl
import struct
import zipfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from node_command import NO_ANSWER, CommandError

Message = dict[str, Any]

# Versions that every supported series speaks, so that old and new servers answer during an upgrade.
VERSIONS = {
    "AlterClientQuotas": 1,
    "AlterPartitionReassignments": 0,
    "AlterUserScramCredentials": 0,
    "ApiVersions": 4,
    "CreateAcls": 3,
    "CreatePartitions": 3,
    "CreateTopics": 7,
    "DeleteAcls": 3,
    "DeleteTopics": 5,
    "DescribeAcls": 3,
    "DescribeClientQuotas": 1,
    "DescribeCluster": 2,
    "DescribeConfigs": 4,
    "DescribeLogDirs": 4,
    "DescribeQuorum": 2,
    "DescribeUserScramCredentials": 0,
    "ElectLeaders": 2,
    "IncrementalAlterConfigs": 1,
    "ListPartitionReassignments": 0,
    "Metadata": 12,
    "RemoveRaftVoter": 0,
    "SaslAuthenticate": 2,
    "SaslHandshake": 1,
    "UnregisterBroker": 0,
}
NUMBERS = {
    "bool": ">?",
    "int8": ">b",
    "int16": ">h",
    "uint16": ">H",
    "int32": ">i",
    "int64": ">q",
    "float64": ">d",
    "uuid": ">16s",
}
SIZED = "string", "bytes", "records"
# Exists where the server of this container speaks TLS to the others.
NODE_PAIR = Path("/run/kafka/node.pem")
NODE_AUTHORITY = "/etc/ssl/brokers/node-authority.pem"
CONNECT_SECONDS = 2
ANSWER_SECONDS = 10


class NoAnswer(CommandError):
    """A server that cannot be reached, or cannot answer yet."""

    def __init__(self, sentence: str, cause: str = "") -> None:
        super().__init__(sentence, NO_ANSWER, cause)


def explain_silence(sentence: str, error: OSError) -> NoAnswer:
    causes = {TimeoutError: "unresponsive", ConnectionRefusedError: "starting"}
    return NoAnswer(f"{sentence} ({error.strerror or error})", causes.get(type(error), ""))


class Rejection(CommandError):
    """An error code in an answer."""

    def __init__(self, text: str, code: int) -> None:
        super().__init__(text)
        self.code = code


@functools.cache
def archive() -> zipfile.ZipFile:
    return zipfile.ZipFile(glob.glob("/opt/kafka/lib/kafka-clients-*.jar")[0])


@functools.cache
def schema(name: str) -> Message:
    text = archive().read(f"common/message/{name}.json").decode()
    parsed: Message = json.loads(re.sub(r"(?m)^\s*//.*$", "", text))
    return parsed


def within(versions: str, version: int) -> bool:
    """Checks whether a range such as 3+, 1-4 or none has the version."""
    if versions == "none":
        return False
    first, _, last = versions.replace("+", "-32767").partition("-")
    return int(first) <= version <= int(last or first)


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def read_varint(data: io.BytesIO) -> int:
    byte = data.read(1)[0]
    return byte if byte < 128 else byte & 127 | read_varint(data) << 7


class Codec:
    """Writes and reads one version of one message."""

    def __init__(self, name: str, version: int) -> None:
        self.schema, self.version = schema(name), version
        self.flexible = within(self.schema["flexibleVersions"], version)

    def members(self, field: Message) -> list[Message]:
        common = {each["name"]: each for each in self.schema.get("commonStructs", [])}
        fields = field.get("fields") or common[field["type"].removeprefix("[]")]["fields"]
        return [each for each in fields if within(each["versions"], self.version)]

    def write(self, field: Message, kind: str, value: Any) -> bytes:
        """Writes a missing number as zero, and any other missing value as null."""
        if kind in NUMBERS:
            return struct.pack(NUMBERS[kind], value or (b"" if kind == "uuid" else 0))
        if kind in SIZED or kind.startswith("[]"):
            value = value.encode() if isinstance(value, str) else value
            count = -1 if value is None else len(value)
            head = varint(count + 1) if self.flexible else struct.pack(self.count_form(kind), count)
            if kind.startswith("[]"):
                return head + b"".join(self.write(field, kind[2:], each) for each in value or [])
            return head + bytes(value or b"")
        plain = [each for each in self.members(field) if "tag" not in each]
        parts = [self.write(each, each["type"], value.get(each["name"])) for each in plain]
        return b"".join(parts) + b"\0" * self.flexible

    def read(self, field: Message, kind: str, data: io.BytesIO) -> Any:
        if kind in NUMBERS:
            return self.number(NUMBERS[kind], data)
        if kind in SIZED or kind.startswith("[]"):
            count = read_varint(data) - 1 if self.flexible else self.number(self.count_form(kind), data)
            if count < 0:
                return None
            if kind.startswith("[]"):
                return [self.read(field, kind[2:], data) for _ in range(count)]
            return data.read(count).decode() if kind == "string" else data.read(count)
        members = self.members(field)
        value = {each["name"]: self.read(each, each["type"], data) for each in members if "tag" not in each}
        for _ in range(read_varint(data) if self.flexible else 0):
            tag, part = read_varint(data), io.BytesIO(data.read(read_varint(data)))
            for each in members:
                if int(each.get("tag", -1)) == tag:
                    value[each["name"]] = self.read(each, each["type"], part)
        return value

    @staticmethod
    def count_form(kind: str) -> str:
        return ">h" if kind == "string" else ">i"

    @staticmethod
    def number(form: str, data: io.BytesIO) -> Any:
        return struct.unpack(form, data.read(struct.calcsize(form)))[0]


def failures(value: Any) -> Iterator[Message]:
    """Finds the parts of an answer that have an error code."""
    if isinstance(value, dict) and value.get("ErrorCode"):
        yield value
    for part in value.values() if isinstance(value, dict) else value if isinstance(value, list) else []:
        if isinstance(part, dict | list):
            yield from failures(part)


def secured(connection: socket.socket) -> socket.socket:
    """Trusts whatever the CA of the hosts has signed, as the servers do."""
    context = ssl.create_default_context(cafile=NODE_AUTHORITY)
    context.check_hostname, context.verify_flags = False, ssl.VERIFY_X509_PARTIAL_CHAIN
    context.load_cert_chain(NODE_PAIR)
    connection.settimeout(ANSWER_SECONDS)
    return context.wrap_socket(connection)


class Connection:
    """A connection to one server, logged in with SASL/PLAIN."""

    def __init__(self, title: str, address: str, port: int, user: str, password: str) -> None:
        self.title = title
        try:
            self.socket = socket.create_connection((address, port), CONNECT_SECONDS)
            if NODE_PAIR.exists():
                self.socket = secured(self.socket)
        except OSError as error:
            raise explain_silence(f"{title} does not accept connections", error) from None
        self.stream = self.socket.makefile("rb")
        self.ask("SaslHandshake", Mechanism="PLAIN")
        self.ask("SaslAuthenticate", AuthBytes=f"\0{user}\0{password}")

    def ask(self, api: str, ignoring: tuple[int, ...] = (), **request: Any) -> Message:
        """Sends a request and returns its answer. Raises Rejection for an error code that is not ignored."""
        version = VERSIONS[api]
        asking, answering = Codec(api + "Request", version), Codec(api + "Response", version)
        header = struct.pack(">hhih10s", asking.schema["apiKey"], version, 0, 10, b"kafka-node")
        body = header + b"\0" * asking.flexible + asking.write(asking.schema, api, request)
        try:
            self.socket.settimeout(ANSWER_SECONDS + request.get("TimeoutMs", 0) / 1000)
            self.socket.sendall(struct.pack(">i", len(body)) + body)
            data = io.BytesIO(self.receive(struct.unpack(">i", self.receive(4))[0]))
        except OSError as error:
            raise explain_silence(f"{self.title} does not answer", error) from None
        # The header of ApiVersions has no tags, so that any client can read it.
        data.seek(4 + (answering.flexible and api != "ApiVersions"))
        answer: Message = answering.read(answering.schema, api, data)
        for failure in failures(answer):
            code = failure["ErrorCode"]
            if code not in ignoring:
                name = failure.get("Name") or failure.get("ResourceName") or failure.get("User")
                text = " ".join((failure.get("ErrorMessage") or f"error {code}").split())
                raise Rejection(f"{self.title} rejects {api}{f' for {name}' if name else ''}: {text}", code)
        return answer

    def receive(self, count: int) -> bytes:
        data = self.stream.read(count)
        if len(data) < count:
            raise OSError("it closed the connection")
        return data

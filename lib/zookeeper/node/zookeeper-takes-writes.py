#!/usr/bin/env python3
# zookeeper-takes-writes USER
# Exits 0 if this member commits a write. Otherwise prints the cause, and says why not.
# Opens and closes a session. A majority must log both as transactions, and no znode changes.
# ZooKeeper's shell would take seconds to start, so this speaks the protocol itself.
import hashlib
import re
import secrets
import socket
import struct
import sys
from pathlib import Path

import zookeeper_ensemble as ensemble
import zookeeper_start_rules as rules

SASL, CLOSE_SESSION = 102, -11
ANSWER_SECONDS = 8
REALM, URI = "zk-sasl-md5", "zookeeper/zk-sasl-md5"


def prefix_length(data: bytes) -> bytes:
    return struct.pack(">i", len(data)) + data


def exchange(connection: socket.socket, packet: bytes) -> bytes:
    connection.sendall(prefix_length(packet))
    stream = connection.makefile("rb")
    if not (answer := stream.read(int.from_bytes(stream.read(4), "big"))):
        raise OSError("it closes the connection")
    return answer


def request(connection: socket.socket, operation: int, body: bytes = b"") -> bytes:
    answer = exchange(connection, struct.pack(">ii", 1, operation) + body)
    if error := struct.unpack_from(">iqi", answer)[2]:
        raise OSError(f"error {error}")
    return answer[16:]


def answer_challenge(challenge: bytes, user: str) -> bytes:
    """Computes the response of DIGEST-MD5; see RFC 2831."""
    password = Path("/etc/brokers/secrets/inner-password").read_text()
    nonce, own = re.findall(rb'nonce="([^"]+)"', challenge)[0].decode(), secrets.token_hex(16)
    login = hashlib.md5(f"{user}:{REALM}:{password}".encode()).digest()
    first = hashlib.md5(login + f":{nonce}:{own}".encode()).hexdigest()
    second = hashlib.md5(f"AUTHENTICATE:{URI}".encode()).hexdigest()
    response = hashlib.md5(f"{first}:{nonce}:00000001:{own}:auth:{second}".encode()).hexdigest()
    return (
        f'charset=utf-8,username="{user}",realm="{REALM}",nonce="{nonce}",nc=00000001,cnonce="{own}",'
        f'digest-uri="{URI}",response={response},qop=auth'
    ).encode()


def open_and_close_session(user: str) -> None:
    with socket.create_connection(("127.0.0.1", ensemble.local_port()), ANSWER_SECONDS) as connection:
        exchange(connection, struct.pack(">iqiq", 0, 0, 10_000, 0) + prefix_length(bytes(16)) + b"\0")
        challenge = request(connection, SASL, prefix_length(b""))
        request(connection, SASL, prefix_length(answer_challenge(challenge, user)))
        request(connection, CLOSE_SESSION)


if not rules.value_in(ensemble.ask_myself("srvr"), "Mode"):
    sys.exit("cause: not-serving\nthe ensemble has no leader")
try:
    open_and_close_session(sys.argv[1])
except OSError as failure:
    sys.exit(f"cause: writes-rejected\nno member commits a write ({failure})")

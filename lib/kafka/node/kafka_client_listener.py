"""Connects to a broker's client listener, which needs no inter-node certificate and checks passwords."""

import base64
import hashlib
import hmac
import secrets
import socket
import ssl

import kafka_cluster as cluster
import kafka_protocol as protocol
from kafka_protocol import Connection, Message

PORT = 9092


class ClientConnection(Connection):
    """A connection that has not logged in. It verifies no certificate, so log in only on this host."""

    def __init__(self, broker: cluster.Member) -> None:
        self.title = str(broker)
        try:
            self.socket = socket.create_connection((broker.address, PORT), protocol.CONNECT_SECONDS)
            if "tls" in cluster.DECLARED:
                context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
                context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
                self.socket.settimeout(protocol.ANSWER_SECONDS)
                self.socket = context.wrap_socket(self.socket)
        except OSError as error:
            raise protocol.explain_silence(f"{broker} does not accept clients", error) from None
        self.stream = self.socket.makefile("rb")
        self.ask("SaslHandshake", Mechanism="SCRAM-SHA-512")


def log_in(user: Message) -> Connection:
    """Logs in to this container's broker as a declared user, with SCRAM (RFC 5802)."""
    broker, password = ClientConnection(cluster.myself()), (cluster.SECRETS / user["secret"]).read_bytes()
    first = f"n={user['name']},r={secrets.token_hex(16)}"
    challenge = broker.ask("SaslAuthenticate", AuthBytes=f"n,,{first}")["AuthBytes"].decode()
    fields = dict(each.split("=", 1) for each in challenge.split(","))
    salted = hashlib.pbkdf2_hmac("sha512", password, base64.b64decode(fields["s"]), int(fields["i"]))
    key, final = hmac.digest(salted, b"Client Key", "sha512"), f"c=biws,r={fields['r']}"
    signature = hmac.digest(hashlib.sha512(key).digest(), f"{first},{challenge},{final}".encode(), "sha512")
    proof = base64.b64encode(bytes(one ^ other for one, other in zip(key, signature, strict=True)))
    broker.ask("SaslAuthenticate", AuthBytes=f"{final},p={proof.decode()}")
    return broker

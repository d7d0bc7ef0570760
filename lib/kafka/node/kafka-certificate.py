#!/usr/bin/env python3
# kafka-certificate ACTION
# Gives the broker in this container its certificate.
#   check FOLDER   exits 0 when the pair among the files in FOLDER may be served
#   start          installs the pair before the broker starts
#   reload         installs the pair, and waits until the broker shows it
import contextlib
import ipaddress
import json
import os
import shutil
import socket
import ssl
from pathlib import Path

import kafka_cluster as cluster
from kafka_protocol import Message, NoAnswer
from key_pair import Pair, openssl, read_pair
from node_command import Trouble, main, until

GIVEN = "/etc/kafka/tls.pem"
SERVED = Path("/run/kafka/tls.pem")
# The certificate in service. It outlives the container, and may expire without keeping the broker down.
ACCEPTED = Path("/var/lib/kafka/tls.crt")


def settings_in(folder: str) -> Message:
    settings: Message = json.loads(Path(f"{folder}/etc/kafka/cluster.json").read_text())["tls"]
    return settings


def checked_pair(folder: str = "") -> Pair:
    pair = read_pair(Path(folder + GIVEN), ACCEPTED, "Kafka")
    for name in settings_in(folder)["names"]:
        assert_names(pair.chain[0], name)
    return pair


def assert_names(certificate: str, name: str) -> None:
    try:
        ipaddress.ip_address(name)
        option = "-checkip"
    except ValueError:
        option = "-checkhost"
    problem = f"tls.certificate must name {name}, where clients connect: give one that does"
    # OpenSSL before 3.2 exits 0 in either case.
    if "does match" not in openssl(problem, certificate, "x509", "-noout", option, name):
        raise Trouble(problem)


def install() -> str:
    pair = checked_pair()
    draft = SERVED.with_suffix(".new")
    with open(os.open(draft, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "w") as file:
        file.write(pair.text())
    shutil.chown(draft, "kafka", "kafka")
    draft.replace(SERVED)
    # A broker must also start on a full disk.
    with contextlib.suppress(OSError):
        ACCEPTED.write_text(pair.chain[0])
    return pair.chain[0]


def reload() -> None:
    wanted, me, settings = ssl.PEM_cert_to_DER_cert(install()), cluster.myself(), settings_in("")
    # Kafka reads a key store again whenever its location is set, even to the same path.
    values = {f"listener.name.{name}.ssl.keystore.location": str(SERVED) for name in settings["listeners"]}
    change = cluster.config_change(cluster.BROKER, str(me.id), values)
    until(60, lambda: me.connect().ask("IncrementalAlterConfigs", Resources=[change]))
    until(60, lambda: assert_shows(me.address, settings["port"], wanted))


def assert_shows(address: str, port: int, wanted: bytes) -> None:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    try:
        with context.wrap_socket(socket.create_connection((address, port), 10)) as connection:
            shown = connection.getpeercert(True)
    except OSError as error:
        raise NoAnswer(f"port {port} shows no certificate ({error})") from None
    if shown != wanted:
        raise Trouble(f"port {port} still shows the former certificate")


main({"check": checked_pair, "start": install, "reload": reload})

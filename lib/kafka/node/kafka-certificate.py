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
import re
import shutil
import socket
import ssl
import subprocess
import time
from pathlib import Path

import kafka_cluster as cluster
from kafka_protocol import Message, NoAnswer, Trouble

GIVEN = "/etc/kafka/tls.pem"
SERVED = Path("/run/kafka/tls.pem")
# The certificate in service. It outlives the container, and may expire without keeping the broker down.
ACCEPTED = Path("/var/lib/kafka/tls.crt")


def openssl(problem: str, text: str, *words: str) -> str:
    done = subprocess.run(["openssl", *words], input=text, capture_output=True, text=True, check=False)
    if done.returncode:
        raise Trouble(problem)
    return done.stdout


def settings_in(folder: str) -> Message:
    settings: Message = json.loads(Path(f"{folder}/etc/kafka/cluster.json").read_text())["tls"]
    return settings


def checked_pair(folder: str = "") -> tuple[str, list[str]]:
    """Returns the key in the only form that Kafka reads, and the certificates."""
    given = Path(folder + GIVEN).read_text(errors="replace")
    chain = re.findall(r"(?s)-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----", given) or [""]
    unreadable = "tls.certificate cannot be read: give certificates as PEM"
    told, *_ = [openssl(unreadable, each, "x509", "-noout", "-dates", "-pubkey") for each in chain]
    unreadable = "tls.key cannot be read: give a private key as PEM, without a passphrase"
    key = openssl(unreadable, given, "pkey", "-passin", "pass:")
    if openssl(unreadable, key, "pkey", "-pubout") not in told:
        raise Trouble("tls.key does not fit tls.certificate: give the key of the first certificate")
    for name in settings_in(folder)["names"]:
        assert_names(chain[0], name)
    if not ACCEPTED.exists() or ACCEPTED.read_text() != chain[0]:
        begin, end = re.findall(r"not\w+=(.*)", told)[:2]
        if not ssl.cert_time_to_seconds(begin) <= time.time() <= ssl.cert_time_to_seconds(end):
            raise Trouble(f"tls.certificate is valid from {begin} to {end}: give one that is valid now")
    return key, chain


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
    key, chain = checked_pair()
    draft = SERVED.with_suffix(".new")
    with open(os.open(draft, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "w") as file:
        file.write("\n".join([key, *chain, ""]))
    shutil.chown(draft, "kafka", "kafka")
    draft.replace(SERVED)
    # A broker must also start on a full disk.
    with contextlib.suppress(OSError):
        ACCEPTED.write_text(chain[0])
    return chain[0]


def check(folder: str) -> None:
    checked_pair(folder)


def start() -> None:
    install()


def reload() -> None:
    wanted, me, settings = ssl.PEM_cert_to_DER_cert(install()), cluster.myself(), settings_in("")
    # Kafka reads a key store again whenever its location is set, even to the same path.
    values = {f"listener.name.{name}.ssl.keystore.location": str(SERVED) for name in settings["listeners"]}
    change = cluster.config_change(cluster.BROKER, str(me.id), values)
    cluster.until(60, lambda: me.connect().ask("IncrementalAlterConfigs", Resources=[change]))
    cluster.until(60, lambda: assert_shows(me.address, settings["port"], wanted))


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


cluster.main({"check": check, "start": start, "reload": reload})

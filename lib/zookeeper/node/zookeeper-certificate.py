#!/usr/bin/env python3
# zookeeper-certificate ACTION
# Gives the member in this container its certificate.
#   check FOLDER   exits 0 when the pair among the files in FOLDER may be served
#   install        puts the pair where the server reads it for each new connection
import re
import ssl
import subprocess
import time
from pathlib import Path

import zookeeper_ensemble as ensemble
from zookeeper_ensemble import Trouble

GIVEN = "/etc/zookeeper/tls.pem"
SERVED = Path("/run/zookeeper/tls.pem")
# The certificate in service. It outlives the container, and may expire without keeping the member down.
ACCEPTED = ensemble.HOME / "tls.crt"


def openssl(problem: str, text: str, *words: str) -> str:
    done = subprocess.run(["openssl", *words], input=text, capture_output=True, text=True, check=False)
    if done.returncode:
        raise Trouble(problem)
    return done.stdout


def is_accepted(certificate: str) -> bool:
    return ACCEPTED.exists() and ACCEPTED.read_text() == certificate


def checked_pair(folder: str = "") -> tuple[str, list[str]]:
    """Returns the key in the only form that ZooKeeper reads, and the certificates."""
    given = Path(folder + GIVEN).read_text(errors="replace")
    chain = re.findall(r"(?s)-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----", given) or [""]
    unreadable = "tls.certificate cannot be read: give certificates as PEM"
    chain = [openssl(unreadable, each, "x509") for each in chain]
    told = openssl(unreadable, chain[0], "x509", "-noout", "-dates", "-pubkey", "-text")
    unreadable = "tls.key cannot be read: give a private key as PEM, without a passphrase"
    key = openssl(unreadable, given, "pkey", "-passin", "pass:")
    if openssl(unreadable, key, "pkey", "-pubout") not in told:
        raise Trouble("tls.key does not fit tls.certificate: give the key of the first certificate")
    if not re.search(r"Public Key Algorithm: (?:rsaEncryption|id-ecPublicKey)", told):
        raise Trouble("tls.key is of a kind that ZooKeeper cannot read: give an RSA or EC key")
    begin, end = re.findall(r"(?m)^not\w+=(.*)", told)[:2]
    valid = ssl.cert_time_to_seconds(begin) <= time.time() <= ssl.cert_time_to_seconds(end)
    if not valid and not is_accepted(chain[0]):
        raise Trouble(f"tls.certificate is valid from {begin} to {end}: give one that is valid now")
    return key, chain


def install() -> None:
    key, chain = checked_pair()
    ensemble.replace(SERVED, "".join([key, *chain]), 0o600)
    if not is_accepted(chain[0]):
        ensemble.replace(ACCEPTED, chain[0])


ensemble.main({"check": checked_pair, "install": install})

"""Checks a key and its certificates before a Java server gets them."""

import re
import ssl
import subprocess
import time
from pathlib import Path
from typing import NamedTuple

from node_command import Trouble


class Pair(NamedTuple):
    """Holds the key as PKCS #8, the only form that the servers read."""

    key: str
    chain: list[str]

    def text(self) -> str:
        return "".join([self.key, *self.chain])

    def is_in(self, record: Path) -> bool:
        return record.exists() and record.read_text() == self.chain[0]


def openssl(problem: str, text: str, *words: str) -> str:
    done = subprocess.run(["openssl", *words], input=text, capture_output=True, text=True, check=False)
    if done.returncode:
        raise Trouble(problem)
    return done.stdout


def read_pair(file: Path, accepted: Path, server: str) -> Pair:
    """Refuses a pair that cannot be served. The certificate in `accepted` is in service and may expire."""
    given = file.read_text(errors="replace")
    chain = re.findall(r"(?s)-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----", given) or [""]
    unreadable = "tls.certificate cannot be read: give certificates as PEM"
    chain = [openssl(unreadable, each, "x509") for each in chain]
    told = openssl(unreadable, chain[0], "x509", "-noout", "-dates", "-pubkey", "-text")
    unreadable = "tls.key cannot be read: give a private key as PEM, without a passphrase"
    pair = Pair(openssl(unreadable, given, "pkey", "-passin", "pass:"), chain)
    if openssl(unreadable, pair.key, "pkey", "-pubout") not in told:
        raise Trouble("tls.key does not fit tls.certificate: give the key of the first certificate")
    if not re.search(r"Public Key Algorithm: (?:rsaEncryption|id-ecPublicKey)", told):
        raise Trouble(f"tls.key is of a kind that {server} cannot read: give an RSA or EC key")
    begin, end = re.findall(r"(?m)^not\w+=(.*)", told)[:2]
    valid = ssl.cert_time_to_seconds(begin) <= time.time() <= ssl.cert_time_to_seconds(end)
    if not valid and not pair.is_in(accepted):
        raise Trouble(f"tls.certificate is valid from {begin} to {end}: give one that is valid now")
    return pair

"""Tells a user that was changed in the code from one that was changed by hand.

A deploy stores a fingerprint of each user in the cluster. While the code has the same fingerprint, nothing
gives that user more access than it has; see `locked` in `GroupSpec.driftCommand`. A product deletes the old
fingerprint before it applies a user, and stores the new one afterwards, so that an interrupted deploy is
not mistaken for a manual change.
"""

import hashlib
import json
from typing import NamedTuple

# Whoever may list ACLs can read a fingerprint. A guess costs as much as one against Kafka's SCRAM hash.
ITERATIONS = 4096
DIGITS = 16


class Fingerprint(NamedTuple):
    """Two digests, which consist of hexadecimal digits."""

    password: str
    declaration: str


def take_fingerprint(user: str, password: bytes, declaration: object) -> Fingerprint:
    """`declaration` is JSON data. Sort its lists, or a new order in the code counts as a change."""
    stretched = hashlib.pbkdf2_hmac("sha512", password, f"cdktf-brokers/{user}".encode(), ITERATIONS)
    declared = hashlib.sha256(json.dumps(declaration, sort_keys=True).encode())
    return Fingerprint(stretched.hex()[:DIGITS], declared.hexdigest()[:DIGITS])

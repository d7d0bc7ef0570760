"""Stores the fingerprints of the deployed users in ACLs, which all brokers have and no backup has."""

from collections.abc import Iterable, Mapping

import kafka_acls
from deployed_users import Fingerprint
from kafka_acls import MARK_PREFIX, Acl
from kafka_protocol import Connection

PRINCIPAL = "Users:cdktf-brokers"
# Is missing in a cluster that only an earlier release has deployed.
STARTED = kafka_acls.mark(PRINCIPAL, "started")


def format_mark(name: str, fingerprint: Fingerprint) -> Acl:
    return kafka_acls.mark(PRINCIPAL, "/".join([name, *fingerprint]))


def list_marks(acls: Iterable[Acl]) -> list[tuple[str, Fingerprint]]:
    texts = [acl.ResourceName.removeprefix(MARK_PREFIX) for acl in acls if acl.Principal == PRINCIPAL]
    fields = [text.rsplit("/", 2) for text in texts]
    return [(name, Fingerprint(*digests)) for name, *digests in fields if len(digests) == 2]


def read(acls: Iterable[Acl]) -> dict[str, Fingerprint]:
    return dict(list_marks(acls))


def add(broker: Connection, fingerprints: Mapping[str, Fingerprint]) -> None:
    kafka_acls.create(broker, [format_mark(*each) for each in fingerprints.items()])


def keep_only(broker: Connection, acls: set[Acl], names: set[str]) -> None:
    """Deletes the fingerprints of all other users. Starts the record, which `kafka-migrate` then keeps."""
    kafka_acls.create(broker, {STARTED} - acls)
    kafka_acls.delete(broker, [format_mark(*each) for each in list_marks(acls) if each[0] not in names])

"""Records on each broker how a deploy has left its users, as entries of the record of managed objects."""

from collections.abc import Iterable
from typing import NamedTuple

import rocketmq_ledger
import rocketmq_users
from deployed_users import Fingerprint, take_fingerprint
from ledger import RETAIN, Entry
from rocketmq_access import Access
from rocketmq_ledger import FINGERPRINT, OWNER


class Deployed(NamedTuple):
    user: str
    fingerprint: Fingerprint

    @staticmethod
    def of(user: str, access: Access) -> "Deployed":
        return Deployed(user, take_fingerprint(user, access.password.encode(), access[1:]))

    def has_password(self, password: str) -> bool:
        return take_fingerprint(self.user, password.encode(), None).password == self.fingerprint.password

    def to_entry(self) -> Entry:
        return Entry(RETAIN, FINGERPRINT, "/".join((self.user, *self.fingerprint)))


class BrokerUsers(NamedTuple):
    address: str
    users: dict[str, Access]
    deployed: set[Deployed]


def read(address: str) -> BrokerUsers:
    users = rocketmq_users.read_all(address)
    entries = rocketmq_ledger.parse(users[OWNER].rules if OWNER in users else {})
    fields = [entry.name.split("/") for entry in entries if entry.kind == FINGERPRINT]
    return BrokerUsers(address, users, {Deployed(user, Fingerprint(*digests)) for user, *digests in fields})


def store(address: str, deployed: Iterable[Deployed]) -> None:
    rocketmq_ledger.enter(address, {each.to_entry() for each in deployed})


def delete(address: str, deployed: Iterable[Deployed]) -> None:
    rocketmq_ledger.strike(address, {each.to_entry() for each in deployed})

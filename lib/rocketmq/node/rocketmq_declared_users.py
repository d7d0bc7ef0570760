"""Compares the declared users with those of the brokers, and applies them unless they are locked out.

Each broker has its own users, and a proxy may ask any of them. So a user that is locked out on one broker
counts as locked out, and the others are made to follow.
"""

from collections.abc import Collection, Iterator
from concurrent.futures import ThreadPoolExecutor

import rocketmq_fingerprints as fingerprints
import rocketmq_remoting as remoting
import rocketmq_users
from drift_lines import format_locked, read_only_users
from rocketmq_access import Access, Rules, describe_differences, describe_lockout, intersect
from rocketmq_fingerprints import BrokerUsers, Deployed
from rocketmq_remoting import Told


def read_declared(user: Told) -> Access:
    rules: Rules = {rule["resource"]: (sorted(rule["actions"]), "Allow", []) for rule in user["rules"]}
    password = remoting.secret(user["secret"])
    return Access(password, user["kind"], "enable", {} if user["kind"] == "Super" else rules)


def find_left(deployed: Deployed, declared: Access, brokers: Collection[BrokerUsers]) -> Access | None:
    """Returns what the brokers that got this very declaration still allow of it."""
    left: Access | None = declared
    for broker in brokers:
        if deployed in broker.deployed:
            left = intersect(left, broker.users.get(deployed.user), declared.password.__eq__)
    return left


def compare(addresses: Collection[str], users: list[Told]) -> tuple[list[str], list[str]]:
    """Returns the `locked` lines, and the differences that a deploy reverts."""
    brokers = [fingerprints.read(address) for address in addresses]
    locked: list[str] = []
    differences: list[str] = []
    for user in users:
        name, declared = user["name"], read_declared(user)
        left = find_left(Deployed.of(name, declared), declared, brokers)
        if change := describe_lockout(declared, left):
            locked.append(format_locked(name, change))
        for broker in brokers:
            held = broker.users.get(name)
            if change and intersect(declared, held, declared.password.__eq__) != left:
                place = remoting.name_broker(broker.address)
                differences.append(f"user {name} {change} by hand, but not yet on {place}")
            elif left is not None:
                differences += describe_differences(name, held, left, declared.rules)
    return locked, differences


def choose_access(users: list[Told], brokers: list[BrokerUsers]) -> Iterator[tuple[Deployed, Access | None]]:
    only = read_only_users()
    for user in users:
        name, declared = user["name"], read_declared(user)
        deployed = Deployed.of(name, declared)
        if only is None:
            yield deployed, find_left(deployed, declared, brokers)
        # A user that has changed in the code is no drift.
        elif name in only or not any(deployed in broker.deployed for broker in brokers):
            yield deployed, declared


def provide_on(broker: BrokerUsers, wanted: dict[Deployed, Access | None], names: Collection[str]) -> bool:
    applied = {each.user for each in wanted}
    outdated = [each for each in broker.deployed - wanted.keys() if each.user in applied]
    removed = [each for each in broker.deployed if each.user not in names]
    fingerprints.delete(broker.address, outdated + removed)
    changed = {each.user: access for each, access in wanted.items() if broker.users.get(each.user) != access}
    for name, access in changed.items():
        rocketmq_users.provide(broker.address, name, access)
    fingerprints.store(broker.address, wanted)
    return not changed.keys().isdisjoint([*broker.users, *(each.user for each in broker.deployed)])


def provide(addresses: Collection[str], users: list[Told], names: Collection[str]) -> bool:
    """Applies `users`, and forgets those that are not among `names`.

    Returns whether a user has changed that the proxies may have in their caches.
    """
    with ThreadPoolExecutor(len(addresses)) as pool:
        brokers = list(pool.map(fingerprints.read, addresses))
        wanted = dict(choose_access(users, brokers))
        return True in list(pool.map(lambda broker: provide_on(broker, wanted, names), brokers))

#!/usr/bin/env python3
# kafka-settings ACTION
# Applies changed properties to the broker in this container without a restart, as dynamic configs.
#   remember        records the properties that the broker has started with, unless its start has done so
#   restart-cause   prints the changed properties that the broker reads only at startup
#   apply [SECONDS] makes the broker follow its file, once it answers within this time
#   renew           makes the broker read its certificate again
import contextlib
import fcntl
import re
import shutil
from collections.abc import Mapping

import kafka_acls as acls
import kafka_cluster as cluster
import kafka_overrides
from kafka_cluster import BROKER, PROPERTIES
from kafka_last_start import STARTED, assert_nothing_dropped, properties_in
from kafka_overrides import OF_BROKER, OF_FILE
from kafka_partitions import some
from kafka_protocol import Connection, Message
from node_command import CommandError, main, until

# Kafka applies these at run time only in part, or only with secrets that it would have to store.
OF_LISTENERS = re.compile(r"listener|ssl\.|sasl\.|principal\.|metric\.reporters")
KEY_STORE = "/run/kafka/tls.pem"
OF_DEFAULT = 5


def remember() -> None:
    if not STARTED.exists():
        STARTED.touch(0o600)
        shutil.copyfile(PROPERTIES, STARTED)


def changed() -> dict[str, str | None]:
    """Lists the properties that have changed since startup. None stands for one that was removed."""
    before, now = properties_in(STARTED), properties_in(PROPERTIES)
    return {name: now.get(name) for name in sorted(before | now) if before.get(name) != now.get(name)}


def configs(broker: Connection) -> dict[str, Message]:
    resource = {"ResourceType": BROKER, "ResourceName": str(cluster.myself().id)}
    answer = broker.ask("DescribeConfigs", Resources=[resource], IncludeSynonyms=True)
    return {each["Name"]: each for each in answer["Results"][0]["Configs"]}


def run_time_value(config: Message | None, value: str | None) -> str | None:
    """Returns the config that has the effect of `value` in the file, if there is one."""
    if config is None or config["ReadOnly"] or config["IsSensitive"] or OF_LISTENERS.search(config["Name"]):
        return None
    if value is not None:
        # Java reads escapes in a file, and not in a config.
        return None if "\\" in value else value
    weaker = [each for each in config["Synonyms"] if each["Name"] != config["Name"]]
    if any(each["Source"] == OF_FILE for each in weaker):
        return None
    own = [each for each in config["Synonyms"] if each not in weaker and each["Source"] == OF_DEFAULT]
    return str(own[0]["Value"]) if own else None


def wanted(known: dict[str, Message]) -> dict[str, str | None]:
    return {name: run_time_value(known.get(name), value) for name, value in changed().items()}


def alter(broker: Connection, values: Mapping[str, str | None], dry_run: bool = False) -> None:
    if values:
        change = cluster.config_change(BROKER, str(cluster.myself().id), values)
        broker.ask("IncrementalAlterConfigs", Resources=[change], ValidateOnly=dry_run)


def own_value(config: Message | None) -> str | None:
    """Returns the dynamic value that overrides the file on this broker."""
    synonyms = [each for each in config["Synonyms"] if each["Name"] == config["Name"]] if config else []
    return next((str(each["Value"]) for each in synonyms if each["Source"] == OF_BROKER), None)


def outdated(broker: Connection, known: dict[str, Message]) -> dict[str, str | None]:
    """Reverts the configs of earlier deploys. They survive a restart, and would override the file."""
    deployed = acls.run_time_configs(broker, cluster.myself().id)
    return {name: None for name, value in deployed if own_value(known.get(name)) == value}


def restart_cause() -> None:
    if not STARTED.exists() or not changed():
        return
    names = list(changed())
    # All changes need a restart if the broker does not respond, or rejects a value at run time.
    with contextlib.suppress(CommandError):
        broker = cluster.connect_to_own()
        values = wanted(known := configs(broker))
        if stubborn := [name for name, value in values.items() if value is None]:
            names = stubborn
        else:
            alter(broker, outdated(broker, known) | values, dry_run=True)
            return
    print(some(names))


def assert_served(values: dict[str, str | None]) -> None:
    known = configs(cluster.connect_to_own())
    if missing := [name for name, value in values.items() if own_value(known.get(name)) != value]:
        raise CommandError(f"the broker has not applied {some(missing)}: see its log")


def follow_file() -> None:
    """Records a config before it is set, and removes the record after the config is deleted."""
    broker, me = cluster.connect_to_own(), cluster.myself().id
    known, before = configs(broker), acls.run_time_configs(broker, me)
    values = wanted(known)
    # The roll-out restarts the broker for a file that it cannot follow.
    if None in values.values() or not (values or before):
        return
    assert_nothing_dropped()
    after = {(name, value) for name, value in values.items() if value is not None}
    kept = {each.name for each in kafka_overrides.read(broker, me, properties_in(PROPERTIES)).kept}
    acls.create(broker, acls.run_time_marks(me, after - before))
    changes = outdated(broker, known) | values
    for name in kept & values.keys():
        # A value that a deploy has set is still replaced, although it hides a kept one of all brokers.
        if (name, own_value(known.get(name))) not in before:
            del changes[name]
    alter(broker, changes)
    until(30, lambda: assert_served(changes))
    acls.delete(broker, acls.run_time_marks(me, before - after))


def apply(seconds: str = "90") -> None:
    def attempt() -> None:
        with STARTED.open() as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            follow_file()

    until(int(seconds), attempt)


def renew() -> None:
    """Kafka reads a key store again whenever its location is set, even to the same path."""
    names = [f"listener.name.{name}.ssl.keystore.location" for name in cluster.DECLARED["tls"]["listeners"]]
    change = cluster.config_change(BROKER, str(cluster.myself().id), dict.fromkeys(names, KEY_STORE))
    broker = until(60, cluster.connect_to_own)
    broker.ask("IncrementalAlterConfigs", Resources=[change], ValidateOnly=True)
    until(60, lambda: cluster.connect_to_own().ask("IncrementalAlterConfigs", Resources=[change]))


main({"remember": remember, "restart-cause": restart_cause, "apply": apply, "renew": renew})

"""Finds the broker configs that were set by hand and override the properties in the code."""

from collections.abc import Mapping
from typing import NamedTuple

import kafka_cluster as cluster
from kafka_acls import create, run_time_configs, run_time_marks
from kafka_cluster import BROKER
from kafka_protocol import Connection
from kafka_retention import Defaults

OF_BROKER, OF_CLUSTER, OF_FILE = 2, 3, 4


class Override(NamedTuple):
    # Is a broker's id, or empty for all brokers.
    broker: str
    name: str
    # Is the declared value, where a running broker has started with another.
    value: str = ""

    def __str__(self) -> str:
        return f"{self.name} of {f'broker {self.broker}' if self.broker else 'all brokers'}"

    def revert(self, connection: Connection) -> None:
        if self.value:
            create(connection, run_time_marks(int(self.broker), [(self.name, self.value)]))
        change = cluster.config_change(BROKER, self.broker, {self.name: self.value or None})
        connection.ask("IncrementalAlterConfigs", Resources=[change])
        print(f"reverted {self}, which was set by hand and overrode settings")


class BrokerConfigs(NamedTuple):
    defaults: Defaults
    overrides: set[Override]
    # Holds the properties that the broker has started with, or that a deploy has given it since.
    written: Mapping[str, str]


def is_operation(name: str) -> bool:
    """Checks whether a config belongs to a reassignment, which an operator may be running."""
    return ".throttled." in name or name == "cordoned.log.dirs"


def read(connection: Connection, broker: int, given: Mapping[str, str]) -> BrokerConfigs:
    """Asks one broker, since each broker reports only its own configs."""
    resource = {"ResourceType": BROKER, "ResourceName": str(broker)}
    entries = connection.ask("DescribeConfigs", Resources=[resource], IncludeSynonyms=True)
    layers: dict[int, dict[str, str]] = {OF_FILE: {}, OF_CLUSTER: {}, OF_BROKER: {}}
    beating = set()
    deployed = run_time_configs(connection, broker)
    for entry in entries["Results"][0]["Configs"]:
        # Kafka lists the weaker names of a value under a stronger one, such as hours under milliseconds.
        # A listener's own property overrides the general one, wherever that is set.
        is_general = not entry["Name"].startswith("listener.name.")
        synonyms = [each for each in entry["Synonyms"] if is_general or each["Name"] == entry["Name"]]
        is_given = any(each["Name"] in given for each in synonyms)
        for each in synonyms:
            name, value, source = each["Name"], each["Value"], each["Source"]
            if source not in layers or value is None:
                continue
            layers[source][name] = value
            if source == OF_BROKER and (name, value) in deployed:
                continue
            if is_given and source != OF_FILE and value != given.get(name) and not is_operation(name):
                beating.add((source, name))
    is_stale = {name for name, value in given.items() if layers[OF_FILE].get(name) != value}
    overrides = {
        Override(str(broker), name, given[name] if name in is_stale else "")
        if source == OF_BROKER
        else Override("", name)
        for source, name in beating
    }
    by_hand = layers[OF_CLUSTER] | layers[OF_BROKER]
    staying = {
        name: value
        for source in (OF_CLUSTER, OF_BROKER)
        for name, value in layers[source].items()
        if (source, name) not in beating and (source != OF_BROKER or (name, value) not in deployed)
    }
    defaults = Defaults(layers[OF_FILE] | by_hand, {**given, **staying}, given)
    written = layers[OF_FILE] | dict(layers[OF_BROKER].items() & deployed)
    return BrokerConfigs(defaults, overrides, written)

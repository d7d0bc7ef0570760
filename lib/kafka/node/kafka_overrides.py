"""Finds the broker configs that were set by hand and override the properties in the code."""

from collections.abc import Mapping
from typing import NamedTuple

import kafka_cluster as cluster
from kafka_acls import create, run_time_configs, run_time_marks
from kafka_cluster import BROKER
from kafka_deployed import BROKERS, Deployed
from kafka_protocol import Connection
from kafka_retention import SETTINGS, Defaults, broker_losses

OF_BROKER, OF_CLUSTER, OF_FILE = 2, 3, 4
Layers = dict[int, dict[str, str]]
# Only the strongest name of a setting can be a dynamic config.
RETENTION = {next(iter(each.properties)): each for each in SETTINGS if each.config}
# Has the name of the brokers' default for each config of a topic.
FLUSH = {"flush.messages": "log.flush.interval.messages", "flush.ms": "log.flush.interval.ms"}
NEVER = str(2**63 - 1)


class Override(NamedTuple):
    # Is a broker's id, or empty for all brokers.
    broker: str
    name: str
    running: str
    declared: str
    # Is the declared value, where a running broker has started with another.
    value: str = ""
    survives_restart: bool = True

    def __str__(self) -> str:
        return f"{self.name} of {f'broker {self.broker}' if self.broker else 'all brokers'}"

    def revert(self, connection: Connection) -> None:
        if self.value:
            create(connection, run_time_marks(int(self.broker), [(self.name, self.value)]))
        change = cluster.config_change(BROKER, self.broker, {self.name: self.value or None})
        connection.ask("IncrementalAlterConfigs", Resources=[change])
        print(f"reverted {self} from {self.running} to {self.declared}")


class BrokerConfigs(NamedTuple):
    defaults: Defaults
    overrides: set[Override]
    # Are not reverted, because that could delete data.
    kept: set[Override]
    # Holds the properties that the broker has started with, or that a deploy has given it since.
    written: Mapping[str, str]

    def awaits_retention(self) -> bool:
        """Whether the broker has yet to get a default retention of the code, by a reload or a restart."""
        given = self.defaults.given
        return any(each.value_in(self.written) != each.value_in(given) for each in RETENTION.values())


def is_operation(name: str) -> bool:
    """Checks whether a config belongs to a reassignment, which an operator may be running."""
    return ".throttled." in name or name == "cordoned.log.dirs"


def is_kept(override: Override, given: Mapping[str, str], deployed: Deployed) -> bool:
    defaults = Defaults({override.name: override.running}, given, given)
    if not any(broker_losses(defaults, RETENTION.keys() & {override.name})):
        return False
    setting = RETENTION[override.name]
    return not (setting.name_in(given) and deployed.has_changed(BROKERS, setting.config, override.declared))


def read_layers(
    connection: Connection, broker: int, given: Mapping[str, str]
) -> tuple[Layers, dict[str, str]]:
    """Returns the values by source, and what the code declares for each name. Kafka hides secret values."""
    resource = {"ResourceType": BROKER, "ResourceName": str(broker)}
    entries = connection.ask("DescribeConfigs", Resources=[resource], IncludeSynonyms=True)
    layers: Layers = {OF_FILE: {}, OF_CLUSTER: {}, OF_BROKER: {}}
    declared = {}
    for entry in entries["Results"][0]["Configs"]:
        # Kafka lists the weaker names of a value under a stronger one, such as hours under milliseconds.
        # A listener's own property overrides the general one, wherever that is set.
        is_general = not entry["Name"].startswith("listener.name.")
        synonyms = [each for each in entry["Synonyms"] if is_general or each["Name"] == entry["Name"]]
        lines = [f"{each['Name']}={given[each['Name']]}" for each in synonyms if each["Name"] in given]
        for each in synonyms:
            if each["Source"] in layers and each["Value"] is not None:
                layers[each["Source"]][each["Name"]] = each["Value"]
            if lines:
                declared[each["Name"]] = given.get(each["Name"], lines[0])
    return layers, declared | {
        name: each.value_in(given) for name, each in RETENTION.items() if each.name_in(given)
    }


def read(connection: Connection, broker: int, given: Mapping[str, str]) -> BrokerConfigs:
    """Asks one broker, since each broker reports only its own configs."""
    layers, declared = read_layers(connection, broker, given)
    marked, deployed, own = run_time_configs(connection, broker), Deployed(connection), str(broker)
    running = layers[OF_FILE] | layers[OF_CLUSTER] | layers[OF_BROKER]
    by_hand = {"": layers[OF_CLUSTER], own: dict(layers[OF_BROKER].items() - marked)}
    stale = {(own, name): value for name, value in given.items() - layers[OF_FILE].items()}
    shown = {name: f"no value (the default is {each.default})" for name, each in RETENTION.items()} | declared
    found = {
        Override(owner, name, value, shown[name], stale.get((owner, name), ""))
        for owner, values in by_hand.items()
        for name, value in values.items()
        if shown.get(name, value) != value and not is_operation(name)
    }
    # A deploy has set these on the running broker, and they were deleted by hand.
    deleted = dict(given.items() & marked).keys() - layers[OF_BROKER].keys()
    for name in deleted & RETENTION.keys():
        if (value := RETENTION[name].value_in(running)) != declared[name]:
            found.add(Override(own, name, value, declared[name], given[name], name in layers[OF_CLUSTER]))
    for name in deleted.intersection(FLUSH.values()):
        if (value := running.get(name, NEVER)) != given[name]:
            found.add(Override(own, name, value, given[name], given[name]))
    kept = {each for each in found if is_kept(each, given, deployed)}
    overrides = {each for each in found - kept if each.name in declared or each.value}
    reverted = {(each.broker, each.name) for each in overrides}
    staying = {
        name: value
        for owner, values in by_hand.items()
        for name, value in values.items()
        if (owner, name) not in reverted
    }
    written = layers[OF_FILE] | dict(layers[OF_BROKER].items() & marked)
    return BrokerConfigs(Defaults(running, {**given, **staying}, given), overrides, kept, written)

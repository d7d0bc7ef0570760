"""Finds and reverts the dynamic configs under which Kafka confirms writes that the next fault can lose."""

import contextlib
from collections.abc import Iterator, Mapping
from typing import NamedTuple

import kafka_cluster as cluster
from drift_lines import format_durability
from kafka_cluster import BROKER, BROKERS, CONTROLLERS, TOPIC
from kafka_overrides import FLUSH, NEVER
from kafka_protocol import Connection, Message, NoAnswer, Rejection
from kafka_replication import MINIMUM, count_replicas, read_default_minimum
from kafka_retention import is_number
from node_command import CommandError, until

UNCLEAN = "unclean.leader.election.enable"
SET_ON_TOPIC, SET_ON_SERVER = 1, 2


class Weakness(NamedTuple):
    """A config that protects confirmed writes less than the declared one."""

    kind: int
    # Is a topic, a server's id, or empty for all brokers.
    owner: str
    title: str
    name: str
    running: str
    declared: str
    # Reverts it. None deletes the config.
    value: str | None = None

    def __str__(self) -> str:
        return f"{self.name} of {self.title}"

    def format(self) -> str:
        sentence = f"{self} is {self.running}, but the code declares {self.declared}"
        return format_durability(str(self), sentence)


def is_weaker(name: str, running: str, declared: str) -> bool:
    running, declared = running.strip().lower(), declared.strip().lower()
    if name == UNCLEAN:
        return (running, declared) == ("true", "false")
    if not (is_number(running) and is_number(declared)):
        return False
    if name == MINIMUM:
        return int(running) < int(declared)
    return name in (*FLUSH, *FLUSH.values()) and int(running) > int(declared)


def list_defaults(declared: Message) -> dict[str, str]:
    """Lists the values that the code gives a topic without a config of its own."""
    flush = {key: declared["properties"].get(name, NEVER) for key, name in FLUSH.items()}
    return {MINIMUM: str(declared["minInSyncReplicas"]), UNCLEAN: "false", **flush}


def read_own(configs: list[Message], source: int) -> dict[str, str]:
    return {each["Name"]: each["Value"] for each in configs if each["ConfigSource"] == source}


def find_in_topics(broker: Connection, declared: Message) -> Iterator[Weakness]:
    """Looks at the declared topics and Kafka's own. Other topics belong to the clients."""
    partitions, defaults = cluster.partitions(broker), list_defaults(declared)
    counts = count_replicas(partitions)
    given: dict[str, Mapping[str, str]] = {each.topic: {} for each in partitions if each.internal}
    given |= {each["name"]: each.get("config", {}) for each in declared["topics"] if each["name"] in counts}
    for topic, configs in cluster.configs(broker, TOPIC, given, [*defaults]).items():
        running, config = defaults | read_own(configs, SET_ON_TOPIC), given[topic]
        for name, wanted in (defaults | {key: config[key] for key in defaults if key in config}).items():
            # With the default minimum, a topic without a spare replica would take no writes in a restart.
            if name == MINIMUM and name not in config and counts[topic] <= int(wanted):
                continue
            if is_weaker(name, running[name], wanted):
                yield Weakness(TOPIC, topic, f"topic {topic}", name, running[name], wanted, config.get(name))


def find_in_servers(broker: Connection, declared: Message) -> Iterator[Weakness]:
    """Finds what `kafka_overrides` does not: the minimum of in-sync replicas, and configs of controllers."""
    defaults = list_defaults(declared)
    # Without a default of the cluster, brokers use Kafka's.
    running, wanted = str(read_default_minimum(broker) or 1), defaults[MINIMUM]
    if is_weaker(MINIMUM, running, wanted):
        yield Weakness(BROKER, "", "all brokers", MINIMUM, running, wanted, wanted)
    # The status of its host reports a server that is down. Asking one that hangs would take long.
    running_ids = cluster.serving(broker)
    with contextlib.suppress(NoAnswer):
        running_ids |= cluster.quorum().caught_up()
    for member in [each for each in BROKERS + CONTROLLERS if each.id in running_ids]:
        owner, names = str(member.id), [MINIMUM, UNCLEAN] if member in CONTROLLERS else [MINIMUM]
        with contextlib.suppress(NoAnswer, Rejection):
            own = read_own(cluster.configs(member.connect(), BROKER, [owner], names)[owner], SET_ON_SERVER)
            for name, value in own.items():
                if is_weaker(name, value, defaults[name]):
                    yield Weakness(BROKER, owner, f"{member.role} {owner}", name, value, defaults[name])


def find(broker: Connection, declared: Message) -> list[Weakness]:
    return [*find_in_servers(broker, declared), *find_in_topics(broker, declared)]


def revert(declared: Message) -> None:
    """Also waits until the servers report the result, which `repair` compares at once."""

    def read() -> list[Weakness]:
        return find(cluster.myself().connect(), declared)

    def assert_reverted() -> None:
        if left := read():
            raise CommandError(f"{left[0]} is still {left[0].running}: deploy again")

    if not (found := until(60, read)):
        return
    for each in found:
        change = cluster.config_change(each.kind, each.owner, {each.name: each.value})
        cluster.alter_configs([change])
        print(f"reverted {each} from {each.running} to {each.declared}")
    until(60, assert_reverted)

"""Compares the declared topics with those of the cluster, and creates or changes them."""

import math
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import NamedTuple

import kafka_cluster as cluster
from kafka_cluster import TOPIC, UNKNOWN_TOPIC_OR_PARTITION
from kafka_deployed import Deployed
from kafka_durability import list_defaults
from kafka_overrides import is_operation
from kafka_partitions import some
from kafka_protocol import Connection, Message, Rejection
from kafka_retention import Defaults, Loss, reverted, topic_losses, topic_problems
from ledger import DELETE, Entry
from node_command import CommandError

SET_ON_TOPIC = 1
# INVALID_TOPIC_EXCEPTION, INVALID_CONFIG, INVALID_REQUEST and POLICY_VIOLATION are permanent errors.
LASTING = 17, 40, 42, 44
TOPIC_DELETION_DISABLED = 73
TIMEOUT_MILLISECONDS = 60_000


class Topic(NamedTuple):
    """A declared topic, and what the cluster has of it."""

    declared: Message
    # 0 for a topic that does not exist.
    partitions: int
    own: dict[str, str]
    # The replica counts that occur among its partitions.
    copies: set[int]
    # The configs that were changed by hand, and are not reverted because that could delete messages.
    kept: Mapping[str, Loss] = {}

    @property
    def name(self) -> str:
        return str(self.declared["name"])

    @property
    def config(self) -> dict[str, str]:
        """Adds `flush.messages` if the brokers rely on other zones, in which this topic has no replica."""
        implied = {"flush.messages": "1"} if self.declared.get("flushes") else {}
        return implied | dict(self.declared.get("config", {}))

    def with_kept(self, brokers: list[Defaults], deployed: Deployed) -> "Topic":
        """Also compares with the code's defaults, which a broker that is down or new may have."""
        views = [view for each in brokers for view in (each, each._replace(after=each.given))]
        kept = {
            loss.name: loss
            for defaults in views
            for loss in topic_losses(self.name, self.own, self.config, defaults)
            if self.partitions and not deployed.has_changed(self.name, loss.name, self.config.get(loss.name))
        }
        return self._replace(kept=kept)

    def changes(self) -> dict[str, str | None]:
        """Lists the configs that differ. None deletes one."""
        gone: dict[str, str | None] = dict.fromkeys(sorted(reverted(self.own, self.declared.get("config"))))
        wanted = gone | self.config
        return {
            key: value for key, value in wanted.items() if value != self.own.get(key) and key not in self.kept
        }

    def exposes_defaults(self) -> bool:
        """Whether its changes may put a default of the brokers into effect."""
        changes = self.changes()
        return None in changes.values() or "cleanup.policy" in changes

    def differences(self, reported: Collection[str]) -> Iterator[str]:
        """Leaves out missing replicas, and the configs in `reported`. Both have lines of their own."""
        if self.partitions == 0:
            yield f"topic {self.name} is missing"
            return
        if (count := self.declared.get("partitions", self.partitions)) != self.partitions:
            yield f"topic {self.name} has {self.partitions} partitions, but the code declares {count}"
        if (copies := self.declared.get("replicationFactor")) and max(self.copies) > copies:
            counts = " or ".join(map(str, sorted(self.copies)))
            yield f"topic {self.name} has {counts} replicas, but the code declares {copies}"
        for key, value in self.changes().items():
            if key in reported:
                continue
            wanted = "does not set it" if value is None else f"declares {value}"
            yield f"topic {self.name} has {key}={self.own.get(key, 'its default')}, but the code {wanted}"

    def problems(self, defaults: Defaults) -> Iterator[str]:
        if self.partitions == 0:
            return
        if (count := self.declared.get("partitions", self.partitions)) < self.partitions:
            yield (
                f"topic {self.name} has {self.partitions} partitions, which cannot be reduced, got {count}: "
                f"declare partitions: {self.partitions}"
            )
        kept = {key: loss.before for key, loss in self.kept.items()}
        yield from topic_problems(
            self.name, self.own, self.config | kept or self.declared.get("config"), defaults
        )

    def request_config(self, broker: Connection, declared: Message, dry_run: bool) -> None:
        """Creates the topic, or changes its configs. A dry run only validates the request."""
        if self.partitions == 0:
            creation = {
                "Name": self.name,
                "NumPartitions": self.declared.get("partitions", declared["partitions"]),
                "ReplicationFactor": self.declared.get("replicationFactor", declared["replicationFactor"]),
                "Assignments": [],
                "Configs": [{"Name": key, "Value": value} for key, value in self.config.items()],
            }
            broker.ask(
                "CreateTopics", Topics=[creation], timeoutMs=TIMEOUT_MILLISECONDS, validateOnly=dry_run
            )
        elif changes := self.changes():
            change = cluster.config_change(TOPIC, self.name, changes)
            broker.ask("IncrementalAlterConfigs", Resources=[change], ValidateOnly=dry_run)

    def rejections(self, broker: Connection, declared: Message) -> Iterator[str]:
        """Asks Kafka whether it accepts the topic. Ignores errors about brokers that are yet to be added."""
        try:
            self.request_config(broker, declared, dry_run=True)
        except Rejection as rejection:
            if rejection.code in LASTING:
                yield f"{rejection}: change topic {self.name} in the code"

    def apply(self, broker: Connection, declared: Message) -> None:
        self.request_config(broker, declared, dry_run=False)
        if self.partitions == 0:
            print("created topic", self.name)
            return
        changes = self.changes()
        told = [f"{key} reverted" if value is None else f"{key}={value}" for key, value in changes.items()]
        if told:
            print(f"changed topic {self.name}: {', '.join(told)}")
        # `kafka_durability` decides about its configs later.
        handled = {*self.config, *changes, *self.kept, *list_defaults(declared)}
        if kept := sorted(self.own.keys() - handled):
            print(f"topic {self.name} keeps {', '.join(kept)}: declare its config to revert that")

    def add_partitions(self, broker: Connection) -> None:
        if 0 < self.partitions < (count := self.declared.get("partitions", 0)):
            growth = {"Name": self.name, "Count": count}
            broker.ask("CreatePartitions", Topics=[growth], TimeoutMs=TIMEOUT_MILLISECONDS)
            print(f"topic {self.name} has {count} partitions now")


def read(broker: Connection, declared: Message) -> list[Topic]:
    partitions = cluster.partitions(broker)
    counts, copies = Counter(each.topic for each in partitions), defaultdict(set)
    for each in partitions:
        copies[each.topic].add(len(each.replicas))
    existing = [each["name"] for each in declared["topics"] if each["name"] in counts]
    configs = cluster.configs(broker, TOPIC, existing)
    return [
        Topic(
            topic,
            counts[topic["name"]],
            {
                each["Name"]: each["Value"]
                for each in configs.get(topic["name"], [])
                if each["ConfigSource"] == SET_ON_TOPIC and not is_operation(each["Name"])
            },
            copies[topic["name"]],
        )
        for topic in declared["topics"]
    ]


def retire(broker: Connection, left: Iterable[Entry]) -> list[str]:
    """Deletes the removed topics whose removalPolicy says so, and reports what happened to each."""
    existing = {each.topic for each in cluster.partitions(broker)}
    present = [entry for entry in left if entry.kind == "topic" and entry.name in existing]
    for name in [entry.name for entry in present if entry.policy == DELETE]:
        try:
            broker.ask("DeleteTopics", (UNKNOWN_TOPIC_OR_PARTITION,), TopicNames=[name], TimeoutMs=60_000)
        except Rejection as rejection:
            if rejection.code != TOPIC_DELETION_DISABLED:
                raise
            raise CommandError(
                f"topic {name} cannot be deleted while delete.topic.enable is false: "
                "allow that, or deploy the topic again without removalPolicy"
            ) from None
    return [entry.farewell() for entry in present]


def assert_served(broker: Connection, declared: Message, before: list[Topic]) -> None:
    """Checks one broker. It must know each topic as declared. Each new partition must have a leader."""
    kept = {topic.name: topic.kept for topic in before}
    for topic in read(broker, declared):
        if topic.partitions < topic.declared.get("partitions", 1):
            raise CommandError(f"{broker.title} knows {topic.partitions} partitions of topic {topic.name}")
        unset = sorted(topic.config.keys() - topic.own.keys() - kept[topic.name].keys())
        if missing := [key for key in unset if not is_operation(key)]:
            raise CommandError(f"{broker.title} is missing {some(missing)} of topic {topic.name}")
    had = {topic.name: topic.partitions for topic in before}
    new = [each for each in cluster.partitions(broker) if each.number >= had.get(each.topic, math.inf)]
    if leaderless := [each for each in new if each.leader < 0]:
        raise CommandError(f"{broker.title} knows no leader of {some(leaderless)}")

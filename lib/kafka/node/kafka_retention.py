"""Finds the changes that would shorten the life of messages although the code does not say so."""

import json
import math
import re
from collections.abc import Iterator, Mapping
from typing import NamedTuple

Values = Mapping[str, str]


class Setting(NamedTuple):
    """A setting that decides how long Kafka keeps something."""

    # Empty for what only a broker sets.
    config: str
    # Holds the broker's names for its default, strongest first, each with the factor of its unit.
    properties: Mapping[str, int]
    default: str
    # Names the cleanup policy without which the setting does nothing.
    policy: str = ""

    def name_in(self, properties: Values) -> str | None:
        return next((name for name in self.properties if name in properties), None)

    def value_in(self, properties: Values) -> str:
        name = self.name_in(properties)
        if name is None:
            return self.default
        value, factor = properties[name], self.properties[name]
        return str(max(int(value) * factor, -1)) if is_number(value) else value

    def shortens(self, before: str, after: str) -> bool:
        if self.config == "cleanup.policy":
            return bool(words_of(after) - words_of(before))
        if self.config == "message.timestamp.type":
            # A message with an old time of its own expires at once.
            return (before, after) == ("LogAppendTime", "CreateTime")
        return is_number(before) and is_number(after) and extent_of(after) < extent_of(before)


RETENTION = {"log.retention.ms": 1, "log.retention.minutes": 60_000, "log.retention.hours": 3_600_000}
POLICY = Setting("cleanup.policy", {"log.cleanup.policy": 1}, "delete")
# Synth writes this default into the broker's file.
OFFSETS = Setting("", {"offsets.retention.minutes": 1}, "527040")
SETTINGS = [
    POLICY,
    Setting("retention.ms", RETENTION, "604800000", "delete"),
    Setting("retention.bytes", {"log.retention.bytes": 1}, "-1", "delete"),
    Setting("message.timestamp.type", {"log.message.timestamp.type": 1}, "CreateTime", "delete"),
    Setting("delete.retention.ms", {"log.cleaner.delete.retention.ms": 1}, "86400000", "compact"),
    Setting("min.compaction.lag.ms", {"log.cleaner.min.compaction.lag.ms": 1}, "0", "compact"),
    Setting("max.compaction.lag.ms", {"log.cleaner.max.compaction.lag.ms": 1}, str(2**63 - 1), "compact"),
    OFFSETS,
]


class Defaults(NamedTuple):
    """The properties of a broker: now, after the deploy, and in the code."""

    before: Values
    after: Values
    given: Values


class Loss(NamedTuple):
    """A change of a setting that could delete data."""

    name: str
    before: str
    after: str
    # Empty for a default of the brokers.
    topic: str = ""


def is_number(value: str) -> bool:
    return re.fullmatch(r"-?\d+", value) is not None


def extent_of(value: str) -> float:
    return math.inf if int(value) < 0 else int(value)


def words_of(value: str) -> set[str]:
    return set(value.replace(",", " ").split())


def written(values: Values) -> str:
    """Writes values so that both TypeScript and YAML read them."""

    def literal(value: str) -> str:
        if is_number(value) and abs(int(value)) < 2**53:
            return value
        return json.dumps(value) if re.search(r"['\\]", value) else f"'{value}'"

    return "{ " + ", ".join(f"'{name}': {literal(value)}" for name, value in sorted(values.items())) + " }"


def broker_losses(defaults: Defaults, names: set[str]) -> Iterator[Loss]:
    """Lists the properties among `names` that retain more now than after the deploy."""
    for setting in SETTINGS:
        before, after = setting.value_in(defaults.before), setting.value_in(defaults.after)
        name = setting.name_in(defaults.before) or next(iter(setting.properties))
        if name in names and setting.shortens(before, after):
            yield Loss(name, defaults.before.get(name, before), after)


def broker_problems(defaults: Defaults) -> Iterator[str]:
    """Rejects a shorter default that results from an unset option."""
    unset = {name for each in SETTINGS if not each.name_in(defaults.given) for name in each.properties}
    for name, value, *_ in broker_losses(defaults, unset):
        yield (
            f"removing {name}={value} would delete data: "
            f"add {written({name: value})} to settings, or set a shorter value explicitly"
        )


def file_losses(before: Values, after: Values) -> Iterator[str]:
    """Rejects a shorter default that results from removing a line of the broker's file."""
    given = {
        name: value
        for name, value in after.items()
        if (name, value) != (*OFFSETS.properties, OFFSETS.default)
    }
    return broker_problems(Defaults(before, after, given))


def reverted(own: Values, declared: Values | None) -> set[str]:
    """Lists the configs that a deploy removes from a topic. Without `declared`, only those in `SETTINGS`."""
    if declared is None:
        return own.keys() & {setting.config for setting in SETTINGS}
    return own.keys() - declared.keys()


def topic_losses(topic: str, own: Values, declared: Values | None, defaults: Defaults) -> Iterator[Loss]:
    """Lists the configs of a topic that differ from the code, and retain more."""
    wanted = declared or {}
    before = {each.config: each.value_in(defaults.before) for each in SETTINGS} | dict(own)
    after = {each.config: each.value_in(defaults.after) for each in SETTINGS} | dict(wanted)
    policies = {""} | words_of(before[POLICY.config]) | words_of(after[POLICY.config])
    for setting in SETTINGS:
        key = setting.config
        differs = own.get(key) != wanted.get(key)
        if differs and setting.policy in policies and setting.shortens(before[key], after[key]):
            yield Loss(key, before[key], after[key], topic)


def topic_problems(topic: str, own: Values, declared: Values | None, defaults: Defaults) -> Iterator[str]:
    """Rejects what would delete messages of a topic that has the configs `own`."""
    wanted = declared or {}
    policy = words_of(wanted.get(POLICY.config, POLICY.value_in(defaults.after)))
    lost, early = {}, []
    for setting in SETTINGS:
        key, after = setting.config, setting.value_in(defaults.after)
        if setting.policy and setting.policy not in policy:
            continue
        if key in own and key not in wanted and setting.shortens(own[key], after):
            lost[key] = own[key]
        # Brokers restart with their new default before a topic gets its config.
        kept = setting.value_in(defaults.before), wanted.get(key, after)
        if key not in own and all(setting.shortens(value, after) for value in kept):
            early.append(key)
    if lost:
        told = ", ".join(f"{key}={value}" for key, value in lost.items())
        config = own if declared is None else {**declared, **lost}
        yield (
            f"reverting {told} would delete messages of topic {topic}: "
            f"declare it with config: {written(config)}, or set shorter values explicitly"
        )
    if early:
        yield (
            f"the brokers' new default would delete messages of topic {topic} before it has its "
            f"{', '.join(early)}: deploy the topic's config first, and the brokers' properties afterwards"
        )

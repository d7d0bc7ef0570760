"""Describes a kept retention setting, with the code that adopts it and the command that reverts it."""

from drift_lines import Kept
from kafka_overrides import Override
from kafka_retention import Loss, written


def build_revert(entity: list[str], name: str, value: str | None) -> tuple[str, ...]:
    if value is None:
        return "kafka-configs", "--alter", *entity, "--delete-config", name
    return (
        "kafka-configs",
        "--alter",
        *entity,
        "--add-config",
        f"{name}={f'[{value}]' if ',' in value else value}",
    )


def format_entry(name: str, value: str) -> str:
    return written({name: value})[2:-2]


def describe_topic(loss: Loss, declared: str | None) -> Kept:
    return Kept(
        f"{loss.name} of topic {loss.topic}",
        loss.before,
        f"no value (the default is {loss.after})" if declared is None else declared,
        f"{format_entry(loss.name, loss.before)} (in the config of topic {loss.topic})",
        build_revert([f"--topic={loss.topic}"], loss.name, declared),
    )


def describe_override(override: Override) -> Kept:
    entity = [f"--broker={override.broker}" if override.broker else "--broker-defaults"]
    return Kept(
        str(override) + " without a value of their own" * (not override.broker),
        override.running,
        override.declared,
        f"{format_entry(override.name, override.running)} (in settings)",
        build_revert(entity, override.name, override.value or None),
    )

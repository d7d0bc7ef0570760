"""Compares the retention settings of a running broker with the code, and applies those that are not kept."""

import json
from collections.abc import Iterator

import rocketmq_remoting as remoting
from drift_lines import Kept
from rocketmq_retention import DEFAULTS, HOURS, Values, find_kept, parse


def name_setting(address: str, name: str) -> str:
    return f"{name} of {remoting.name_broker(address)}"


def format_declared(name: str, declared: Values) -> str:
    return declared.get(name, f"no value (the default is {DEFAULTS[name]})")


def describe_kept(address: str, kept: Values, declared: Values) -> Iterator[Kept]:
    for name, value in sorted(kept.items()):
        literal = json.dumps(value) if name == "deleteWhen" else value
        code = f"retentionHours: {value}" if name == HOURS else f"{name}: {literal} (in settings)"
        wanted = declared.get(name, DEFAULTS[name])
        revert = "mqadmin", "updateBrokerConfig", "-b", address, "-k", name, "-v", wanted
        yield Kept(name_setting(address, name), value, format_declared(name, declared), code, revert)


def compare(address: str, declared: Values, deployed: Values | None = None) -> tuple[Values, Values]:
    """Returns the running values that are kept, and the others that differ."""
    running = parse(remoting.read_settings(address).decode())
    kept = find_kept(running, declared, deployed)
    return kept, dict(sorted(running.items() - {**DEFAULTS, **declared, **kept}.items()))


def describe_differing(address: str, differing: Values, declared: Values) -> Iterator[str]:
    for name, value in differing.items():
        wanted = format_declared(name, declared)
        yield f"{name_setting(address, name)} is {value}, but the code declares {wanted}"


def apply(address: str, declared: Values, deployed: Values | None = None) -> Iterator[str]:
    for name, value in compare(address, declared, deployed)[1].items():
        wanted = declared.get(name, DEFAULTS[name])
        remoting.configure(address, f"{name}={wanted}")
        yield f"changed {name_setting(address, name)} from {value} to {wanted}"

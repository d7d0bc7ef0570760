"""Asks Alertmanager and the relay on this host."""

import json
import os
from collections.abc import Mapping
from datetime import UTC, datetime
from typing import Any, TypedDict
from urllib.request import ProxyHandler, Request, build_opener

ALERTMANAGER_PORT = int(os.environ.get("ALERTMANAGER_PORT", "9093"))
RELAY_PORT = int(os.environ.get("RELAY_PORT", "9095"))
# Fires for as long as vmalert evaluates rules.
HEARTBEAT = "Heartbeat"
# vmalert sends each alert twice within this time. Alertmanager keeps it for twice as long.
RESEND_SECONDS = 60


class Status(TypedDict):
    state: str
    silencedBy: list[str]
    inhibitedBy: list[str]


class FiringAlert(TypedDict):
    fingerprint: str
    labels: dict[str, str]
    annotations: dict[str, str]
    startsAt: str
    updatedAt: str
    status: Status


def ask(
    port: int,
    path: str,
    body: bytes | None = None,
    seconds: float = 10,
    headers: Mapping[str, str] | None = None,
) -> Any:
    """Returns the JSON of a page. Posts if there is a body. Ignores a proxy that the engine has set."""
    request = Request(f"http://127.0.0.1:{port}{path}", body, dict(headers or {}))
    with build_opener(ProxyHandler({})).open(request, timeout=seconds) as response:
        return json.loads(response.read() or "null")


def firing_alerts(seconds: float = 10) -> list[FiringAlert]:
    """Lists silenced and inhibited alerts too."""
    alerts: list[FiringAlert] = ask(ALERTMANAGER_PORT, "/api/v2/alerts", seconds=seconds)
    return alerts


def seconds_since(time: str) -> float:
    return (datetime.now(UTC) - datetime.fromisoformat(time)).total_seconds()


def has_just_started(seconds: float = 10) -> bool:
    """Whether Alertmanager may still be missing alerts. It forgets all of them when it restarts."""
    return seconds_since(ask(ALERTMANAGER_PORT, "/api/v2/status", seconds=seconds)["uptime"]) < RESEND_SECONDS


def are_current(alerts: list[FiringAlert]) -> bool:
    """Whether vmalert is running. Without it all alerts expire, although nothing is fixed."""
    beats = (alert for alert in alerts if alert["labels"].get("alertname") == HEARTBEAT)
    return any(seconds_since(beat["updatedAt"]) < RESEND_SECONDS for beat in beats)

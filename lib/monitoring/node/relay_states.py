"""Derives the state of a cluster from its alerts, and decides which changes are worth a message now."""

from collections.abc import Iterable, Mapping
from typing import Literal, TypedDict

State = Literal["healthy", "degraded", "out of service"]

# A further failure in a degraded cluster waits this long for the outage that it may cause.
FURTHER_FAILURE_SECONDS = 30
# The end of an outage waits this long for the other alerts of its cluster to end.
SETTLING_SECONDS = 90


class Labelled(TypedDict):
    """An alert from either the webhook or the API of Alertmanager."""

    labels: dict[str, str]


class Alert(Labelled):
    """An alert as the webhook of Alertmanager has it."""

    fingerprint: str
    status: str
    annotations: dict[str, str]
    startsAt: str
    endsAt: str


def cluster_of(alert: Labelled) -> str:
    return alert["labels"].get("cluster", "")


def role_of(alert: Labelled) -> str | None:
    """An alert without a role, such as a backlog, does not change the state of its cluster."""
    return alert["labels"].get("role")


def state_of(cluster: str, alerts: Iterable[Labelled]) -> State:
    roles = {role_of(alert) for alert in alerts if cluster_of(alert) == cluster} - {None}
    return "out of service" if "outage" in roles else "degraded" if roles else "healthy"


def is_covered(alert: Alert, told: Iterable[Alert]) -> bool:
    """Whether an alert only adds detail to an outage that the receiver knows of."""
    return role_of(alert) is not None and state_of(cluster_of(alert), told) == "out of service"


def due_to_fire(waiting: Mapping[str, Alert], waited: Mapping[str, float], told: list[Alert]) -> list[str]:
    """Chooses the keys of the new alerts to send now."""

    def is_due(key: str, alert: Alert) -> bool:
        cluster = cluster_of(alert)
        return (
            role_of(alert) is None
            or state_of(cluster, told) == "healthy"
            or state_of(cluster, waiting.values()) == "out of service"
            or waited[key] >= FURTHER_FAILURE_SECONDS
        )

    return [key for key, alert in waiting.items() if is_due(key, alert)]


def due_to_resolve(told: Mapping[str, Alert], over_for: Mapping[str, float]) -> list[str]:
    """Chooses the keys of the ended alerts to report now. A recovery thus takes one message."""
    firing = [alert for key, alert in told.items() if key not in over_for]

    def is_due(alert: Alert) -> bool:
        cluster = cluster_of(alert)
        state = state_of(cluster, firing)
        if role_of(alert) is None or state == "healthy":
            return True
        ends = [seconds for key, seconds in over_for.items() if changes_state(told[key], cluster)]
        return state == "degraded" and min(ends) >= SETTLING_SECONDS

    return [key for key in over_for if is_due(told[key])]


def changes_state(alert: Alert, cluster: str) -> bool:
    return cluster_of(alert) == cluster and role_of(alert) is not None

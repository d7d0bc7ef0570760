"""Decides what the overview page says about each cluster and host."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Literal, TypedDict

from alerts_api import FiringAlert
from relay_message import name_of, rank_of
from relay_states import State, cluster_of, role_of, state_of

# Hosts are scraped every 10 s, and rules are evaluated every 5 s. A busy monitoring host is late with both.
STALE_SECONDS = 45

ClusterState = State | Literal["unknown"]
HostState = Literal["up", "alerting", "service down", "no answer", "planned stop", "no data"]
# Why the data of all clusters is stale.
Failure = Literal["store down", "vmalert down", "alertmanager down", "no heartbeat", "starting"]
# Why the state of one cluster is not known.
Gap = Literal["not scraped", "not evaluated", "not confirmed"]

WORST_FIRST: Sequence[ClusterState] = ("out of service", "degraded", "unknown", "healthy")
RECORDED_HOST_STATES: Mapping[float | None, HostState] = {1: "up", 0: "service down", -1: "no answer"}


class Host(TypedDict):
    name: str
    address: str


class Chart(TypedDict):
    title: str
    queries: list[str]


class VirtualIp(TypedDict):
    address: str
    pair: str


class Cluster(TypedDict):
    name: str
    product: str
    statusCommand: str
    hosts: list[Host]
    # The queries of what its product measures, by name.
    figures: dict[str, str]
    virtualIps: list[VirtualIp]
    charts: list[Chart]


class Settings(TypedDict):
    """The content of overview.json."""

    stack: str
    language: str
    ports: dict[str, int]
    dashboards: str
    statusCommand: str
    alertsCommand: str
    queries: dict[str, str]
    clusters: list[Cluster]


@dataclass(frozen=True)
class Facts:
    """What the services of this host have answered. Times are in seconds since 1970."""

    now: float
    failures: Sequence[Failure]
    alerts: Sequence[FiringAlert]
    # By query, cluster and host. A figure of a whole cluster has the host "".
    figures: Mapping[tuple[str, str, str], float]
    # By cluster: since when all rules that decide its state have been evaluated without an error.
    evaluated: Mapping[str, float]

    def is_recent(self, time: float | None) -> bool:
        return time is not None and self.now - time <= STALE_SECONDS


@dataclass(frozen=True)
class Assessment:
    cluster: Cluster
    state: ClusterState
    gap: Gap | None
    hosts: Mapping[str, HostState]
    alerts: Sequence[FiringAlert]

    def passes_on_outage(self) -> bool:
        """Whether it is out of service only because the cluster behind it is."""
        outages = [alert for alert in self.alerts if role_of(alert) == "outage"]
        return bool(outages) and not any(map(is_sent, outages))

    def has_figures(self) -> bool:
        """The hosts that are left in an outage cannot count the messages of the others."""
        states = set(self.hosts.values())
        is_cut = self.state == "out of service" and not states <= {"up", "alerting"}
        return "no data" not in states and not is_cut


def assess_all(clusters: Sequence[Cluster], facts: Facts) -> list[Assessment]:
    """Lists the worst cluster first, and a cluster before the proxies that only pass on its outage."""
    assessments = (assess(cluster, facts) for cluster in clusters)
    return sorted(
        assessments, key=lambda it: (WORST_FIRST.index(it.state), it.passes_on_outage(), not it.alerts)
    )


def is_sent(alert: FiringAlert) -> bool:
    return alert["labels"].get("severity") != "none"


def assess(cluster: Cluster, facts: Facts) -> Assessment:
    """Takes the state that messages use. Healthy and degraded promise writes, so they need current data."""
    name = cluster["name"]
    alerts = [alert for alert in facts.alerts if cluster_of(alert) == name]
    hosts = {host["name"]: assess_host(name, host["name"], alerts, facts) for host in cluster["hosts"]}
    state = state_of(name, alerts)
    gap = None if facts.failures else find_gap(name, state, hosts, facts)
    is_known = state == "out of service" or not (facts.failures or gap)
    shown = sorted((alert for alert in alerts if is_sent(alert) or role_of(alert)), key=rank_of)
    return Assessment(cluster, state if is_known else "unknown", gap, hosts, shown)


def find_gap(cluster: str, state: State, hosts: Mapping[str, HostState], facts: Facts) -> Gap | None:
    if not all(facts.is_recent(facts.figures.get(("scraped", cluster, host))) for host in hosts):
        return "not scraped"
    states = set(hosts.values())
    if "no data" in states or not facts.is_recent(facts.evaluated.get(cluster)):
        return "not evaluated"
    # An alert fires only when its condition has lasted for a while.
    if state == "healthy" and states - {"planned stop"} != {"up"}:
        return "not confirmed"
    return None


def assess_host(cluster: str, host: str, alerts: Sequence[FiringAlert], facts: Facts) -> HostState:
    recorded = RECORDED_HOST_STATES.get(facts.figures.get(("state", cluster, host)))
    is_scraped = facts.is_recent(facts.figures.get(("scraped", cluster, host)))
    if recorded is None or not is_scraped or "vmalert down" in facts.failures:
        return "no data"
    own = [alert for alert in alerts if alert["labels"].get("host") == host]
    if any(map(role_of, own)):
        return "alerting" if recorded == "up" else recorded
    return "planned stop" if recorded != "up" and "RollOut" in map(name_of, own) else recorded

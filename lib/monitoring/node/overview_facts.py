"""Asks VictoriaMetrics, vmalert and Alertmanager for what the overview page shows."""

import math
import time
from concurrent.futures import Future, ThreadPoolExecutor
from datetime import datetime
from http.client import HTTPException
from typing import Any, TypeVar
from urllib.parse import urlencode

from alerts_api import FiringAlert, are_current, ask, firing_alerts, has_just_started
from overview_state import Cluster, Facts, Failure, Settings

# All requests run at the same time, and end before the browser gives up.
TIMEOUT_SECONDS = 5

Answer = TypeVar("Answer")
Figures = dict[tuple[str, str, str], float]


def gather_facts(settings: Settings, authorization: str) -> Facts:
    """Queries VictoriaMetrics with the browser's credentials, so the relay needs no password."""
    ports, queries = settings["ports"], settings["queries"]
    measured = [cluster for cluster in settings["clusters"] if cluster["figures"]]
    with ThreadPoolExecutor(len(queries) + len(measured) + 3) as pool:
        results = [pool.submit(query, ports["pages"], authorization, *each) for each in queries.items()]
        rows = [pool.submit(query_figures, ports["pages"], authorization, each) for each in measured]
        rules = pool.submit(read_evaluations, ports["vmalert"])
        firing = pool.submit(firing_alerts, TIMEOUT_SECONDS)
        starting = pool.submit(has_just_started, TIMEOUT_SECONDS)
    answers, evaluated, alerts = [answer_of(each) for each in results], answer_of(rules), answer_of(firing)
    failures: list[Failure | None] = [
        "store down" if None in answers else None,
        "vmalert down" if evaluated is None else None,
        check_alertmanager(alerts, answer_of(starting)),
    ]
    # The state of a cluster does not depend on its figures, so their failure leaves the page current.
    answers += map(answer_of, rows)
    figures = {key: value for answer in answers for key, value in (answer or {}).items()}
    return Facts(time.time(), [each for each in failures if each], alerts or [], figures, evaluated or {})


def answer_of(request: Future[Answer]) -> Answer | None:
    try:
        return request.result()
    except (OSError, ValueError, LookupError, TypeError, HTTPException):
        return None


def check_alertmanager(alerts: list[FiringAlert] | None, is_starting: bool | None) -> Failure | None:
    if alerts is None or is_starting is None:
        return "alertmanager down"
    if is_starting:
        return "starting"
    return None if are_current(alerts) else "no heartbeat"


def query(port: int, authorization: str, name: str, expression: str) -> Figures:
    return {
        (name, labels.get("cluster", ""), labels.get("host", "")): value
        for labels, value in read_series(port, authorization, expression)
    }


def query_figures(port: int, authorization: str, cluster: Cluster) -> Figures:
    """Asks for all figures of a cluster at once. `measured` tells an empty answer from a missing one."""
    queries = {**cluster["figures"], "measured": "vector(1)"}
    parts = (f'label_set({expression}, "figure", "{name}")' for name, expression in queries.items())
    return {
        (labels["figure"], cluster["name"], labels.get("host", "")): value
        for labels, value in read_series(port, authorization, f"union({', '.join(parts)})")
    }


def read_series(port: int, authorization: str, expression: str) -> list[tuple[dict[str, str], float]]:
    path = f"/api/v1/query?{urlencode({'query': expression, 'nocache': 1})}"
    answer = ask(port, path, seconds=TIMEOUT_SECONDS, headers={"Authorization": authorization})
    return [
        (series["metric"], value)
        for series in answer["data"]["result"]
        if math.isfinite(value := float(series["value"][1]))
    ]


def read_evaluations(port: int) -> dict[str, float]:
    """A rule that fails cannot fire, so it counts as never evaluated. Each cluster has one group."""

    def time_of(rule: dict[str, Any]) -> float:
        return 0 if rule["lastError"] else datetime.fromisoformat(rule["lastEvaluation"]).timestamp()

    answer = ask(port, "/api/v1/rules?type=alert&exclude_alerts=true", seconds=TIMEOUT_SECONDS)
    return {
        group["name"]: min((time_of(it) for it in group["rules"] if "role" in it["labels"]), default=0)
        for group in answer["data"]["groups"]
    }

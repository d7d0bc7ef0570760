#!/usr/bin/env python3
"""Lists the firing alerts, or sends a test message to each receiver."""

import argparse
import json
import sys
from http.client import HTTPException
from typing import Any

from alerts_api import HEARTBEAT, RELAY_PORT, FiringAlert, are_current, ask, firing_alerts, has_just_started
from relay_message import one_line

# A receiver may have to finish a message and wait for its rate limit first.
TEST_SECONDS = 150
NO_RECEIVER = "There is no receiver. Add one to the notify option of Monitoring (monitoring.notify in YAML)."
NO_ANSWER = (OSError, ValueError, HTTPException)


def described(alert: FiringAlert, names: dict[str, str]) -> dict[str, Any]:
    labels, status = alert["labels"], alert["status"]
    state = "silenced" if status["silencedBy"] else "inhibited" if status["inhibitedBy"] else "firing"
    return {
        "name": labels.get("alertname", ""),
        "state": state,
        "since": alert["startsAt"],
        **{name: alert["annotations"].get(name) for name in ("summary", "next", "advice", "manual")},
        "labels": labels,
        "inhibitedBy": sorted({names.get(key, key) for key in status["inhibitedBy"]}),
        "silencedBy": status["silencedBy"],
    }


def alert_lines(alert: dict[str, Any]) -> list[str]:
    labels = alert["labels"]
    severity = labels.get("severity", "none")
    state = {
        "firing": "not sent" if severity == "none" else severity,
        "inhibited": f"inhibited by {', '.join(alert['inhibitedBy'])}",
        "silenced": f"silenced by {', '.join(alert['silencedBy'])}",
    }[alert["state"]]
    places = [f"{name} {labels[name]}" for name in ("cluster", "host") if name in labels]
    since = f"since {alert['since'][:19].replace('T', ' ')} UTC"
    details = [alert["summary"]]
    if alert["state"] == "firing" and severity != "none":
        details += [alert["next"] and f"Next: {alert['next']}", alert["manual"]]
    return [f"{alert['name']} ({state}): {', '.join([*places, since])}", *(f"  {it}" for it in details if it)]


def receiver_line(receiver: dict[str, Any]) -> str:
    name, problem = receiver["name"], receiver["problem"]
    if problem is not None:
        waiting = f"; alerts waiting: {receiver['waiting']}" if receiver["waiting"] else ""
        return f"{name}: FAILS: {problem}{waiting}"
    return f"{name}: {'accepted its last message' if receiver['taken'] else 'nothing sent yet'}"


def listing() -> tuple[dict[str, Any], list[str], bool]:
    """Returns the facts, the same as lines, and whether alerts can reach people."""
    firing: list[FiringAlert] = []
    receivers, problems = [], []
    try:
        firing = firing_alerts()
        if not are_current(firing):
            problems.append(
                "Alertmanager has just started, so alerts may be missing. Try again in a minute."
                if has_just_started()
                else "No rules are evaluated, so alerts are missing. Read the log of vmalert."
            )
    except NO_ANSWER:
        problems.append("Alertmanager does not answer, so alerts are missing. Read its log.")
    names = {alert["fingerprint"]: alert["labels"].get("alertname", "") for alert in firing}
    alerts = [described(alert, names) for alert in firing if names[alert["fingerprint"]] != HEARTBEAT]
    alerts.sort(
        key=lambda it: (it["state"] != "firing", it["labels"].get("severity") != "critical", it["name"])
    )
    lines = [line for alert in alerts for line in alert_lines(alert)] or (
        [] if problems else ["No alerts are firing."]
    )
    try:
        receivers = ask(RELAY_PORT, "/receivers")
        lines += ["", *map(receiver_line, receivers)]
        lines += [] if any(each["name"] != "heartbeat" for each in receivers) else [NO_RECEIVER]
    except NO_ANSWER:
        problems.append("The relay does not answer, so no alerts are sent. Read its log.")
    works = not problems and all(each["problem"] is None for each in receivers)
    return {"alerts": alerts, "receivers": receivers, "problems": problems}, [*problems, *lines], works


def test_receivers() -> tuple[dict[str, Any], list[str], bool]:
    receivers, problems = [], []
    try:
        receivers = ask(RELAY_PORT, "/trial", b"", TEST_SECONDS)
        problems += [] if receivers else [NO_RECEIVER]
    except NO_ANSWER:
        problems.append("The relay does not answer, so no alerts are sent. Read its log.")
    lines = [
        f"{each['name']}: {'delivered' if each['problem'] is None else 'FAILED: ' + each['problem']}"
        for each in receivers
    ]
    works = not problems and all(each["problem"] is None for each in receivers)
    return {"receivers": receivers, "problems": problems}, [*problems, *lines], works


def main() -> int:
    parser = argparse.ArgumentParser(prog="alerts", description="Lists the firing alerts.")
    parser.add_argument("--test", action="store_true", help="send a test message to each receiver instead")
    parser.add_argument("--json", action="store_true", help="print JSON")
    options = parser.parse_args()
    facts, lines, works = test_receivers() if options.test else listing()
    print(json.dumps(facts, indent=2) if options.json else "\n".join(one_line(it, 2000) for it in lines))
    return 0 if works else 1


if __name__ == "__main__":
    sys.exit(main())

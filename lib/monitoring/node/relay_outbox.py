"""Tracks what has been sent to one receiver, and what is still to be sent."""

import json
import threading
import time
from collections.abc import Callable, Collection, Iterable
from contextlib import suppress
from datetime import UTC, datetime
from pathlib import Path
from typing import TypedDict

from relay_message import Message, Sender, is_critical
from relay_receivers import KINDS, DeliveryError, Receiver, send
from relay_states import Alert, due_to_fire, due_to_resolve, is_covered

REMINDER_SECONDS = 4 * 3600
# Lets alerts that end together share a message.
OVER_AFTER_SECONDS = 10
# A host that is back needs time to catch up. Alertmanager inhibits its consequences no longer.
RECOVERY_SECONDS = 120
FIRST_RETRY_SECONDS, LONGEST_RETRY_SECONDS = 5, 60


class Told(TypedDict):
    alert: Alert
    at: float


class Outbox:
    """Joins all waiting alerts into one message, and retries until the receiver accepts it."""

    def __init__(self, receiver: Receiver, folder: Path, log: Callable[[str, str], None]) -> None:
        self.receiver = receiver
        self.log = log
        self.file = folder / f"{receiver.name}.json"
        self.told: dict[str, Told] = {}
        with suppress(OSError, ValueError):
            self.told = json.loads(self.file.read_text())
        self.waiting: dict[str, Alert] = {}
        self.waiting_since: dict[str, float] = {}
        self.missing_since: dict[str, float] = {}
        self.recovers_until: dict[str | None, float] = {}
        self.problem: str | None = None
        self.counts = {"taken": 0, "refused": 0}
        self.pause = 0.0
        self.retry_at = 0.0
        self.free_at = 0.0
        # Guards the alerts. It is never held while a receiver is awaited.
        self.lock = threading.Lock()
        self.sending = threading.Lock()

    def configure(self, receiver: Receiver) -> None:
        """Gives a receiver with other settings a new start."""
        if receiver != self.receiver:
            self.receiver, self.problem, self.pause, self.retry_at = receiver, None, 0, 0

    def add(self, alerts: Iterable[Alert]) -> None:
        """Takes firing alerts. Alertmanager repeats them all the time."""
        with self.lock:
            for alert in alerts:
                key = alert["fingerprint"]
                is_wanted = self.receiver.severity != "critical" or is_critical(alert)
                if self.is_explained(alert) or not is_wanted:
                    continue
                if key not in self.told or time.time() - self.told[key]["at"] >= REMINDER_SECONDS:
                    if key not in self.waiting:
                        self.waiting_since[key] = time.monotonic()
                    self.waiting[key] = alert

    def is_explained(self, alert: Alert) -> bool:
        """Whether an alert follows from a cause that the receiver knows of, or that has just ended."""
        labels = alert["labels"]
        recovers_until = self.recovers_until.get(labels.get("cluster"), 0)
        return labels.get("role") == "consequence" and time.monotonic() < recovers_until

    def compare(self, firing: Collection[str], muted: Collection[str]) -> None:
        """Finds the alerts that are over. Alertmanager would not report the end of a muted one."""
        now = time.monotonic()
        with self.lock:
            self.waiting = {
                key: each for key, each in self.waiting.items() if key in firing and key not in muted
            }
            for labels in (told["alert"]["labels"] for told in self.told.values()):
                if labels.get("role") == "cause":
                    self.recovers_until[labels.get("cluster")] = now + RECOVERY_SECONDS
            missing = (key for key in self.told if key not in firing)
            self.missing_since = {key: self.missing_since.get(key, now) for key in missing}
            self.waiting_since = {key: self.waiting_since[key] for key in self.waiting}
            self.absorb()

    def absorb(self) -> None:
        """Treats further alerts of a known outage as sent. The recovery message lists them."""
        known = [told["alert"] for key, told in self.told.items() if key not in self.missing_since]
        new = {key: each for key, each in self.waiting.items() if key not in self.told}
        covered = [key for key, each in new.items() if is_covered(each, known)]
        for key in covered:
            self.told[key] = {"alert": self.waiting.pop(key), "at": time.time()}
        if covered:
            self.save()

    def known(self) -> list[Alert]:
        """Lists the alerts that the receiver believes to be firing."""
        return [told["alert"] for told in self.told.values()]

    def keeps_failing(self) -> bool:
        return self.pause >= LONGEST_RETRY_SECONDS

    def due(self) -> tuple[list[str], list[str]]:
        """Returns the keys of the alerts to report as firing, and of those to report as resolved."""
        now = time.monotonic()
        waited = {key: now - since for key, since in self.waiting_since.items()}
        over_for = {
            key: now - since
            for key, since in self.missing_since.items()
            if now - since >= OVER_AFTER_SECONDS and key in self.told
        }
        told = {key: each["alert"] for key, each in self.told.items()}
        return due_to_fire(self.waiting, waited, self.known()), due_to_resolve(told, over_for)

    def is_due(self) -> bool:
        with self.lock:
            return time.monotonic() >= max(self.retry_at, self.free_at) and any(self.due())

    def deliver(self, sender: Sender) -> None:
        """Sends the alerts that fire, or else those that are over."""
        with self.lock:
            self.absorb()
            fired, over = self.due()
            firing = {key: self.waiting[key] for key in fired}
            if firing:
                message = Message(sender, "firing", list(firing.values()), self.known(), time.time())
            elif over:
                others = [told["alert"] for key, told in self.told.items() if key not in over]
                message = Message(sender, "resolved", [self.ended(key) for key in over], others)
            else:
                return
        rejection = self.attempt(message)
        if rejection is not None and not rejection.is_partial:
            return
        with self.lock:
            for key, alert in firing.items():
                self.told[key] = {"alert": alert, "at": time.time()}
                self.waiting.pop(key, None)
            for key in () if firing else over:
                del self.told[key]
            self.save()

    def ended(self, key: str) -> Alert:
        end = datetime.fromtimestamp(time.time() - (time.monotonic() - self.missing_since[key]), UTC)
        return {**self.told[key]["alert"], "status": "resolved", "endsAt": end.strftime("%Y-%m-%dT%H:%M:%SZ")}

    def attempt(self, message: Message) -> DeliveryError | None:
        """Sends one message as soon as the rate limit allows, and records the result."""
        with self.sending:
            time.sleep(max(0, self.free_at - time.monotonic()))
            receiver, rejection = self.receiver, None
            try:
                send(receiver, message)
            except DeliveryError as error:
                rejection = error
            problem = None if rejection is None else str(rejection)
            if problem is not None:
                self.log("error", f"{receiver.name} did not accept a message: {problem}")
            elif self.problem is not None or receiver.kind != "heartbeat":
                self.log("info", f"{receiver.name} accepted a message")
            self.problem = problem
            self.counts["taken" if rejection is None else "refused"] += 1
            longer = min(max(FIRST_RETRY_SECONDS, self.pause * 2), LONGEST_RETRY_SECONDS)
            self.pause = 0 if rejection is None or rejection.is_partial else longer
            self.retry_at = time.monotonic() + self.pause
            self.free_at = time.monotonic() + KINDS[receiver.kind].gap_seconds
            return rejection

    def save(self) -> None:
        """Lets a restart repeat nothing. Alerts still go out when the disk is full."""
        try:
            new = self.file.with_suffix(".new")
            new.write_text(json.dumps(self.told))
            new.replace(self.file)
        except OSError as error:
            self.log("error", f"a restart may repeat messages: {error}")

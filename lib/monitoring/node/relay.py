#!/usr/bin/env python3
"""Delivers alerts from Alertmanager to the receivers, and serves the overview page.

Usage: relay CONFIGURATION FOLDER. Reloads a changed file.
"""

import json
import signal
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from datetime import UTC, datetime
from http.client import HTTPException
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from alerts_api import RELAY_PORT, are_current, firing_alerts, has_just_started
from overview_server import PROXIED, Response, serve
from relay_message import Message, Sender
from relay_outbox import Outbox
from relay_receivers import Receiver

TICK_SECONDS = 0.5
COMPARE_SECONDS = 2


class Relay:
    def __init__(self, configuration: Path, folder: Path) -> None:
        self.configuration, self.folder = configuration, folder
        self.text = self.log_format = ""
        self.sender = Sender("", "en")
        self.outboxes: dict[str, Outbox] = {}
        self.deliveries: dict[str, threading.Thread] = {}
        self.reading = threading.Lock()
        self.read_configuration()

    def log(self, level: str, text: str) -> None:
        now = datetime.now(UTC).isoformat(timespec="milliseconds")
        entry = {"time": now, "level": level, "msg": text}
        line = json.dumps(entry, ensure_ascii=False) if self.log_format == "json" else f"{now} {level} {text}"
        print(line + "\n", end="", flush=True)

    def read_configuration(self) -> None:
        with self.reading:
            text = self.configuration.read_text(encoding="utf-8")
            if text == self.text:
                return
            read = json.loads(text)
            links = read.get("overview", ""), read.get("dashboard", "")
            self.sender = Sender(read["stack"], read["language"], *links, read.get("prefix", "npx"))
            self.log_format = read["logFormat"]
            outboxes = {}
            for entry in read["receivers"]:
                lists = {name: tuple(entry.get(name, ())) for name in ("to", "mention")}
                receiver = Receiver(**{**entry, **lists})
                outbox = self.outboxes.get(receiver.name) or Outbox(receiver, self.folder, self.log)
                outbox.configure(receiver)
                outboxes[receiver.name] = outbox
            self.text, self.outboxes = text, outboxes
            self.log("info", f"receivers: {', '.join(outboxes) or 'none'}")

    def people(self) -> list[Outbox]:
        return [outbox for outbox in self.outboxes.values() if outbox.receiver.kind != "heartbeat"]

    def trial(self) -> list[dict[str, str | None]]:
        message = Message(self.sender, "trial")

        def attempt(outbox: Outbox) -> dict[str, str | None]:
            rejection = outbox.attempt(message)
            return {"name": outbox.receiver.name, "problem": None if rejection is None else str(rejection)}

        with ThreadPoolExecutor(16) as pool:
            return list(pool.map(attempt, self.people()))

    def beat(self) -> None:
        """Lets the service behind the heartbeat raise the alarm when no receiver can."""
        outbox, people = self.outboxes.get("heartbeat"), self.people()
        if outbox is None:
            return
        if people and all(each.keeps_failing() for each in people):
            outbox.problem = "it is not called while every receiver fails"
        else:
            outbox.attempt(Message(self.sender, "trial"))

    def receivers(self) -> list[dict[str, object]]:
        return [
            {"name": name, "problem": outbox.problem, **outbox.counts, "waiting": len(outbox.waiting)}
            for name, outbox in self.outboxes.items()
        ]

    def metrics(self) -> str:
        outboxes = self.outboxes.items()
        lines = [
            "# TYPE brokers_receiver_failing gauge",
            *(
                f'brokers_receiver_failing{{receiver="{name}"}} {int(outbox.problem is not None)}'
                for name, outbox in outboxes
            ),
            "# TYPE brokers_receiver_messages_total counter",
            *(
                f'brokers_receiver_messages_total{{receiver="{name}",result="{result}"}} {count}'
                for name, outbox in outboxes
                for result, count in outbox.counts.items()
            ),
        ]
        return "\n".join(lines) + "\n"

    def keep_comparing(self) -> None:
        while True:
            time.sleep(COMPARE_SECONDS)
            busy = [outbox for outbox in self.people() if outbox.told or outbox.waiting]
            try:
                alerts = firing_alerts() if busy and not has_just_started() else []
            except (OSError, ValueError, HTTPException):
                alerts = []
            firing = {alert["fingerprint"] for alert in alerts}
            muted = {alert["fingerprint"] for alert in alerts if alert["status"]["state"] == "suppressed"}
            for outbox in busy:
                if are_current(alerts):
                    outbox.compare(firing, muted)
                else:
                    outbox.missing_since = {}

    def keep_delivering(self) -> None:
        """Gives each receiver a thread of its own, so that a slow one delays no other."""
        while True:
            time.sleep(TICK_SECONDS)
            self.read_configuration()
            for outbox in self.people():
                last = self.deliveries.get(outbox.receiver.name)
                if outbox.is_due() and not (last and last.is_alive()):
                    thread = threading.Thread(target=outbox.deliver, args=(self.sender,), daemon=True)
                    self.deliveries[outbox.receiver.name] = thread
                    thread.start()


def handler_of(relay: Relay) -> type[BaseHTTPRequestHandler]:
    class Handler(BaseHTTPRequestHandler):
        timeout = 30

        def do_GET(self) -> None:
            relay.read_configuration()
            if self.path == "/metrics":
                self.answer(200, relay.metrics())
            elif self.path == "/receivers":
                self.answer(200, json.dumps(relay.receivers()))
            else:
                self.answer_proxied()

        def do_HEAD(self) -> None:
            self.answer_proxied()

        def do_POST(self) -> None:
            relay.read_configuration()
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            if self.path == "/alerts":
                alerts = [alert for alert in json.loads(body)["alerts"] if alert["status"] == "firing"]
                for outbox in relay.people():
                    outbox.add(alerts)
                self.answer(200)
            elif self.path == "/heartbeat":
                relay.beat()
                self.answer(200)
            elif self.path == "/trial":
                self.answer(200, json.dumps(relay.trial()))
            else:
                self.answer_proxied()

        def answer_proxied(self) -> None:
            if self.path.startswith(f"{PROXIED}/"):
                target, authorization = self.path.removeprefix(PROXIED), self.headers.get("Authorization", "")
                self.respond(serve(relay.configuration.parent, self.command, target, authorization))
            else:
                self.answer(404)

        def answer(self, status: int, text: str = "") -> None:
            self.respond(Response(status, {"Content-Type": "text/plain; charset=utf-8"}, text.encode()))

        def respond(self, response: Response) -> None:
            self.send_response(response.status)
            for name, value in {**response.headers, "Content-Length": str(len(response.body))}.items():
                self.send_header(name, value)
            # A browser may have left the page meanwhile.
            with suppress(ConnectionError):
                self.end_headers()
                self.wfile.write(b"" if self.command == "HEAD" else response.body)

        def log_message(self, format: str, *args: object) -> None:
            """Logs no request: they come every few seconds."""
            return

    return Handler


def main(configuration: str, folder: str) -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    relay = Relay(Path(configuration), Path(folder))
    server = ThreadingHTTPServer(("127.0.0.1", RELAY_PORT), handler_of(relay))
    for work in (server.serve_forever, relay.keep_comparing):
        threading.Thread(target=work, daemon=True).start()
    relay.keep_delivering()


if __name__ == "__main__":
    main(*sys.argv[1:])

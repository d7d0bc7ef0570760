#!/usr/bin/env python3
# kafka-watcher run PID
# Runs beside a server, whose entry point has the process id PID. Listens on WATCHER_PORT.
# Ends when a deploy changes its files.
# Reports the disk's contents to other servers, and keeps the disk from filling up.
# Pauses a broker that is cut off, and restarts one that was unregistered.
import contextlib
import hmac
import json
import os
import signal
import socketserver
import threading
import time
from pathlib import Path

import kafka_cluster as cluster
import kafka_isolation as isolation
import kafka_logs as logs
import kafka_watchers as watchers
import kafka_write_stop as write_stop
from kafka_cluster import BROKERS, FULL, RECOVERING, WAITING
from kafka_logs import DATA, HOME, METADATA
from kafka_protocol import Message
from kafka_room import RESERVE, Room, size, use_reserve
from node_command import CommandError, main

MEASURE_SECONDS, STOP_SECONDS, RESUME_SECONDS, REGISTRATION_SECONDS = 0.25, 2, 5, 15
REQUEST_BYTES = 16 * 1024 * 1024
ME = cluster.myself()


def stops_producers() -> bool:
    """A broker that is not running uses no more space, so it need not stop producers."""
    return FULL.exists() and not WAITING.exists()


def answer_to(request: Message) -> Message:
    if request["question"] == "room":
        # Containers on one machine may share a file system.
        disk = f"{Path('/proc/sys/kernel/random/boot_id').read_text().strip()} {HOME.stat().st_dev}"
        return {"room": cluster.room(), "disk": disk, "stopsProducers": stops_producers()}
    if request["question"] == "partitions":
        return {"partitions": sorted(logs.partitions_on(DATA))}
    if request["question"] == "ends":
        return {name: logs.log_end(DATA / Path(name).name) for name in request["partitions"]}
    end, ids = logs.metadata_end(DATA), logs.properties_of(DATA)
    return {"end": end, "cluster": ids.get("cluster.id"), "recovers": RECOVERING.exists()}


class Answering(socketserver.StreamRequestHandler):
    timeout = watchers.ANSWER_SECONDS

    def handle(self) -> None:
        # Whoever gets no answer asks again. A segment may go while it is read.
        with contextlib.suppress(OSError, ValueError, LookupError, TypeError):
            request = json.loads(self.rfile.readline(REQUEST_BYTES))
            if not hmac.compare_digest(request["password"], cluster.inner_password()):
                return
            if request["question"] == "metadata-files":
                self.send_metadata()
            else:
                self.send(answer_to(request))

    def send(self, answer: Message) -> None:
        self.wfile.write(json.dumps(answer).encode() + b"\n")

    def send_metadata(self) -> None:
        """Sends the names and sizes of the files, and then their bytes."""
        paths = logs.files_in(DATA / METADATA, f"{logs.SEGMENT}|{logs.SNAPSHOT}")
        sizes = {path: path.stat().st_size for path in paths}
        self.send({path.name: count for path, count in sizes.items()})
        for path, count in sizes.items():
            if count:
                with path.open("rb") as file:
                    self.connection.sendfile(file, 0, count)


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True


def keep_reserve(room: Room) -> None:
    if room.free > room.ample + room.reserve and not (RESERVE.exists() and RESERVE.stat().st_size):
        # Another writer may take the room meanwhile.
        with contextlib.suppress(OSError), RESERVE.open("wb") as file:
            os.posix_fallocate(file.fileno(), 0, room.reserve)
    if ME not in BROKERS and room.free < room.floor // 2:
        use_reserve(room)


def guard_broker(room: Room, entry_point: int) -> None:
    if room.free < room.to_run and not WAITING.exists():
        cluster.tell_waiting(f"stops, since its disk has only {size(room.free)} free", "disk-full")
        os.kill(entry_point, signal.SIGTERM)
        if may_resume():
            resume()
    if room.free < room.limit:
        FULL.touch()
    elif room.free >= room.ample:
        FULL.unlink(missing_ok=True)


def stop_producers() -> None:
    """Renews the stop regularly, since another broker lifts it if it cannot reach this one."""
    while True:
        pause = MEASURE_SECONDS
        if stops_producers():
            with contextlib.suppress(CommandError):
                write_stop.begin(cluster.quorum().connection)
                pause = STOP_SECONDS
        time.sleep(pause)


def may_resume() -> bool:
    with contextlib.suppress(CommandError):
        if not stops_producers() and write_stop.is_on(cluster.quorum().connection):
            told = watchers.answers(BROKERS, "room").values()
            rooms = [Room(*each["room"]) for each in told]
            has_room = any(room.free >= room.limit for room in rooms)
            return has_room and not any(each["stopsProducers"] for each in told)
    return False


def resume() -> None:
    with contextlib.suppress(CommandError):
        write_stop.end(cluster.quorum().connection)


def resume_producers() -> None:
    """Lifts a stop that no broker needs. Checks twice, since a watcher may just be restarting."""
    might = False
    while True:
        time.sleep(RESUME_SECONDS)
        may = may_resume()
        if might and may:
            resume()
        might = may


def is_unregistered() -> bool:
    """A broker answers only after it has registered, and it never registers a second time."""
    with contextlib.suppress(CommandError):
        return ME.id not in cluster.registered(cluster.connect_to_own())
    return False


def restart_when_unregistered(entry_point: int) -> None:
    """The cluster does without such a broker already, so the stop needs no safety check."""
    while True:
        time.sleep(REGISTRATION_SECONDS)
        if is_unregistered():
            cluster.tell_waiting("restarts, since it was unregistered by hand")
            os.kill(entry_point, signal.SIGTERM)


def run(entry_point: str) -> None:
    server = Server((ME.address, int(os.environ["WATCHER_PORT"])), Answering)
    broker_jobs = [
        stop_producers,
        resume_producers,
        lambda: isolation.watch(int(entry_point)),
        lambda: restart_when_unregistered(int(entry_point)),
    ]
    jobs = [server.serve_forever, *(broker_jobs if ME in BROKERS else [])]
    threads = [threading.Thread(target=job, daemon=True) for job in jobs]
    for thread in threads:
        thread.start()
    while all(thread.is_alive() for thread in threads) and not cluster.is_outdated():
        room = cluster.room()
        keep_reserve(room)
        if ME in BROKERS:
            guard_broker(room, int(entry_point))
        time.sleep(MEASURE_SECONDS)


main({"run": run})

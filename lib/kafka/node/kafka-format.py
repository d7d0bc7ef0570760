#!/usr/bin/env python3
# kafka-format ACTION
# Formats an empty disk, but never one whose data the cluster still needs.
#   start         waits until that is safe, and formats; leaves a formatted disk alone
#   accept-loss   lets a waiting broker start empty, although no other broker has some of its partitions;
#                 ends when these have a leader
#
# Controllers found a cluster only when all of them are empty:
#   1. Each makes a random directory id, and tells it to whoever connects to the founding port.
#   2. One that has heard from all others knows the founders. The cluster id is a hash of that list.
#   3. It formats once all others know the founders too.
# A formatted controller tells nothing on that port. An empty one then joins under a new directory id.
# It thus never votes in place of a lost disk.
import base64
import contextlib
import hashlib
import json
import os
import shutil
import socket
import subprocess
import threading
import time
from collections.abc import Callable
from pathlib import Path

import kafka_cluster as cluster
from kafka_cluster import BROKERS, CONTROLLERS, DECLARED, WAITING, Member
from kafka_protocol import Connection, Message, Refusal
from node_command import Answer, Trouble, main, until

DATA = Path("/var/lib/kafka/data")
# A killed format leaves this folder, and no half of DATA.
DRAFT = DATA.with_name("formatting")
FOUNDING = DATA.with_name("founding.json")
LOSS_ACCEPTED = WAITING.with_name("loss-accepted")
BROKER_ID_NOT_REGISTERED = 102
START_SECONDS, ELECTION_SECONDS = 600, 120


def uuid_of(seed: bytes) -> str:
    """Makes an id in Kafka's notation. It never begins with a hyphen."""
    digest = hashlib.sha256(seed).digest()
    return base64.urlsafe_b64encode(bytes([digest[0] & 127]) + digest[1:16]).decode().rstrip("=")


def patiently(attempt: Callable[[], Answer]) -> Answer:
    """Repeats an attempt for ever. Tells each new reason to the log and to readiness checks."""
    told = ""
    while True:
        try:
            return attempt()
        except Trouble as trouble:
            if str(trouble) != told:
                told = str(trouble)
                WAITING.write_text(f"has an empty disk and waits: {told}")
                print(WAITING.read_text(), flush=True)
        time.sleep(0.5)


def cluster_id(controller: Connection) -> str:
    return str(controller.ask("DescribeCluster", EndpointType=2)["ClusterId"])


class Founding:
    """The part of one empty controller in the founding."""

    def __init__(self) -> None:
        self.me = cluster.myself()
        self.others = [each for each in CONTROLLERS if each != self.me]
        self.informed: set[Member] = set()
        if FOUNDING.exists():
            self.state: Message = json.loads(FOUNDING.read_text())
        else:
            self.keep({"directory": uuid_of(os.urandom(16)), "founders": ""})
        listener = socket.create_server((self.me.address, DECLARED["foundingPort"]))
        threading.Thread(target=self.serve, args=[listener], daemon=True).start()

    def keep(self, state: Message) -> None:
        draft = FOUNDING.with_suffix(".new")
        with draft.open("w") as file:
            json.dump(state, file)
            file.flush()
            os.fsync(file.fileno())
        draft.replace(FOUNDING)
        self.state = state

    def serve(self, listener: socket.socket) -> None:
        while True:
            with contextlib.suppress(OSError), listener.accept()[0] as peer:
                peer.sendall(json.dumps(self.state).encode())

    def states(self) -> dict[Member, Message]:
        """Asks the other controllers. Only empty ones answer."""
        states = {}
        for other in self.others:
            port = other.address, DECLARED["foundingPort"]
            with contextlib.suppress(OSError, ValueError), socket.create_connection(port, 2) as peer:
                states[other] = json.load(peer.makefile())
        return states

    def options(self) -> list[str]:
        """Returns the options of the format, once it is safe."""
        states = self.states()
        if not self.state["founders"]:
            founders = self.founders_in(states)
            if not founders:
                silent = cluster.some(each.host for each in self.others if each not in states)
                with contextlib.suppress(Trouble):
                    return [
                        "--cluster-id",
                        cluster_id(cluster.quorum().connection),
                        "--no-initial-controllers",
                    ]
                raise Trouble(f"no controller is active, and {silent or 'another one'} may have metadata")
            self.keep({**self.state, "founders": founders})
        founders = self.state["founders"]
        self.informed |= {each for each in self.others if self.needs_no_more(each, states.get(each))}
        if uninformed := [each.host for each in self.others if each not in self.informed]:
            raise Trouble(f"{cluster.some(uninformed)} must learn the founders of the cluster")
        version = ["--release-version", DECLARED["metadataVersion"]] if "metadataVersion" in DECLARED else []
        return ["--cluster-id", uuid_of(founders.encode()), "--initial-controllers", founders, *version]

    def founders_in(self, states: dict[Member, Message]) -> str:
        known = [str(state["founders"]) for state in states.values() if state["founders"]]
        if known:
            return next((each for each in known if self.state["directory"] in each), "")
        if len(states) < len(self.others):
            return ""
        everybody = sorted({**states, self.me: self.state}.items())
        return ",".join(f"{one.id}@{one.address}:{one.port}:{state['directory']}" for one, state in everybody)

    def needs_no_more(self, other: Member, state: Message | None) -> bool:
        """Tells whether a controller knows the founders, runs already, or has lost its disk since."""
        if state is not None:
            return bool(state["founders"]) or state["directory"] not in self.state["founders"]
        with contextlib.suppress(OSError), socket.create_connection((other.address, other.port), 2):
            return True
        return False


def is_registered(controller: Connection, broker: Member) -> bool:
    """Asks by a change of nothing, since controllers list no brokers."""
    change = cluster.config_change(cluster.BROKER, str(broker.id), {})
    try:
        controller.ask("IncrementalAlterConfigs", Resources=[change], ValidateOnly=True)
    except Refusal as refusal:
        if refusal.code != BROKER_ID_NOT_REGISTERED:
            raise
        return False
    return True


def broker_options() -> list[str]:
    """Returns the options of the format, once other brokers lead all partitions of the former disk."""
    me, controller = cluster.myself(), cluster.quorum().connection
    if is_registered(controller, me) and not LOSS_ACCEPTED.exists():
        way = "attach its disk, start the other brokers, or run /opt/brokers/bin/kafka-format accept-loss"
        try:
            partitions = cluster.first_answer(set(BROKERS) - {me}, cluster.partitions, "")
        except Trouble:
            raise Trouble(f"it has had data, and no other broker answers: {way}") from None
        if needed := [each for each in partitions if me.id in each.replicas and each.leader in (-1, me.id)]:
            raise Trouble(f"no other broker leads {cluster.some(needed)}: {way}")
    return ["--cluster-id", cluster_id(controller)]


def start() -> None:
    if not (DATA / "meta.properties").exists():
        if DATA.exists() and any(DATA.iterdir()):
            raise Trouble(f"{DATA} has files but no meta.properties: restore that file, or empty the folder")
        format_with(patiently(Founding().options if cluster.myself() in CONTROLLERS else broker_options))
    for path in FOUNDING, WAITING, LOSS_ACCEPTED:
        path.unlink(missing_ok=True)


def format_with(options: list[str]) -> None:
    WAITING.write_text("formats its disk")
    shutil.rmtree(DRAFT, ignore_errors=True)
    # The last line of a property counts.
    properties = f"{cluster.PROPERTIES.read_text()}log.dirs={DRAFT}\n"
    command = [*cluster.JAVA_TOOL, "kafka.tools.StorageTool", "format", "--config", "/dev/stdin", *options]
    if subprocess.run(command, input=properties, text=True, check=False).returncode:
        raise SystemExit(1)
    subprocess.run(["chown", "-R", "kafka:", DRAFT], check=True)
    DRAFT.replace(DATA)


def accept_loss() -> None:
    if not WAITING.exists() or cluster.myself() not in BROKERS:
        raise Trouble("only a broker that waits with an empty disk can accept a loss")
    LOSS_ACCEPTED.touch()
    print("the broker starts with an empty disk", flush=True)
    until(START_SECONDS, cluster.myself().connect)
    until(ELECTION_SECONDS, assert_led)
    print("all its partitions have a leader")


def assert_led() -> None:
    """Asks for an election. Kafka holds none if the broker serves before it has told of its new disk."""
    me = cluster.myself()
    broker = me.connect()
    if orphans := [each for each in cluster.partitions(broker) if me.id in each.replicas and each.leader < 0]:
        cluster.elect(broker, orphans)
        raise Trouble(f"no broker leads {cluster.some(orphans)}: start the other brokers with a replica")


main({"start": start, "accept-loss": accept_loss})

"""Knows the declared members of the ensemble, and asks its servers."""

import json
import os
import socket
import ssl
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from node_command import Answer
from zookeeper_start_rules import Declared, Members, Membership, Roll, value_in

HOME = Path("/var/lib/zookeeper")
# The delivered settings, and the copy that the server runs with and rewrites.
SETTINGS = Path("/etc/zookeeper/zoo.cfg")
RUNNING = HOME / "zoo.cfg"
DECLARED = Path("/etc/zookeeper/ensemble.json")
# Lets a server with an empty disk vote. The server removes it.
MAY_VOTE = HOME / "data/initialize"
# Has the version of a membership that lists this member at a previous address, and that address.
MOVED = HOME / "moved"
# Says why the server has not been started yet.
WAITING = Path("/run/zookeeper/waiting")
MY_ID = int(os.environ["SERVER_ID"])
ANSWER_SECONDS = 3
SERVING_MODES = "leader", "follower", "observer"


def declared() -> Declared:
    """Reads the file anew, since a deploy replaces it beside running scripts."""
    told = json.loads(DECLARED.read_text())
    members = told["members"]
    addresses = {each["id"]: each["address"] for each in members}
    return Declared(addresses, {each["id"]: each["host"] for each in members}, told["ports"])


def java(*words: str) -> list[str]:
    """Returns the command that runs one of ZooKeeper's tools without a log."""
    return [
        *["java", "-Xmx64m", "-XX:TieredStopAtLevel=1", "-cp", "/opt/zookeeper/lib/*"],
        *["--enable-native-access=ALL-UNNAMED", "-Dsun.misc.unsafe.memory.access=allow"],
        "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
        "-Dslf4j.internal.verbosity=ERROR",
        *words,
    ]


def format_membership(membership: Membership) -> list[str]:
    """Leaves out the client port, so that a change of TLS is no change of the membership."""
    ports = declared().ports
    servers = [
        f"server.{each}={address}:{ports['quorum']}:{ports['election']}"
        + ":observer" * (each in membership.observers)
        for each, address in sorted(membership.members.items())
    ]
    return [*servers, *membership.weights]


def exchange(address: str, port: int, word: str, tls: bool = False) -> str:
    """Returns the answer to a four-letter word. A TLS port stays silent, as it waits for a longer header."""
    try:
        connection = socket.create_connection((address, port), ANSWER_SECONDS)
    except OSError:
        return ""
    answer = b""
    try:
        if tls:
            # The words are public, and the certificate need not name the address.
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
            connection = context.wrap_socket(connection)
        connection.sendall(word.encode())
        while part := connection.recv(4096):
            answer += part
    except TimeoutError:
        return ""
    except OSError:
        # The other side may reset the connection after its answer.
        pass
    finally:
        connection.close()
    return answer.decode(errors="replace")


def ask(address: str, word: str) -> str:
    """Sends a four-letter word to a server. During a roll-out it may differ from this one in TLS."""
    port, secure = declared().ports["clients"], "\nsecureClientPort=" in SETTINGS.read_text()
    return exchange(address, port, word, secure) or exchange(address, port, word, not secure)


def local_port() -> int:
    return int(value_in(RUNNING.read_text(), "clientPort"))


def ask_myself(word: str) -> str:
    return exchange("127.0.0.1", local_port(), word) if RUNNING.exists() else ""


def from_each(members: Members, question: Callable[[str], Answer]) -> dict[int, Answer]:
    with ThreadPoolExecutor() as pool:
        return dict(zip(members, pool.map(question, members.values()), strict=True))


def serving(members: Members) -> Members:
    """Keeps those that lead, or that have the leader's data and follow it."""
    modes = from_each(members, lambda address: value_in(ask(address, "srvr"), "Mode"))
    return {each: address for each, address in members.items() if modes[each] in SERVING_MODES}


def call_roll() -> Roll:
    told = declared()
    others = {each: address for each, address in told.members.items() if each != MY_ID}
    states = from_each(others, lambda address: exchange(address, told.ports["founding"], ""))
    rest = {each: address for each, address in others.items() if not states[each]}
    answers = from_each(rest, lambda address: ask(address, "conf"))
    return Roll(
        empty=others.keys() - rest.keys(),
        bootstrapping={each for each, state in states.items() if state == "founder"},
        running={each: conf for each, conf in answers.items() if conf},
        silent={each for each, conf in answers.items() if not conf},
    )


def replace(path: Path, text: str, mode: int = 0o644) -> None:
    """Writes a file so that a crash leaves the old or the new text."""
    draft = path.with_name(f"{path.name}.new")
    with open(os.open(draft, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, mode), "w") as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())
    owner = path.parent.stat()
    os.chown(draft, owner.st_uid, owner.st_gid)
    draft.replace(path)

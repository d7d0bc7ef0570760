"""Knows the declared members of the ensemble, and asks its servers."""

import json
import os
import re
import socket
import ssl
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

from node_command import Answer, Trouble

HOME = Path("/var/lib/zookeeper")
# The delivered settings, and the copy that the server runs with and rewrites.
SETTINGS = Path("/etc/zookeeper/zoo.cfg")
RUNNING = HOME / "zoo.cfg"
DECLARED = Path("/etc/zookeeper/ensemble.json")
# Lets a server with an empty disk vote. The server removes it.
MAY_VOTE = HOME / "data/initialize"
# Has the version of a membership that lists this member at a former address, and that address.
MOVED = HOME / "moved"
# Says why the server has not been started yet.
WAITING = Path("/run/zookeeper/waiting")
MY_ID = int(os.environ["SERVER_ID"])
ANSWER_SECONDS = 3

# Addresses by server id.
Members = dict[int, str]


class Declared(NamedTuple):
    members: Members
    hosts: dict[int, str]
    ports: dict[str, int]

    def names(self, ids: Iterable[int]) -> str:
        return ", ".join(self.hosts.get(each, f"server {each}") for each in sorted(ids))


class Membership(NamedTuple):
    voters: Members
    version: str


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
        "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
        "-Dslf4j.internal.verbosity=ERROR",
        *words,
    ]


def server_lines(members: Members) -> list[str]:
    """Leaves out the client port, so that a change of TLS is no change of the membership."""
    ports = declared().ports
    return [f"server.{n}={members[n]}:{ports['quorum']}:{ports['election']}" for n in sorted(members)]


def members_in(text: str) -> Members:
    return {int(each): address for each, address in re.findall(r"(?m)^server\.(\d+)=([^:]+):", text)}


def value_in(text: str, name: str) -> str:
    found = re.search(rf"(?m)^{name}(?:=|: )(.*)$", text)
    return found[1] if found else ""


def exchange(address: str, port: int, word: str, tls: bool = False) -> str:
    """Returns the answer to a word. A port with TLS stays silent, since a word is shorter than its header."""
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
    return {each: address for each, address in members.items() if modes[each] in ("leader", "follower")}


class Roll(NamedTuple):
    """Sorts the other declared members by what they tell."""

    # Those that wait with an empty disk, and those among them that may vote.
    empty: set[int]
    founders: set[int]
    # The answers to `conf` of those whose server runs.
    running: dict[int, str]
    silent: set[int]

    def membership(self) -> Membership | None:
        """Returns the newest membership of the ensemble, if a member serves."""
        known = [membership_in(conf) for conf in self.running.values() if members_in(conf)]
        return max(known, key=lambda each: int(each.version or "0", 16), default=None)

    def lacks_vote(self) -> bool:
        """Tells whether the members with data are no majority without an empty one."""
        members = len(self.empty) + len(self.running) + len(self.silent) + 1
        return bool(self.running) and 2 * (len(self.running) + len(self.founders)) <= members


def call_roll() -> Roll:
    told = declared()
    others = {each: address for each, address in told.members.items() if each != MY_ID}
    states = from_each(others, lambda address: exchange(address, told.ports["founding"], ""))
    rest = {each: address for each, address in others.items() if not states[each]}
    answers = from_each(rest, lambda address: ask(address, "conf"))
    return Roll(
        empty=others.keys() - rest.keys(),
        founders={each for each, state in states.items() if state == "founder"},
        running={each: conf for each, conf in answers.items() if conf},
        silent={each for each, conf in answers.items() if not conf},
    )


def membership_in(conf: str) -> Membership:
    if not (voters := members_in(conf)):
        raise Trouble("this member has no leader")
    return Membership(voters, value_in(conf, "version"))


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

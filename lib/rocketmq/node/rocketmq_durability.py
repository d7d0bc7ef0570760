"""Compares the running settings that protect confirmed messages, or name other servers, with the code."""

import contextlib
from collections.abc import Collection, Iterable, Iterator, Mapping
from functools import partial

import rocketmq_remoting as remoting
from drift_lines import format_durability, format_members
from rocketmq_fixes import Difference
from rocketmq_remoting import CLUSTER, Trouble

Settings = Mapping[str, str]
# None stands for a value with trailing text, which a broker may or may not have read.
Declared = Mapping[str, str | None]

CONFIGURE_CONTROLLER, CONTROLLER_SETTINGS = 1009, 1010
# RocketMQ's defaults of the settings for which a higher value is safer, and of those for which a lower is.
HIGHER_IS_SAFER = {
    "allAckInSyncStateSet": "false",
    "enableControllerMode": "false",
    "flushDiskType": "ASYNC_FLUSH",
    "inSyncReplicas": "1",
    "minInSyncReplicas": "1",
    "timerEnableRetryUntilSuccess": "false",
}
LOWER_IS_SAFER = {
    "asyncLearner": "false",
    "cleanFileForciblyEnable": "true",
    "duplicationEnable": "false",
    "enableAutoInSyncReplicas": "false",
    "flushCommitLogLeastPages": "4",
    "flushIntervalCommitLog": "500",
    "skipWhenCKRePutReachMaxTimes": "false",
    "syncFromLastFile": "false",
    "timerSkipUnknownError": "false",
}
SERVER_LISTS = {"namesrvAddr": "nameServers", "controllerAddr": "controllers"}


def rank(value: str) -> int:
    return int(value) if value.lstrip("-").isdecimal() else int(value in ("true", "SYNC_FLUSH"))


def describe(address: str, name: str, running: str, declared: str) -> str:
    place = remoting.name_broker(address)
    return f"{name} of {place} is {running or 'empty'}, but the code declares {declared}"


def find_role(address: str, running: Settings, declared: Declared) -> str | None:
    """Returns the role that a broker should have. An elected one may keep its own during an election."""
    group = remoting.group_of(address)
    if not CLUSTER["controllers"]:
        return declared.get("brokerRole") if remoting.master_of(group) == address else "SLAVE"
    is_master = running.get("brokerId") == "0"
    role = "SYNC_MASTER" if is_master else "SLAVE"
    with contextlib.suppress(OSError, Trouble):
        if running.get("brokerRole", role) != role and is_master == (remoting.master_of(group) == address):
            return role
    return None


def compare_durability(address: str, running: Settings, declared: Declared) -> Iterator[Difference]:
    defaults = HIGHER_IS_SAFER | LOWER_IS_SAFER
    wanted = {name: declared.get(name, default) for name, default in defaults.items()}
    wanted["brokerRole"] = find_role(address, running, declared)
    for name, value in wanted.items():
        if value is None or running.get(name, value) == value:
            continue
        line = describe(address, name, running[name], value)
        # A broker chooses its flush service at its start, and fails every write with the wrong one.
        if name == "flushDiskType" and running.get("startedFlushDiskType", value) != value:
            yield Difference(f"{line}: deploy, to restart it")
            continue
        if name == "brokerRole" or (rank(running[name]) < rank(value)) == (name in HIGHER_IS_SAFER):
            line = format_durability(name, line)
        yield Difference(line, partial(remoting.configure, address, f"{name}={value}"))


def compare_members(address: str, running: Settings) -> Iterator[Difference]:
    group = remoting.group_of(address)
    wanted = {name: ";".join(CLUSTER[servers].values()) for name, servers in SERVER_LISTS.items()}
    if not CLUSTER["controllers"]:
        members = list(remoting.members(group).values())
        del wanted["controllerAddr"]
        wanted |= {"brokerId": str(members.index(address)), "totalReplicas": str(len(members))}
    for name, value in wanted.items():
        if set(running.get(name, value).split(";")) != set(value.split(";")):
            line = format_members(f"broker group {group}", describe(address, name, running[name], value))
            yield Difference(line, partial(remoting.configure, address, f"{name}={value}"))


def compare_controller(host: str, address: str) -> Iterator[Difference]:
    name = "enableElectUncleanMaster"
    with contextlib.suppress(OSError):
        if remoting.parse_settings(remoting.ask(address, CONTROLLER_SETTINGS)[1]).get(name) == "true":
            sentence = f"{name} of the controller on {host} is true, but the code declares false"
            revert = partial(remoting.told, address, CONFIGURE_CONTROLLER, body=f"{name}=false".encode())
            yield Difference(format_durability(name, sentence), revert)


def compare(addresses: Iterable[str], declared: Declared, down: Collection[str] = ()) -> Iterator[Difference]:
    for address in addresses:
        running = remoting.parse_settings(remoting.read_settings(address))
        yield from compare_members(address, running)
        yield from compare_durability(address, running, declared)
    for host, address in CLUSTER["controllers"].items():
        if host not in down:
            yield from compare_controller(host, address)


def find_missing_servers(addresses: Iterable[str]) -> Iterator[Difference]:
    """Only adds servers to a broker's lists, since a roll-out may not have reached that broker yet."""
    for address in addresses:
        running = remoting.parse_settings(remoting.read_settings(address))
        for name, servers in SERVER_LISTS.items():
            declared, listed = list(CLUSTER[servers].values()), running.get(name, "").split(";")
            if name in running and set(declared) - set(listed):
                value = ";".join(dict.fromkeys(filter(None, declared + listed)))
                line = describe(address, name, running[name], ";".join(declared))
                yield Difference(line, partial(remoting.configure, address, f"{name}={value}"))

"""Compares the members that the controllers and the name servers know with the declared ones."""

import contextlib
import json
import string
from collections.abc import Collection, Iterator
from functools import partial

import rocketmq_remoting as remoting
from drift_lines import format_members
from rocketmq_fixes import Difference
from rocketmq_remoting import CLUSTER, Told, Trouble

UNREGISTER, FORGET, TAKE_ID = 104, 1011, 1013
# Controllers cannot list their groups, so they are asked for every name that a cluster can have.
GROUP_NAMES = [f"broker-{letter}" for letter in string.ascii_lowercase]


def list_declared(group: str) -> list[str]:
    return list(CLUSTER["groups"].get(group, {}).values())


def list_replicas(record: Told) -> list[Told]:
    return [*record.get("inSyncReplicas", []), *record.get("notInSyncReplicas", [])]


def name_group(group: str) -> Told:
    return {"clusterName": CLUSTER["name"], "brokerName": group}


def report(group: str, sentence: str) -> str:
    return format_members(f"broker group {group}", sentence)


def report_running(group: str, address: str) -> str:
    sentence = f"a broker of {group} runs at {address}, but the code does not declare it"
    return report(group, f"{sentence}: deploy, or stop it if it was started by hand")


def read_records(down: Collection[str] = ()) -> Told:
    with contextlib.suppress(OSError, Trouble):
        names = json.dumps(list(dict.fromkeys([*CLUSTER["groups"], *GROUP_NAMES]))).encode()
        answer = remoting.told(remoting.controller(down), remoting.IN_SYNC, body=names)
        return dict(answer.get("replicasInfoTable", {}))
    return {}


def forget_group(group: str) -> None:
    remoting.told(remoting.controller(), FORGET, {**name_group(group), "isCleanLivingBroker": True})


def forget_replica(group: str, number: int) -> None:
    """Lets the master drop it first. A master does not learn of this request, and would wait for it."""

    def is_dropped() -> bool:
        return number not in [each["brokerId"] for each in remoting.copies(group)["inSyncReplicas"]]

    remoting.until(60, f"the master of {group} no longer waits for replica {number}", is_dropped)
    fields = {**name_group(group), "brokerControllerIdsToClean": number, "isCleanLivingBroker": False}
    remoting.told(remoting.controller(), FORGET, fields)


def compare_replicas(group: str, record: Told) -> Iterator[Difference]:
    declared, replicas = list_declared(group), list_replicas(record)
    if not declared and not any(each["alive"] for each in replicas):
        sentence = f"the controllers know {group}, but the code does not declare it"
        yield Difference(report(group, sentence), partial(forget_group, group))
        return
    for replica in replicas:
        address = replica["brokerAddress"]
        if address in declared:
            continue
        if replica["alive"]:
            yield Difference(report_running(group, address))
        else:
            sentence = f"the controllers count {address} as a replica of {group}, but the code does not"
            yield Difference(report(group, sentence), partial(forget_replica, group, replica["brokerId"]))


def find_forgotten_id(address: str, record: Told) -> int | None:
    """Returns the id of a running slave that can be registered again without a restart."""
    with contextlib.suppress(OSError, Trouble):
        if remoting.is_forgotten(record, address):
            # It is -1 until the controllers have given the broker an id and a role.
            number = int(remoting.parse_settings(remoting.read_settings(address))["brokerId"])
            if number > 0 and number not in [each["brokerId"] for each in list_replicas(record)]:
                return number
    return None


def readmit(group: str, address: str, number: int) -> None:
    claim = {"appliedBrokerId": number, "registerCheckCode": f"{address};0"}
    remoting.told(remoting.controller(), TAKE_ID, name_group(group) | claim)


def find_forgotten(running: Collection[str], records: Told) -> Iterator[Difference]:
    """A group that the controllers do not know at all needs `recover`, as its brokers' status says."""
    for group, record in records.items():
        for address in list_declared(group):
            if address in running and (number := find_forgotten_id(address, record)):
                sentence = f"the controllers have forgotten {remoting.name_broker(address)}"
                yield Difference(report(group, sentence), partial(readmit, group, address, number))


def compare_peers(host: str, address: str) -> Iterator[Difference]:
    with contextlib.suppress(OSError, Trouble):
        peers = remoting.told(address, remoting.CONTROLLER_INFO).get("peers", "").split(";")
        known = sorted(peer.partition(":")[2] for peer in peers if peer)
        declared = sorted(CLUSTER["controllers"].values())
        if known and known != declared:
            sentence = (
                f"the controller on {host} has the peers {', '.join(known)}, "
                f"but the code declares {', '.join(declared)}: restart {host}"
            )
            yield Difference(format_members("the controllers", sentence))


def compare_routes(host: str, name_server: str) -> Iterator[Difference]:
    """A declared broker that a name server does not know is a matter of health."""
    for group, brokers in remoting.list_registered(name_server).items():
        for number, address in brokers.items():
            if address in list_declared(group):
                continue
            if remoting.listens(address):
                yield Difference(report_running(group, address))
                continue
            sentence = f"the name server of {host} routes {group} to the undeclared broker {address}"
            fields = {**name_group(group), "brokerAddr": address, "brokerId": number}
            yield Difference(report(group, sentence), partial(remoting.told, name_server, UNREGISTER, fields))


def compare(running: Collection[str], down: Collection[str] = ()) -> Iterator[Difference]:
    """Takes the brokers that run, and the hosts whose name server does not."""
    records = read_records(down)
    yield from find_forgotten(running, records)
    for group, record in records.items():
        yield from compare_replicas(group, record)
    for servers, compare_server in ("controllers", compare_peers), ("nameServers", compare_routes):
        for host, address in CLUSTER[servers].items():
            if host not in down:
                yield from compare_server(host, address)


def forget_former_ids() -> None:
    """A broker with a new disk has a new id. Its former one is no drift, since it names no other member."""
    for group, record in read_records().items():
        current = [each["brokerAddress"] for each in record["inSyncReplicas"] if each["alive"]]
        for replica in record.get("notInSyncReplicas", []):
            if replica["brokerAddress"] in current and not replica["alive"]:
                forget_replica(group, replica["brokerId"])


def await_routes() -> None:
    """A broker reads a changed list of name servers every two minutes, and registers every 30 s."""

    def are_registered() -> bool:
        return all(
            set(remoting.brokers()) <= remoting.find_registered(name_server)
            for name_server in CLUSTER["nameServers"].values()
        )

    remoting.until(240, "all brokers are registered at all name servers", are_registered)

from collections.abc import Callable, Collection
from dataclasses import dataclass, field
from typing import Any

from decision_table import Case
from fake_node import Ends, Json, Outcome
from fake_rocketmq import address_of, describe_routes, host_of
from rocketmq_removal_cases import Broker

COVERS = {"rocketmq_members": "*", "rocketmq_durability": "*", "rocketmq_fixes": "*"}
HOSTS, STRANGER = (1, 2, 3), address_of(4)
UNCHANGED = Outcome(0, "", [])


def list_servers(server: str, hosts: Collection[int] = HOSTS) -> str:
    return ";".join(address_of(host, server) for host in hosts)


def replica(number: int, host: int = 0, is_alive: bool = True) -> Json:
    return {"brokerId": number, "brokerAddress": address_of(host or number), "alive": is_alive}


def record(in_sync: Collection[Json] = (), others: Collection[Json] = (), **fields: object) -> Json:
    master = {"masterAddress": address_of(1), "masterEpoch": 1}
    return master | {"inSyncReplicas": list(in_sync), "notInSyncReplicas": list(others), **fields}


ALL = [replica(host) for host in HOSTS]
ELECTED = {"allAckInSyncStateSet": "true", "minInSyncReplicas": "2", "flushDiskType": "SYNC_FLUSH"}
FIXED = {"brokerRole": "SYNC_MASTER", "inSyncReplicas": "2"}


@dataclass
class Cluster(Broker):
    replicas: int = 3
    controllers: int = 3
    declared: Json = field(default_factory=lambda: ELECTED)
    # The settings that differ from the code, by host.
    by_hand: dict[int, Json] = field(default_factory=dict)
    records: Json = field(default_factory=lambda: {"a": record(ALL)})
    # The routes of the first name server, in addition to the declared ones.
    routes: Json = field(default_factory=lambda: describe_routes({}))
    # Whether only the first name server knows the brokers.
    is_unregistered: bool = False
    peers: Collection[int] = HOSTS
    unclean: Collection[int] = ()

    def list_settings(self, host: int) -> Json:
        number = host - 1 if host == 1 or not self.controllers else host
        return {
            **self.declared,
            "brokerId": number,
            "brokerRole": "SLAVE" if number else "SYNC_MASTER",
            "totalReplicas": 1 if self.controllers else 3,
            "namesrvAddr": list_servers("name-server"),
            "controllerAddr": list_servers("controller") if self.controllers else "",
            **self.by_hand.get(host, {}),
        }

    def answer(self, address: str, request: str, fields: Json, body: bytes) -> object:
        host = host_of(address)
        match request:
            case "settings":
                return "".join(
                    f"{name}={value}\n" for name, value in self.list_settings(host).items()
                ).encode()
            case "controller settings":
                return f"enableElectUncleanMaster={str(host in self.unclean).lower()}".encode()
            case "controller":
                peers = "".join(f"mq_{each}:{address_of(each, 'controller')};" for each in self.peers)
                return {"controllerLeaderAddress": address, "peers": peers}
            case "replicas":
                return {"replicasInfoTable": self.records}
            case "epochs":
                return {"epochList": [{"epoch": each, "startOffset": 0} for each in (0, 1)]}
            case "replication":
                return {"haConnectionInfo": [{"addr": address_of(n), "inSync": False} for n in (2, 3)]}
            case "routes":
                own = describe_routes(
                    {"a": [address_of(n) for n in HOSTS if host == 1 or not self.is_unregistered]}
                )
                more = self.routes["brokerAddrTable"] if host == 1 else {}
                return {"brokerAddrTable": own["brokerAddrTable"] | more}
            case "configure" | "configure controller" if b"Permission" not in body:
                self.effects.append(f"{body.decode()} on {host}")
            case "forget group":
                self.effects.append(
                    f"forget {fields.get('brokerControllerIdsToClean', fields['brokerName'])}"
                )
            case "unregister":
                self.effects.append(f"unregister {fields['brokerAddr']}")
            case "take id":
                self.effects.append(f"register {fields['appliedBrokerId']}")
        return super().answer(address, request, fields, body)


def run(action: str = "", only: str = "", **state: Any) -> Callable[[], Outcome]:
    def deploy() -> Outcome:
        cluster = Cluster(environment={"ONLY_USERS": only}, **state)
        cluster.stored["topics"]["cdktf-brokers-probe"] = {"topicName": "cdktf-brokers-probe"}
        return cluster.deploy({"durability": cluster.declared}, action)

    return deploy


def drift(**state: Any) -> Callable[[], list[str]]:
    return lambda: run("drift", **state)().output.splitlines()


def members(sentence: str, group: str = "a") -> list[str]:
    return [f"members\tbroker group {group}\t{sentence}"]


def differs(name: str, running: object, declared: object, host: int = 1) -> str:
    return f"{name} of a on mq-{host} is {running}, but the code declares {declared}"


def reports(name: str, running: str, declared: str, host: int = 1, /, **state: Any) -> tuple[Any, list[str]]:
    line = f"durability\t{name}\t{differs(name, running, declared, host)}"
    return drift(by_hand={host: {name: running}}, **state), [line]


def with_group(*replicas: Json) -> Json:
    return {"a": record(ALL), "broker-b": record(replicas)}


REMOVED, REPLACED = (
    {"a": record(ALL, [replica(4, is_alive=False)])},
    {"a": record(ALL, [replica(9, 2, False)])},
)
FORGOTTEN = {"a": record([replica(1), replica(3)])}
RUNS = (
    f"a broker of a runs at {STRANGER}, but the code does not declare it: "
    "deploy, or stop it if it was started by hand"
)
OTHER_GROUP = describe_routes({"b": [STRANGER]})
OF_FIXED: Json = {"controllers": 0, "declared": FIXED}
NO_ACKS, DEGRADED = {1: {"allAckInSyncStateSet": "false"}}, "degraded mq-3"
ONE_NAME_SERVER = {2: {"namesrvAddr": list_servers("name-server", [1, 4])}}

CASES: list[Case] = [
    ("a cluster that matches the code has no drift", drift(), []),
    ("nor with fixed masters", drift(**OF_FIXED), []),
    ("a deploy leaves it alone", run(), UNCHANGED),
    (
        "a host that is down is no drift",
        drift(down=[3], records={"a": record(ALL[:2], [replica(3, 3, False)])}),
        [],
    ),
    ("nor are controllers that do not answer", drift(rejected=["controller"]), []),
    ("nor is a controller that waits", drift(peers=[]), []),
    (
        "a removed replica is reported",
        drift(records=REMOVED),
        members(f"the controllers count {STRANGER} as a replica of a, but the code does not"),
    ),
    ("a deploy removes it", run(records=REMOVED), Ends(0, "fixed: the controllers count", "forget 4")),
    (
        "but not while its master waits for it",
        run(records={"a": record([*ALL, replica(4, is_alive=False)])}),
        Ends(1, "no longer waits for replica 4"),
    ),
    (
        "nor while it runs",
        run(records={"a": record(ALL, [replica(4)])}),
        Outcome(0, f"Warning: {RUNS}\n", []),
    ),
    (
        "a removed group is forgotten",
        run(records=with_group(replica(4, is_alive=False))),
        Ends(0, "", "forget broker-b"),
    ),
    (
        "unless one of its brokers runs",
        drift(records=with_group(replica(4), replica(5, is_alive=False))),
        [
            *members(RUNS.replace("of a", "of broker-b"), "broker-b"),
            *members(
                f"the controllers count {address_of(5)} as a replica of broker-b, but the code does not",
                "broker-b",
            ),
        ],
    ),
    (
        "a declared group without a live broker is not",
        drift(down=[2, 3], records={"a": record([replica(1, 1, False)])}),
        [],
    ),
    ("the id of a lost disk is no drift", drift(records=REPLACED), []),
    ("a deploy removes it too", run(records=REPLACED), Outcome(0, "", ["forget 9"])),
    (
        "but not the id of a broker that is down",
        run(records={"a": record(ALL[:2], [replica(3, 3, False)])}),
        UNCHANGED,
    ),
    (
        "a forgotten replica is reported",
        drift(records=FORGOTTEN),
        members("the controllers have forgotten a on mq-2"),
    ),
    ("a deploy registers it again", run(records=FORGOTTEN), Ends(0, "", "register 2")),
    ("so does a degraded one", run(DEGRADED, records=FORGOTTEN), Ends(0, "", "register 2")),
    (
        "a broker that has no id yet is not forgotten",
        drift(records=FORGOTTEN, by_hand={2: {"brokerId": -1}}),
        [],
    ),
    ("nor one whose id another has", drift(records=FORGOTTEN, by_hand={2: {"brokerId": 3}}), []),
    ("nor one of a newer epoch", drift(records={"a": FORGOTTEN["a"] | {"masterEpoch": 0}}), []),
    (
        "other peers of a controller are reported",
        run("drift", peers=[1, 2]),
        Ends(0, "members\tthe controllers\t"),
    ),
    (
        "a route to a removed broker is deleted",
        run(routes=OTHER_GROUP, down=[4], **OF_FIXED),
        Ends(0, "routes b to the undeclared broker", f"unregister {STRANGER}"),
    ),
    ("but not that of a running one", run(routes=OTHER_GROUP), Ends(0, "Warning: a broker of b runs")),
    (
        "another cluster may use the name servers",
        drift(routes=describe_routes({"b": [STRANGER]}, "other")),
        [],
    ),
    (
        "a broker's list of controllers is reported",
        drift(by_hand={2: {"controllerAddr": ""}}),
        members(differs("controllerAddr", "empty", list_servers("controller"), 2)),
    ),
    (
        "its order does not matter",
        drift(by_hand={2: {"controllerAddr": list_servers("controller", [3, 2, 1])}}),
        [],
    ),
    (
        "a deploy reverts the name servers",
        run(by_hand=ONE_NAME_SERVER),
        Ends(0, "", f"namesrvAddr={list_servers('name-server')} on 2"),
    ),
    (
        "and waits for the routes",
        run(by_hand=ONE_NAME_SERVER, is_unregistered=True, max_seconds=300),
        Ends(1, "are registered", f"namesrvAddr={list_servers('name-server')} on 2"),
    ),
    (
        "a degraded deploy only adds to them",
        run(DEGRADED, by_hand=ONE_NAME_SERVER),
        Ends(0, "", f"namesrvAddr={list_servers('name-server', [1, 2, 3, 4])} on 2"),
    ),
    (
        "the id of a fixed slave is reported",
        drift(by_hand={2: {"brokerId": 0}}, **OF_FIXED),
        members(differs("brokerId", 0, 1, 2)),
    ),
    ("acknowledgements that are turned off are reported", *reports("allAckInSyncStateSet", "false", "true")),
    ("so are fewer replicas", *reports("minInSyncReplicas", "1", "2")),
    ("asynchronous flushes", *reports("flushDiskType", "ASYNC_FLUSH", "SYNC_FLUSH")),
    ("rarer flushes than by default", *reports("flushIntervalCommitLog", "60000", "500")),
    ("an asynchronous master", *reports("brokerRole", "ASYNC_MASTER", "SYNC_MASTER")),
    ("also a fixed one", *reports("brokerRole", "ASYNC_MASTER", "SYNC_MASTER", **OF_FIXED)),
    ("and a slave that acts as master", *reports("brokerRole", "SYNC_MASTER", "SLAVE", 2)),
    ("a role during an election is not", drift(by_hand={2: {"brokerId": 0}}), []),
    (
        "a safer value is ordinary drift",
        drift(by_hand={1: {"minInSyncReplicas": 3}}),
        [differs("minInSyncReplicas", 3, 2)],
    ),
    ("a value that a broker may ignore is not compared", drift(declared={"minInSyncReplicas": None}), []),
    (
        "a deploy reverts a setting",
        run(by_hand=NO_ACKS),
        Ends(0, "fixed: allAck", "allAckInSyncStateSet=true on 1"),
    ),
    ("a degraded one does not", run(DEGRADED, by_hand=NO_ACKS), UNCHANGED),
    ("nor does one for some users", run(only="app", by_hand=NO_ACKS, records=REMOVED), UNCHANGED),
    (
        "another flush type than at the start needs a restart",
        run(by_hand={1: {"flushDiskType": "ASYNC_FLUSH", "startedFlushDiskType": "ASYNC_FLUSH"}}),
        Ends(0, "deploy, to restart it"),
    ),
    (
        "unclean elections are reported",
        run("drift", unclean=[2]),
        Ends(0, "durability\tenableElectUncleanMaster\t"),
    ),
    ("and turned off", run(unclean=[2]), Ends(0, "", "enableElectUncleanMaster=false on 2")),
]

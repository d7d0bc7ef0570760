from collections.abc import Callable, Collection
from dataclasses import dataclass
from typing import Any

from decision_table import Case
from fake_node import Ends, Files, Json, Outcome, ignore
from fake_rocketmq import FakeRocketMq, address_of, describe_routes, host_of

COVERS = {
    "rocketmq-server": "is_awaited standing serve_names assert_knows_brokers registers_at "
    "explain_missing_route assert_registered lags_behind serve_messages readmit",
    "rocketmq_remoting": "is_known is_forgotten controller",
}
YES, BEHIND, UNKNOWN = Ends(0), Ends(1, "still lacks messages"), Ends(1, "rocketmq-node readmit")
RESTARTS = Ends(0, "", "restart")
NAMES = {"role": "name-server", "without_routes": [1]}
FORGOTTEN = {"host": 2, "forgotten": [2], "in_sync": [1, 3]}
SLAVE = {"host": 2, "controllers": 0}


def list_name_servers(*hosts: int) -> str:
    return "namesrvAddr=" + ";".join(address_of(host, "name-server") for host in hosts)


EDITED = {
    "/etc/rocketmq/broker.conf": list_name_servers(1, 2),
    "/run/rocketmq/broker.conf": list_name_servers(1),
}


@dataclass
class RunningServer(FakeRocketMq):
    # The newest epoch in this broker's log.
    own_epoch: int = 1
    is_group_known: bool = True
    has_controller_leader: bool = True
    # Controllers that know no leader, although there is one.
    isolated: Collection[int] = ()
    # Name servers at which no broker is registered.
    without_routes: Collection[int] = ()
    # The name servers in the brokers' configuration.
    name_servers: Collection[int] = (1, 2, 3)
    # Whether only the master refuses connections, and not the name server beside it.
    stopped_master: bool = False
    # Replicas that the controllers do not list.
    forgotten: Collection[int] = ()
    # Brokers that start only after all others have stopped.
    waiting: Collection[int] = ()

    def configure(self) -> tuple[Files, dict[str, str]]:
        files, variables = super().configure()
        return {**files, "/etc/hosts": ""}, variables

    def list_fakes(self) -> dict[str, object]:
        restart = {"os.kill": lambda *_: self.effects.append("restart"), "subprocess.Popen": ignore}
        return super().list_fakes() | restart

    def describe_group(self, group: str) -> Json:
        record = super().describe_group(group)
        return record | {
            kind: [each for each in record[kind] if each["brokerId"] not in self.forgotten]
            for kind in ("inSyncReplicas", "notInSyncReplicas")
        }

    def answer(self, address: str, request: str, fields: Json, body: bytes) -> object:
        match request:
            case "replication" if self.stopped_master:
                raise OSError from ConnectionRefusedError()
            case "routes":
                hosts = () if host_of(address) in self.without_routes else (1, 2, 3)
                return describe_routes({"a": [address_of(host) for host in hosts]})
            case "settings":
                return list_name_servers(*self.name_servers).encode()
            case "runtime":
                end = self.copied.get(host_of(address), 100)
                return {"table": {"commitLogMinOffset": 10, "commitLogMaxOffset": end}}
            case "epochs":
                return {"epochList": [{"epoch": n, "startOffset": 0} for n in (1, self.own_epoch)]}
            case "delay offsets":
                return {"needsAll": host_of(address) in self.waiting}
            case "replicas" if not self.is_group_known:
                return {}
            case "controller" if not self.has_controller_leader or host_of(address) in self.isolated:
                return {}
        return super().answer(address, request, fields, body)


def run(action: str, **state: Any) -> Callable[[], Outcome]:
    return lambda: RunningServer(**state).run(f"rocketmq-server {action}")


def measure(**state: Any) -> Callable[[], Outcome]:
    return lambda: RunningServer(**state).run("rocketmq-progress")


CASES: list[Case] = [
    ("a broker in sync is ready", run("ready", host=2), YES),
    ("one that is behind is not", run("ready", host=2, in_sync=[1, 3]), BEHIND),
    ("nor is one without a master", run("ready", master=0), Ends(1, "no broker leads a")),
    ("nor one that is down", run("ready", down=[1]), Ends(1, "nobody listens")),
    ("nor one with a full disk", run("ready", files={"/run/rocketmq/full": "is full"}), Ends(1, "is full")),
    (
        "except for a roll-out",
        run("ready", files={"/run/rocketmq/full": "is full"}, environment={"IGNORE_ALARMS": "1"}),
        YES,
    ),
    ("a roll-out waits for every name server", run("ready --wait 1", without_routes=[3]), Ends(1, "of mq-3")),
    ("also for one that starts", run("ready --wait 1", starting=[3]), Ends(69)),
    ("but not for that of an excluded host", run("ready --wait 1 --without mq-3", down=[3]), YES),
    ("a name server that starts is no problem of a broker", run("ready", starting=[3]), YES),
    ("nor is one that has no routes yet", run("ready", without_routes=[3]), YES),
    ("but one that it cannot reach is", run("ready", down=[3]), Ends(69)),
    ("one name server must know it", run("ready", without_routes=[1, 2, 3]), Ends(1, "name server of mq-1")),
    ("a name server without routes says so", run("ready", **NAMES), Ends(1, "has no route to a yet")),
    ("unless no other has them", run("ready", role="name-server", without_routes=[1, 2, 3]), YES),
    ("or only an excluded one", run("ready --without mq-3", role="name-server", without_routes=[1, 2]), YES),
    ("or the brokers do not know it yet", run("ready", **NAMES, name_servers=[2, 3]), YES),
    (
        "a name server that was removed by hand cuts it off",
        run("ready --explain", files=EDITED),
        Ends(1, "cut-off"),
    ),
    (
        "one that it learns at its restart does not",
        run("ready", files=EDITED | {"/run/brokers/unapplied": ""}),
        YES,
    ),
    ("a forgotten replica needs no recovery", run("ready --explain", **FORGOTTEN), Ends(1, "cut-off")),
    ("unless its master has it in sync", run("ready", host=2, forgotten=[2]), UNKNOWN),
    ("the controllers must know its group", run("ready", is_group_known=False), UNKNOWN),
    ("and its newest epoch", run("ready", own_epoch=2), UNKNOWN),
    ("even if they have forgotten the replica", run("ready", **FORGOTTEN, own_epoch=2), UNKNOWN),
    ("a waiting replica asks for a restart", run("ready", waiting=[2]), UNKNOWN),
    ("a fixed master is ready without slaves", run("ready", controllers=0, copied={}), YES),
    ("its slave is ready with the whole log", run("ready", **SLAVE), YES),
    ("not if it is a byte behind", run("ready", **SLAVE, copied={2: 99}), BEHIND),
    ("unless the master is excluded", run("ready --without mq-1", **SLAVE, down=[1]), YES),
    ("but not if that master answers", run("ready --without mq-1", **SLAVE, copied={2: 99}), BEHIND),
    ("a master that starts is no problem of its slave", run("ready", **SLAVE, starting=[1]), YES),
    (
        "but a roll-out waits for it",
        run("ready --wait 1", **SLAVE, replicas=2, stopped_master=True),
        Ends(69),
    ),
    ("a master that is not excluded must answer", run("ready", **SLAVE, rejected=["replication"]), Ends(1)),
    (
        "one with a controller asks no excluded host",
        run("ready --without mq-1 --without mq-3", host=2, isolated=[2]),
        Ends(1, "no controller leads"),
    ),
    ("a host without a controller asks others", run("ready --without mq-1", host=2, controllers=1), YES),
    ("a name server is ready without controllers", run("ready", role="name-server", controllers=0), YES),
    (
        "a controller needs a leader",
        run("ready", role="name-server", has_controller_leader=False),
        Ends(1, "no controller leads"),
    ),
    ("a slave reports its lag", measure(host=2, copied={2: 40}), Ends(0, "progress: 30 60 bytes is copying")),
    (
        "a name server reports a leaving group",
        measure(role="name-server", files={"/run/rocketmq/leaving": "b 2 7"}),
        Ends(0, "progress: 2 5 messages waits for the consumers of b"),
    ),
    ("readmit restarts no known broker", run("readmit"), Ends(1, "the controllers know this broker")),
    ("it restarts an unknown one", run("readmit", is_group_known=False), RESTARTS),
    ("and one that another replica waits for", run("readmit", waiting=[3]), RESTARTS),
    ("but none that has not started", run("readmit", is_group_known=False, down=[1]), YES),
    (
        "and none while no controller leads",
        run("readmit", has_controller_leader=False),
        Ends(1, "no controller leads"),
    ),
]

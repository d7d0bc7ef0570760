"""A RocketMQ cluster of three hosts, as seen from a container on one of them."""

import hashlib
import json
from collections import defaultdict
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field

from fake_node import FakeNode, Files, Json

HOSTS = {f"mq-{number}": f"192.0.2.{number}" for number in (1, 2, 3)}
PORTS = {"a": 10911, "b": 10921, "c": 10931, "name-server": 9876, "controller": 9878}

INNER = "inner-" + hashlib.sha256(b"inner").hexdigest()[:8]


def address_of(host: int, server: str = "a") -> str:
    return f"192.0.2.{host}:{PORTS[server]}"


def host_of(address: str) -> int:
    return int(address.split(":")[0][-1])


def describe_routes(groups: Mapping[str, Collection[str]], cluster: str = "mq") -> Json:
    table = {
        group: {"cluster": cluster, "brokerAddrs": dict(enumerate(its))} for group, its in groups.items()
    }
    return {"brokerAddrTable": table}


@dataclass
class FakeRocketMq(FakeNode):
    """Hosts are known by their number. The state is that of the broker group `a`."""

    host: int = 1
    role: str = "broker"
    groups: str = "a"
    replicas: int = 3
    # Without controllers, the first host has the fixed master.
    controllers: int = 3
    master: int = 1
    in_sync: Collection[int] = (1, 2, 3)
    down: Collection[int] = ()
    # Brokers that run, and are not in sync yet.
    catching_up: Collection[int] = ()
    # How far slaves have copied the 100 bytes of a fixed master.
    copied: Mapping[int, int] = field(default_factory=lambda: {2: 100, 3: 100})
    epoch: int = 1
    is_overloaded: bool = False
    # The requests that brokers reject.
    rejected: Collection[str] = ()
    # Hosts that refuse connections.
    starting: Collection[int] = ()
    # Each broker's users by name, and the rules of each subject by resource.
    users: dict[str, Json] = field(default_factory=lambda: defaultdict(dict))
    acls: dict[str, Json] = field(default_factory=lambda: defaultdict(dict))

    def configure(self) -> tuple[Files, dict[str, str]]:
        def list_servers(server: str, count: int) -> dict[str, str]:
            return {f"mq-{host}": address_of(host, server) for host in range(1, count + 1)}

        cluster = {
            "name": "mq",
            "hosts": HOSTS,
            "nameServers": list_servers("name-server", self.replicas),
            "controllers": list_servers("controller", self.controllers),
            "groups": {group: list_servers(group, self.replicas) for group in self.groups},
        }
        port = str(PORTS.get(self.role, PORTS["a"]))
        variables = {"HOST_NAME": f"mq-{self.host}", "ROLE": self.role, "BROKER_GROUP": "a", "PORT": port}
        return {"/etc/rocketmq/cluster.json": json.dumps(cluster)}, variables

    def list_fakes(self) -> dict[str, object]:
        return {
            "rocketmq_remoting.ask": self.ask,
            "rocketmq_remoting.is_overloaded": lambda _: self.is_overloaded,
            "rocketmq_remoting.listens": lambda address: host_of(address) not in (*self.down, *self.starting),
            "rocketmq_remoting.take_password": lambda: INNER,
            "subprocess.call": lambda _: 0,
        }

    def ask(
        self, address: str, code: int, fields: Json | None = None, body: bytes = b"", **_: object
    ) -> tuple[Json, bytes]:
        if host_of(address) in self.down:
            raise OSError(f"{address} does not answer")
        if host_of(address) in self.starting:
            raise OSError(f"{address} does not answer") from ConnectionRefusedError()
        if REQUESTS[code] in self.rejected:
            return {"code": 2, "remark": "busy"}, b""
        answer = self.answer(address, REQUESTS[code], fields or {}, body)
        return {"code": 0}, answer if isinstance(answer, bytes) else json.dumps(answer).encode()

    def describe_group(self, group: str) -> Json:
        def describe(host: int) -> Json:
            is_alive = host in self.catching_up or (host in self.in_sync and self.master > 0)
            return {"brokerId": host, "brokerAddress": address_of(host, group), "alive": is_alive}

        return {
            "masterAddress": address_of(self.master, group) if self.master else None,
            "masterEpoch": self.epoch,
            "inSyncReplicas": [describe(host) for host in self.in_sync],
            "notInSyncReplicas": [describe(host) for host in (1, 2, 3) if host not in self.in_sync],
        }

    def answer_for_users(self, address: str, request: str, fields: Json, sent: Json) -> object:
        users, acls = self.users[address], self.acls[address]
        name, subject = fields.get("username", ""), fields.get("subject", "")
        match request:
            case "create user":
                users[name] = sent
            case "delete user":
                del users[name]
                acls.pop(f"User:{name}", None)
            case "put acl":
                entries = {each["resource"]: each for each in sent["policies"][0]["entries"]}
                acls[subject] = acls.get(subject, {}) | entries
            case "delete acl":
                del acls[subject][fields["resource"]]
        listed = {
            each: {"subject": each, "policies": [{"policyType": "Custom", "entries": list(rules.values())}]}
            for each, rules in acls.items()
        }
        answers = {
            "user": users.get(name),
            "users": list(users.values()),
            "acl": listed.get(subject),
            "acls": list(listed.values()),
        }
        return answers.get(request)

    def answer(self, address: str, request: str, fields: Json, body: bytes) -> object:
        if request.endswith(("user", "users", "acl", "acls")):
            return self.answer_for_users(address, request, fields, json.loads(body or "{}"))
        match request:
            case "settings" | "controller settings":
                return b""
            case "controller":
                return {"controllerLeaderAddress": address}
            case "replicas":
                return {"replicasInfoTable": {group: self.describe_group(group) for group in self.groups}}
            case "routes":
                hosts = dict.fromkeys([self.master, *range(1, self.replicas + 1)])
                return describe_routes({"a": [address_of(host) for host in hosts]})
            case "replication":
                links = [
                    {"addr": f"/{address_of(n)}", "slaveAckOffset": end, "inSync": n in self.in_sync}
                    for n, end in self.copied.items()
                ]
                is_master = host_of(address) == self.master
                return {"master": is_master, "masterCommitLogMaxOffset": 100, "haConnectionInfo": links}
            case "configure":
                permissions = {b"brokerPermission=4": "stop writes", b"brokerPermission=6": "allow writes"}
                action = permissions.get(body, f"set {body.decode()}")
                self.effects.append(f"{action} on {host_of(address)}")
            case "elect":
                self.master = fields["brokerId"] if fields["designateElect"] else self.master
                self.effects.append(f"elect {self.master}")
            case _:
                raise NotImplementedError(request)
        return {}


REQUESTS = {
    10: "send",
    15: "put offset",
    18: "put topics",
    21: "topics",
    25: "configure",
    26: "settings",
    28: "runtime",
    29: "offset at time",
    30: "max offset",
    31: "min offset",
    33: "message",
    43: "offsets",
    45: "delay offsets",
    61: "timer",
    104: "unregister",
    106: "routes",
    201: "groups",
    202: "bounds",
    207: "delete group",
    215: "delete topic",
    216: "delete route",
    225: "put groups",
    305: "system topics",
    351: "topic",
    907: "replication",
    1002: "elect",
    1005: "controller",
    1006: "replicas",
    1007: "epochs",
    1009: "configure controller",
    1010: "controller settings",
    1011: "forget group",
    1013: "take id",
    3001: "create user",
    3002: "create user",
    3003: "delete user",
    3004: "user",
    3005: "users",
    3006: "put acl",
    3007: "put acl",
    3008: "delete acl",
    3009: "acl",
    3010: "acls",
}

import hashlib
import json
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from decision_table import Case
from fake_kafka import DECLARED, Acl, FakeKafka
from fake_node import Ends, Json, Outcome, create_error, locate

COVERS = {
    "kafka_lockout_rules": "*",
    "kafka_user_record": "*",
    "kafka_users": "find_changed_passwords select limit_to is_unchanged keep_restrictions "
    "describe_restrictions compare deploy",
    "kafka-migrate": "record_users",
    "drift_lines": "print_locked read_only_users",
}
TOPIC, GROUP, LITERAL, PREFIXED, ALL, READ, WRITE, DENY, ALLOW = 2, 3, 3, 4, 2, 3, 4, 2, 3
RATE = "producer_byte_rate"
RULES = [["allow", "topic", "orders", "Write"], ["deny", "topic", "secrets", "Read"]]
APP: Json = {"name": "app", "secret": "app", "quota": {}, "rules": RULES}
OTHER: Json = {"name": "other", "secret": "other", "quota": {}, "rules": []}


def acl(name: str, operation: int = WRITE, effect: int = ALLOW, **others: Any) -> Acl:
    given: Json = {"user": "app", "kind": TOPIC, "pattern": LITERAL, "host": "*"} | others
    return f"User:{given['user']}", given["kind"], name, given["pattern"], operation, effect, given["host"]


@dataclass
class Secured(FakeKafka):
    """Its effects are the changes of passwords, quotas, and the ACLs that are no marks."""

    passwords: dict[str, str] = field(default_factory=dict)
    quotas: dict[str | None, dict[str, float]] = field(default_factory=dict)
    failing_request: str = ""

    def list_fakes(self) -> dict[str, object]:
        return super().list_fakes() | {
            "kafka_client_listener.log_in": self.log_in,
            "hashlib.pbkdf2_hmac": lambda _, password, *__: hashlib.sha256(password).digest(),
        }

    def log_in(self, user: Json) -> None:
        if read_secret(user["name"]) != self.passwords.get(user["name"]):
            raise create_error("kafka_protocol:Rejection", "invalid credentials", 58)

    def alter_quota(self, entry: Json) -> None:
        name = entry["Entity"][0]["EntityName"]
        self.quotas = self.quotas | {name: {op["Key"]: op["Value"] for op in entry["Ops"] if op["Value"]}}
        self.effects.append(f"quota of {name}: {self.quotas[name]}")

    def answer(self, api: str, request: Json) -> Json:
        before = self.acls
        match api:
            case self.failing_request:
                raise create_error("kafka_protocol:Rejection", "interrupted", 1)
            case "DescribeUserScramCredentials":
                return {
                    "Results": [{"User": n, "CredentialInfos": [{"Mechanism": 2}]} for n in self.passwords]
                }
            case "AlterUserScramCredentials":
                for name in [each["Name"] for each in request["Upsertions"]]:
                    self.passwords = self.passwords | {name: read_secret(name)}
                    self.effects.append(f"password of {name}")
            case "DescribeClientQuotas":
                entries = [
                    {
                        "Entity": [{"EntityName": name}],
                        "Values": [{"Key": k, "Value": v} for k, v in own.items()],
                    }
                    for name, own in self.quotas.items()
                ]
                return {"Entries": entries}
            case "AlterClientQuotas":
                self.alter_quota(*request["Entries"])
            case "CreateAcls" | "DeleteAcls":
                super().answer(api, request)
                names = sorted(each[2] for each in before ^ self.acls if "cdktf-brokers." not in each[2])
                self.effects += [f"{api.removesuffix('Acls').lower()} {name}" for name in names]
            case _:
                return super().answer(api, request)
        return {}

    def deploy(self, action: str, *users: Json, **secrets: str | None) -> Outcome:
        """Runs in a new container. A secret that is None has not been delivered."""
        values = {each["name"]: "first" for each in users} | secrets
        files = {f"/etc/brokers/secrets/{name}": value for name, value in values.items() if value}
        self.files = files | {"/etc/kafka/declared.json": json.dumps(DECLARED | {"users": users})}
        self.effects = []
        return self.run("kafka-migrate records" if action == "migrate" else f"kafka-declare {action}")


def read_secret(name: str) -> str:
    return locate(f"/etc/brokers/secrets/{name}").read_text()


def change_by_hand(user: Json, added: tuple[Acl, ...] = (), removed: str = "", **state: Any) -> Secured:
    """Deploys `user`. `removed` names the resource whose ACLs are deleted."""
    cluster = Secured()
    cluster.deploy("apply", user)
    cluster.acls = {each for each in cluster.acls if each[2] != removed}.union(added)
    vars(cluster).update(state)
    return cluster


def after(action: str, user: Json = APP, *code: Json, **by_hand: Any) -> Callable[[], Outcome]:
    """Runs `action` with the users `code`, by default with the deployed one."""
    secrets = by_hand.pop("secrets", {})
    return lambda: change_by_hand(user, **by_hand).deploy(action, *(code or [user]), **secrets)


def replace_grant(declared: str, operation: str, added: Acl) -> Callable[[], list[str]]:
    user = APP | {"rules": [["allow", "topic", declared, operation]]}
    removed = declared.removesuffix("*") or "*"
    return lambda: after("apply", user, removed=removed, added=(added,))().effects


def upgrade(*actions: str, **by_hand: Any) -> Outcome:
    """Begins with the cluster of a release that has stored no fingerprints."""
    cluster = change_by_hand(APP, **by_hand)
    cluster.acls = {each for each in cluster.acls if not each[0].startswith("Users:")}
    return [cluster.deploy(action, APP) for action in actions][-1]


def interrupt_and_revert() -> Outcome:
    cluster = change_by_hand(APP, failing_request="AlterClientQuotas")
    cluster.deploy("apply", APP | {"quota": {RATE: 9}}, app="second")
    cluster.failing_request = ""
    cluster.deploy("migrate", APP, app="second")
    return cluster.deploy("apply", APP, app="second")


def remove_and_declare_again() -> Outcome:
    cluster = change_by_hand(APP, **DELETED)
    cluster.deploy("apply")
    return cluster.deploy("apply", APP)


def restore_one_of_two() -> tuple[list[str], str]:
    cluster = Secured()
    cluster.deploy("apply", APP, OTHER)
    cluster.passwords, cluster.quotas = {}, {"app": {RATE: 1}, "other": {RATE: 2}}
    cluster.acls = cluster.acls - {acl("orders")} | {acl("wide", user="other")}
    cluster.environment = {"ONLY_USERS": "app"}
    effects = cluster.deploy("apply", APP, OTHER, app="second").effects
    cluster.passwords, cluster.quotas = {}, {}
    return effects, cluster.deploy("drift", APP, OTHER, app="second").output


def lock_out_many() -> str:
    users = [OTHER | {"name": f"u{n}", "secret": f"u{n}"} for n in range(10, 53)]
    cluster = Secured()
    cluster.deploy("apply", *users)
    cluster.passwords = {}
    return cluster.deploy("drift", *users).output.splitlines()[-1]


def locked(change: str) -> Outcome:
    return Outcome(0, f"locked\tapp\t{change}\n", [])


NOTHING, RENEWED = Outcome(0, "", []), Outcome(0, "", ["password of app"])
DELETED: Json = {"passwords": {}}
CHANGED: Json = {"passwords": {"app": "by hand"}}
STRIPPED: Json = {"removed": "orders"}
DENIED: Json = {"added": (acl("*", ALL, DENY),)}
LIMITED: Json = {"quotas": {"app": {RATE: 1}}}
QUOTA, ADMIN = APP | {"quota": {RATE: 5}}, OTHER | {"name": "admin", "secret": "admin"}
READMITTED = Ends(
    0, "the old password of user app works again", "password of app", f"quota of app: {{'{RATE}': 5}}"
)

CASES: list[Case] = [
    ("a deployed user is no drift", after("drift"), NOTHING),
    ("a deleted one is locked out", after("drift", **DELETED), locked("was deleted")),
    ("and stays so", after("apply", **DELETED), NOTHING),
    (
        "also beside a new user",
        after("apply", APP, APP, OTHER, **DELETED),
        Outcome(0, "created user other\n", ["password of other"]),
    ),
    ("and while a broker is down", after("degraded kafka-3", down=[3], **DELETED), NOTHING),
    ("and on a host without its secret", after("apply", secrets={"app": None}, **STRIPPED), NOTHING),
    ("and if its rules are reordered", after("apply", APP, APP | {"rules": RULES[::-1]}, **DELETED), NOTHING),
    ("another password locks it out", after("drift", **CHANGED), locked("was given another password")),
    ("that stays", after("apply", **CHANGED), NOTHING),
    (
        "a removed ACL is reported",
        after("drift", **STRIPPED),
        locked("was stripped of Write on topic orders"),
    ),
    ("and not created again", after("apply", **STRIPPED), NOTHING),
    ("an added denial is reported", after("drift", **DENIED), locked("was denied All on topic *")),
    ("and not removed", after("apply", **DENIED), NOTHING),
    (
        "except for the administrator, who ignores it",
        after("apply", ADMIN, added=(acl("*", ALL, DENY, user="admin"),)),
        Ends(0, "", "delete *"),
    ),
    ("a lower quota is reported", after("drift", QUOTA, **LIMITED), locked(f"was limited to {RATE}=1")),
    ("and not raised", after("apply", QUOTA, **LIMITED), NOTHING),
    ("nor removed", after("apply", **LIMITED), NOTHING),
    ("nor raised above the default", after("apply", QUOTA, quotas={None: {RATE: 1}}), NOTHING),
    (
        "a higher one is reverted",
        after("apply", QUOTA, quotas={}),
        Ends(0, "", f"quota of app: {{'{RATE}': 5}}"),
    ),
    (
        "also to the default",
        after("apply", quotas={None: {RATE: 1}, "app": {RATE: 2}}),
        Ends(0, "", "quota of app: {}"),
    ),
    (
        "an added permission is reverted",
        after("apply", added=(acl("wide"),), **DELETED),
        Ends(0, "", "delete wide"),
    ),
    ("so is a removed denial", after("apply", removed="secrets"), Ends(0, "", "create secrets")),
    (
        "neither is a lockout",
        after("drift", added=(acl("wide"),)),
        Outcome(0, "permission Write of user app on topic wide is not declared\n", []),
    ),
    ("a grant for one host may replace one", replace_grant("a", "Write", acl("a", host="192.0.2.9")), []),
    ("or one for fewer operations", replace_grant("a", "All", acl("a")), []),
    ("or for fewer topics", replace_grant("a*", "Write", acl("ab")), []),
    ("than all", replace_grant("*", "Write", acl("ab", pattern=PREFIXED)), []),
    ("not for more topics", replace_grant("a", "Write", acl("a", pattern=PREFIXED)), ["delete a"]),
    ("nor for other ones", replace_grant("a*", "Write", acl("b")), ["delete b"]),
    ("nor for another operation", replace_grant("a", "Write", acl("a", READ)), ["delete a"]),
    ("nor for a group", replace_grant("a", "Write", acl("a", kind=GROUP)), ["delete a"]),
    ("a new password applies the user", after("apply", secrets={"app": "second"}, **DELETED), RENEWED),
    ("so does a new declaration, with a warning", after("apply", APP, QUOTA, **DELETED), READMITTED),
    ("also after a changed password", after("apply", APP, QUOTA, **CHANGED), READMITTED),
    (
        "but not if the password has worked",
        lambda: "Warning" in after("apply", APP, QUOTA)().output,
        False,
    ),
    (
        "a user that is declared again is new",
        remove_and_declare_again,
        Ends(0, "", "create orders", "create secrets", "password of app"),
    ),
    ("an interrupted change is no lockout", interrupt_and_revert, RENEWED),
    (
        "a new user waits for its secret",
        after("degraded kafka-3", APP, APP, OTHER, secrets={"other": None}),
        Ends(0, "created user other"),
    ),
    (
        "ONLY_USERS restores one user, and leaves the rest",
        restore_one_of_two,
        (
            ["create orders", "password of app", "quota of app: {}"],
            "permission Write of user other on topic wide is not declared\n"
            "locked\tapp\twas deleted\nlocked\tother\twas deleted\n",
        ),
    ),
    ("an upgrade keeps a lockout", lambda: upgrade("migrate", "apply", **DELETED), NOTHING),
    (
        "without fingerprints, a user is missing",
        lambda: upgrade("drift", **DELETED),
        Ends(0, "user app is missing"),
    ),
    ("or has a password to revert", lambda: upgrade("drift", **CHANGED), Ends(0, "password\tuser app")),
    (
        "an upgrade still creates a user that was never deployed",
        lambda: upgrade("migrate", "apply", removed="cdktf-brokers.declared", **DELETED),
        Ends(0, "created user app", "password of app"),
    ),
    ("the output stays short", lock_out_many, "locked\tu49\twas deleted, and 3 more users were locked out"),
]

"""Compares the declared users, ACLs and quotas with the cluster's, and creates or removes them."""

import hashlib
import os
import time
from collections.abc import Iterator
from typing import NamedTuple

import kafka_acls
import kafka_client_listener
import kafka_cluster as cluster
from drift_lines import format_password
from kafka_acls import ALLOW, DENY, LITERAL, OPERATIONS, PREFIXED, RESOURCES, Acl, batches
from kafka_protocol import Connection, Message, NoAnswer, Rejection
from ledger import DELETE, Entry

SCRAM_SHA_512, ITERATIONS = 2, 4096
RESOURCE_NOT_FOUND = 91
# Keeps `status` within its time limit for thousands of users.
PASSWORD_CHECK_SECONDS = 5
# Has the quota of each user. None names the default.
Quotas = dict[str | None, dict[str, float]]


def entries_of(declared: Message) -> set[Entry]:
    """Records a declared default quota as managed, so that one that was set by hand is left alone."""
    return {Entry(DELETE, "quota", "default")} if declared.get("defaultQuota") else set()


def mark_of(principal: str) -> Acl:
    """Marks a user as declared, so that a later deploy may remove it."""
    return kafka_acls.mark(principal, "declared")


def acls_of(user: Message) -> set[Acl]:
    principal = f"User:{user['name']}"
    acls = {mark_of(principal)}
    for rule in user["rules"]:
        permission, kind, name, *operations = rule
        pattern = PREFIXED if name != "*" and name.endswith("*") else LITERAL
        resource = RESOURCES[kind], name[:-1] if pattern == PREFIXED else name, pattern
        permission_type = DENY if permission == "deny" else ALLOW
        acls |= {Acl(principal, *resource, OPERATIONS[each], permission_type) for each in operations}
    return acls


def credential_of(user: Message) -> Message:
    salt, password = os.urandom(16), (cluster.SECRETS / user["secret"]).read_bytes()
    return {
        "Name": user["name"],
        "Mechanism": SCRAM_SHA_512,
        "Iterations": ITERATIONS,
        "Salt": salt,
        "SaltedPassword": hashlib.pbkdf2_hmac("sha512", password, salt, ITERATIONS),
    }


def quotas_of(broker: Connection) -> Quotas:
    users = {"EntityType": "user", "MatchType": 2}
    default = {"EntityType": "user", "MatchType": 1}
    return {
        entry["Entity"][0]["EntityName"]: {each["Key"]: each["Value"] for each in entry["Values"]}
        for component in (users, default)
        for entry in broker.ask("DescribeClientQuotas", Components=[component], Strict=True)["Entries"]
    }


def name_of(principal: str) -> str:
    return principal.removeprefix("User:")


def quota_title(name: str | None) -> str:
    return "the default quota" if name is None else f"quota of user {name}"


def describe_acl(acl: Acl) -> str:
    operation = next((name for name, code in OPERATIONS.items() if code == acl.Operation), acl.Operation)
    kind = next((name for name, code in RESOURCES.items() if code == acl.ResourceType), "resource")
    name = acl.ResourceName + "*" * (acl.ResourcePatternType == PREFIXED)
    what = "denial" if acl.PermissionType == DENY else "permission"
    return f"{what} {operation} of user {name_of(acl.Principal)} on {kind} {name}"


def format_quota(quota: dict[str, float]) -> str:
    return ", ".join(f"{key}={value:.15g}" for key, value in sorted(quota.items())) or "none"


def list_existing(broker: Connection) -> set[str]:
    results = broker.ask("DescribeUserScramCredentials", (RESOURCE_NOT_FOUND,))["Results"]
    return {
        each["User"]
        for each in results
        if any(info["Mechanism"] == SCRAM_SHA_512 for info in each["CredentialInfos"])
    }


def find_changed_passwords(broker: Connection, users: list[Message]) -> Iterator[str]:
    """Logs in as each user, since Kafka exposes no hash."""
    known, deadline = list_existing(broker), time.monotonic() + PASSWORD_CHECK_SECONDS
    for user in users:
        try:
            if user["name"] in known and time.monotonic() < deadline:
                kafka_client_listener.log_in(user)
        except NoAnswer:
            # The listener may be at its limit of connections, or require a client certificate.
            return
        except Rejection as rejection:
            if rejection.code == cluster.SASL_AUTHENTICATION_FAILED:
                yield format_password(user["name"])


class Users(NamedTuple):
    """The declared users, and how the cluster differs from them."""

    declared: list[Message]
    marked: set[str]
    removed: list[str]
    missing: set[Acl]
    surplus: set[Acl]
    # Has the wanted and the present quota, where they differ.
    quotas: dict[str | None, tuple[dict[str, float], dict[str, float]]]

    def differences(self, broker: Connection) -> Iterator[str]:
        known = list_existing(broker)
        yield from (f"user {each['name']} is missing" for each in self.declared if each["name"] not in known)
        yield from (f"{describe_acl(acl)} is missing" for acl in sorted(self.missing))
        yield from (f"{describe_acl(acl)} is not declared" for acl in sorted(self.surplus))
        for name, (wanted, present) in self.quotas.items():
            title = quota_title(name)
            yield f"{title} is {format_quota(present)}, but the code declares {format_quota(wanted)}"

    def apply(self, broker: Connection) -> None:
        """Writes a user's mark first and removes it last, so that an interrupted run can go on."""
        kafka_acls.create(broker, self.missing)
        for batch in batches([credential_of(user) for user in self.declared]):
            broker.ask("AlterUserScramCredentials", Deletions=[], Upsertions=batch)
        for batch in batches([{"Name": name, "Mechanism": SCRAM_SHA_512} for name in self.removed]):
            broker.ask("AlterUserScramCredentials", (RESOURCE_NOT_FOUND,), Deletions=batch, Upsertions=[])
        for name, (quota, before) in self.quotas.items():
            changes = [
                {"Key": key, "Value": quota.get(key), "Remove": key not in quota} for key in quota | before
            ]
            entity = [{"EntityType": "user", "EntityName": name}]
            broker.ask("AlterClientQuotas", Entries=[{"Entity": entity, "Ops": changes}])
            print("changed", quota_title(name))
        kafka_acls.delete(broker, sorted(self.surplus, key=lambda acl: acl == mark_of(acl.Principal)))
        for principal in sorted({acl.Principal for acl in self.missing | self.surplus}):
            name = name_of(principal)
            known = "removed" if name in self.removed else "changed permissions of"
            print(known if principal in self.marked else "created", "user", name)


def read(broker: Connection, declared: Message, existing: set[Acl]) -> Users:
    wanted = {acl for user in declared["users"] for acl in acls_of(user)}
    principals = {acl.Principal for acl in wanted}
    marked = {acl.Principal for acl in existing if acl == mark_of(acl.Principal)}
    removed = sorted(name_of(principal) for principal in marked - principals)
    surplus = {acl for acl in existing - wanted if acl.Principal in marked | principals}
    quotas: Quotas = {user["name"]: user["quota"] for user in declared["users"]}
    quotas |= {name: {} for name in removed}
    if any(entry.kind == "quota" for entry in kafka_acls.ledger_in(existing) | entries_of(declared)):
        quotas[None] = declared["defaultQuota"]
    present = quotas_of(broker)
    pairs = {name: (quota, present.get(name, {})) for name, quota in quotas.items()}
    differing = {name: pair for name, pair in pairs.items() if pair[0] != pair[1]}
    return Users(declared["users"], marked, removed, wanted - existing, surplus, differing)

"""Compares the declared users, ACLs and quotas with the cluster's, and creates or removes them."""

import hashlib
import os
import time
from collections.abc import Collection, Iterator
from typing import NamedTuple

import kafka_acls
import kafka_client_listener
import kafka_cluster as cluster
import kafka_lockout_rules as rules
import kafka_mirrors
import kafka_user_record as record
from deployed_users import Fingerprint, take_fingerprint
from drift_lines import format_password, replace_control_characters
from kafka_acls import ALLOW, DENY, LITERAL, OPERATIONS, PREFIXED, RESOURCES, Acl, batches
from kafka_partitions import some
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


def describe_operation(acl: Acl, whose: str = "") -> str:
    operation = next((name for name, code in OPERATIONS.items() if code == acl.Operation), acl.Operation)
    kind = next((name for name, code in RESOURCES.items() if code == acl.ResourceType), "resource")
    name = acl.ResourceName + "*" * (acl.ResourcePatternType == PREFIXED)
    return f"{operation}{whose} on {kind} {name}"


def describe_acl(acl: Acl) -> str:
    what = "denial" if acl.PermissionType == DENY else "permission"
    return f"{what} {describe_operation(acl, f' of user {name_of(acl.Principal)}')}"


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
                yield user["name"]


def has_secret(user: Message) -> bool:
    """The password of a new user arrives at this host's turn in the roll-out."""
    return (cluster.SECRETS / str(user["secret"])).exists()


def fingerprint_of(user: Message) -> Fingerprint:
    password = (cluster.SECRETS / user["secret"]).read_bytes()
    return take_fingerprint(user["name"], password, [sorted(acls_of(user)), user["quota"]])


def select(acls: set[Acl], names: Collection[str]) -> set[Acl]:
    return {acl for acl in acls if name_of(acl.Principal) in names}


class Users(NamedTuple):
    """The declared users, and how the cluster differs from them."""

    declared: list[Message]
    marked: set[str]
    removed: list[str]
    missing: set[Acl]
    surplus: set[Acl]
    # Has the wanted and the present quota, where they differ.
    quotas: dict[str | None, tuple[dict[str, float], dict[str, float]]]
    default_quota: dict[str, float]
    recorded: dict[str, Fingerprint]

    def limit_to(self, names: Collection[str]) -> "Users":
        """Leaves out all other users, and the default quota."""
        return self._replace(
            declared=[each for each in self.declared if each["name"] in names],
            removed=[],
            missing=select(self.missing, names),
            surplus=select(self.surplus, names),
            quotas={name: pair for name, pair in self.quotas.items() if name in names},
        )

    def is_unchanged(self, user: Message) -> bool:
        """Whether a deploy has applied this password and declaration. Takes some milliseconds."""
        recorded = self.recorded.get(user["name"])
        return recorded is not None and (not has_secret(user) or recorded == fingerprint_of(user))

    def find_kept_acls(self, names: Collection[str]) -> tuple[set[Acl], set[Acl]]:
        """Returns the missing and the surplus ACLs that stay. The administrator is subject to none."""
        names = set(names) - {cluster.DECLARED["administrator"]}
        grants = rules.find_removed_grants(select(self.missing, names))
        return grants, rules.find_kept_additions(select(self.surplus, names), grants)

    def keep_restrictions(self, names: Collection[str]) -> "Users":
        """Leaves out the differences whose reversal would give one of these users more access."""
        grants, additions = self.find_kept_acls(names)
        quotas = {}
        for name, (wanted, present) in self.quotas.items():
            lowered = rules.find_lowered_limits(wanted, present, self.default_quota) if name in names else {}
            target = {key: value for key, value in wanted.items() if key not in lowered}
            target |= {key: value for key, value in present.items() if key in lowered}
            if target != present:
                quotas[name] = target, present
        return self._replace(missing=self.missing - grants, surplus=self.surplus - additions, quotas=quotas)

    def describe_restrictions(self, name: str) -> Iterator[str]:
        grants, additions = self.find_kept_acls([name])
        if grants:
            yield f"was stripped of {some(map(describe_operation, sorted(grants)))}"
        if denials := sorted(acl for acl in additions if acl.PermissionType == DENY):
            yield f"was denied {some(map(describe_operation, denials))}"
        if lowered := rules.find_lowered_limits(*self.quotas.get(name, ({}, {})), self.default_quota):
            yield f"was limited to {format_quota(lowered)}"

    def compare(self, broker: Connection) -> tuple[dict[str, str], list[str]]:
        """Returns what was done to each locked-out user, and lines for the drift that a deploy reverts."""
        known, changed = list_existing(broker), set(find_changed_passwords(broker, self.declared))
        deleted = {each["name"] for each in self.declared} - known
        principals = {name_of(acl.Principal) for acl in self.missing | self.surplus}
        differing = {*deleted, *changed, *principals, *self.quotas}
        suspects = [each for each in self.declared if each["name"] in differing]
        kept = {each["name"] for each in suspects if self.is_unchanged(each)}
        locked = {}
        for name in sorted(kept):
            changes = ["was deleted"] * (name in deleted) + ["was given another password"] * (name in changed)
            changes += self.describe_restrictions(name)
            if changes:
                locked[name] = " and ".join(changes)
        lines = [format_password(name) for name in sorted(changed - kept)]
        lines += [f"user {name} is missing" for name in sorted(deleted - kept)]
        return locked, [*lines, *map(replace_control_characters, self.keep_restrictions(kept).differences())]

    def differences(self) -> Iterator[str]:
        yield from (f"{describe_acl(acl)} is missing" for acl in sorted(self.missing))
        yield from (f"{describe_acl(acl)} is not declared" for acl in sorted(self.surplus))
        for name, (wanted, present) in self.quotas.items():
            title = quota_title(name)
            yield f"{title} is {format_quota(present)}, but the code declares {format_quota(wanted)}"

    def apply(self, broker: Connection, renewed: list[Message]) -> None:
        """Writes a user's mark first and removes it last, so that an interrupted run can go on.

        renewed: the users that get their declared password
        """
        kafka_acls.create(broker, self.missing)
        for batch in batches([credential_of(user) for user in renewed]):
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
    missing, default, recorded = wanted - existing, present.get(None, {}), record.read(existing)
    return Users(declared["users"], marked, removed, missing, surplus, differing, default, recorded)


def deploy(broker: Connection, declared: Message, existing: set[Acl]) -> None:
    """Applies the users that are new or changed in the code. Only takes access away from the others."""
    users = read(broker, declared, existing)
    unchanged = {each["name"] for each in users.declared if users.is_unchanged(each)}
    renewed = {
        each["name"]: (each, fingerprint_of(each))
        for each in users.declared
        if each["name"] not in unchanged and has_secret(each)
    }
    same_password = [
        user
        for name, (user, fingerprint) in renewed.items()
        if name in users.recorded and users.recorded[name].password == fingerprint.password
    ]
    readmitted = {each["name"] for each in same_password} - list_existing(broker)
    readmitted.update(find_changed_passwords(broker, same_password))
    for name in users.removed:
        kafka_mirrors.warn_of_removal(broker, name)
    record.keep_only(broker, existing, unchanged)
    users.keep_restrictions(unchanged).apply(broker, [user for user, _ in renewed.values()])
    record.add(broker, {name: fingerprint for name, (_, fingerprint) in renewed.items()})
    for name in sorted(readmitted):
        print(f"Warning: the old password of user {name} works again, because its declaration has changed")


def restore(broker: Connection, declared: Message, names: Collection[str]) -> None:
    """Gives these users their declared passwords and access, and changes nothing else."""
    existing = kafka_acls.existing_acls(broker)
    users = read(broker, declared, existing).limit_to(names)
    record.keep_only(broker, existing, users.recorded.keys() - set(names))
    users.apply(broker, users.declared)
    record.add(broker, {each["name"]: fingerprint_of(each) for each in users.declared})
    for each in users.declared:
        print("applied the password and permissions of user", each["name"])

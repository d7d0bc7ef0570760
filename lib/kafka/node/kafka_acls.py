"""Reads and writes ACLs. ACLs that grant nothing serve as markers for what deploys have declared."""

from collections.abc import Iterable
from typing import NamedTuple

from kafka_protocol import Connection, Message
from ledger import Entry

RESOURCES = {"topic": 2, "group": 3, "cluster": 4, "transactionalId": 5}
OPERATIONS = {
    "All": 2,
    "Read": 3,
    "Write": 4,
    "Create": 5,
    "Delete": 6,
    "Alter": 7,
    "Describe": 8,
    "DescribeConfigs": 10,
    "AlterConfigs": 11,
}
ANY, DENY, ALLOW, LITERAL, PREFIXED = 1, 2, 3, 3, 4
# A request may write 10,000 records.
BATCH = 2000
# No client has a principal of this type.
LEDGER = "Ledger:cdktf-brokers"
# Has a mark for each config that a deploy has given a running broker.
RUN_TIME = "Settings:cdktf-brokers"
MARK_PREFIX = "cdktf-brokers."


class Acl(NamedTuple):
    Principal: str
    ResourceType: int
    ResourceName: str
    ResourcePatternType: int
    Operation: int
    PermissionType: int
    Host: str = "*"

    def as_filter(self) -> Message:
        names = (
            "PrincipalFilter ResourceTypeFilter ResourceNameFilter PatternTypeFilter Operation PermissionType"
        )
        return dict(zip([*names.split(), "HostFilter"], self, strict=True))


def mark(principal: str, text: str) -> Acl:
    """Stores `text` in an ACL that grants nothing."""
    resource = RESOURCES["transactionalId"], MARK_PREFIX + text, LITERAL
    return Acl(principal, *resource, OPERATIONS["Describe"], DENY)


def existing_acls(broker: Connection, principal: str | None = None) -> set[Acl]:
    everything = dict.fromkeys(
        ["ResourceTypeFilter", "PatternTypeFilter", "Operation", "PermissionType"], ANY
    )
    return {
        Acl(
            acl["Principal"],
            resource["ResourceType"],
            resource["ResourceName"],
            resource["PatternType"],
            acl["Operation"],
            acl["PermissionType"],
            acl["Host"],
        )
        for resource in broker.ask("DescribeAcls", (), PrincipalFilter=principal, **everything)["Resources"]
        for acl in resource["Acls"]
    }


def batches(items: list[Message]) -> list[list[Message]]:
    return [items[first : first + BATCH] for first in range(0, len(items), BATCH)]


def create(broker: Connection, acls: Iterable[Acl]) -> None:
    for batch in batches([acl._asdict() for acl in acls]):
        broker.ask("CreateAcls", Creations=batch)


def delete(broker: Connection, acls: Iterable[Acl]) -> None:
    for batch in batches([acl.as_filter() for acl in acls]):
        broker.ask("DeleteAcls", Filters=batch)


def ledger_in(acls: set[Acl]) -> set[Entry]:
    return {Entry.of(acl.ResourceName.removeprefix(MARK_PREFIX)) for acl in acls if acl.Principal == LEDGER}


def marks_of(entries: Iterable[Entry]) -> list[Acl]:
    return [mark(LEDGER, str(entry)) for entry in entries]


def run_time_configs(connection: Connection, broker: int) -> set[tuple[str, str]]:
    """Lists the dynamic configs that a deploy has set on a broker, as opposed to those set by hand."""
    prefix = f"{MARK_PREFIX}{broker}/"
    texts = [acl.ResourceName for acl in existing_acls(connection, RUN_TIME)]
    parts = [text.removeprefix(prefix).partition("=") for text in texts if text.startswith(prefix)]
    return {(name, value) for name, _, value in parts}


def run_time_marks(broker: int, configs: Iterable[tuple[str, str]]) -> list[Acl]:
    return [mark(RUN_TIME, f"{broker}/{name}={value}") for name, value in configs]

"""Decides which manual changes leave a user with less access than the code grants. It asks no server."""

import math
from collections.abc import Collection, Mapping

from kafka_acls import ALLOW, DENY, LITERAL, OPERATIONS, PREFIXED, Acl

Quota = Mapping[str, float]


def includes(wide: Acl, narrow: Acl) -> bool:
    """Checks whether the declared ACL `wide`, which applies to every host, covers all that `narrow` does."""
    if (wide.Principal, wide.ResourceType) != (narrow.Principal, narrow.ResourceType):
        return False
    if wide.Operation not in (OPERATIONS["All"], narrow.Operation):
        return False
    if wide.ResourcePatternType == PREFIXED:
        return narrow.ResourceName.startswith(wide.ResourceName)
    resource = narrow.ResourceName, narrow.ResourcePatternType
    return wide.ResourceName == "*" or resource == (wide.ResourceName, LITERAL)


def find_removed_grants(missing: Collection[Acl]) -> set[Acl]:
    return {acl for acl in missing if acl.PermissionType == ALLOW}


def find_kept_additions(surplus: Collection[Acl], removed_grants: Collection[Acl]) -> set[Acl]:
    """Lists the added denials, and the narrower permissions that were granted in place of a removed one."""
    return {
        acl
        for acl in surplus
        if acl.PermissionType == DENY or any(includes(each, acl) for each in removed_grants)
    }


def find_lowered_limits(wanted: Quota, present: Quota, default: Quota) -> dict[str, float]:
    """Lists the limits of a user that are lower than declared. `default` applies where it has none."""
    now, declared = {**default, **present}, {**default, **wanted}
    return {key: value for key, value in now.items() if value < declared.get(key, math.inf)}

"""Decides what is left of a user's access after manual changes. It asks no server."""

from collections.abc import Callable, Iterator
from typing import NamedTuple

from drift_lines import format_password

# Has the actions, the decision and the source addresses.
Rule = tuple[list[str], str, list[str]]
# A user has at most one rule for each resource.
Rules = dict[str, Rule]

ALL_ACTIONS = {"Create", "Delete", "Get", "List", "Pub", "Sub", "Update"}


class Access(NamedTuple):
    """A user on a broker, or in the code. None stands for a missing user."""

    password: str
    kind: str
    status: str
    # A Super user has none, since a broker ignores them.
    rules: Rules


def list_actions(rule: Rule) -> set[str]:
    return ALL_ACTIONS if "All" in rule[0] else set(rule[0])


def pick_denials(rules: Rules) -> Rules:
    return {resource: rule for resource, rule in rules.items() if rule[1] == "Deny"}


def find_allowed(rules: Rules, resource: str) -> set[str]:
    """Counts wildcards only without Deny rules, since a rule for `resource` itself could override one."""
    allowed = set(list_actions(rules[resource])) if resource in rules else set()
    for pattern, rule in ({} if pick_denials(rules) else rules).items():
        if pattern.endswith("*") and resource.startswith(pattern[:-1]) and not rule[2]:
            allowed |= list_actions(rule)
    return allowed


def intersect_rules(first: Rules, second: Rules) -> Rules:
    """Returns rules that allow no more than either. They equal `first` unless `second` lacks something."""
    common = pick_denials(first)
    for resource, rule in pick_denials(second).items():
        other = common.setdefault(resource, rule)
        if other != rule:
            common[resource] = sorted({*rule[0], *other[0]}), "Deny", []
    for resource in (first | second).keys() - common.keys():
        rules = [each[resource] for each in (first, second) if resource in each]
        named = list_actions(rules[0])
        if actions := named & find_allowed(first, resource) & find_allowed(second, resource):
            sources = rules[0][2] or rules[-1][2]
            common[resource] = rules[0][0] if actions == named else sorted(actions), "Allow", sources
    is_whole = all(common.get(resource) == rule for resource, rule in first.items())
    return first if is_whole and pick_denials(common) == pick_denials(first) else common


def intersect(
    first: Access | None, second: Access | None, is_deployed: Callable[[str], bool]
) -> Access | None:
    """Returns the access that both have. A password that was set by hand replaces the deployed one."""
    if first is None or second is None:
        return None
    limited = [each.rules for each in (first, second) if each.kind != "Super"]
    return Access(
        second.password if is_deployed(first.password) else first.password,
        "Normal" if limited else "Super",
        second.status if first.status == "enable" else first.status,
        intersect_rules(limited[0], limited[-1]) if limited else {},
    )


def describe_lockout(declared: Access, left: Access | None) -> str:
    """Returns the field CHANGE of a `locked` line, or an empty string if nothing was taken away."""
    if left is None:
        return "was deleted"
    if left.status != declared.status:
        return "was disabled"
    if left.password != declared.password:
        return "was given another password"
    if left.kind != declared.kind:
        return f"was changed from {declared.kind} to {left.kind}"
    lost = {resource for resource, rule in declared.rules.items() if left.rules.get(resource) != rule}
    resources = sorted(lost | pick_denials(left.rules).keys())
    return f"was stripped of permissions on {', '.join(resources)}" if resources else ""


def format_rule(actions: list[str], decision: str, sources: list[str]) -> str:
    return f"{decision} {','.join(actions)}" + (f" from {','.join(sources)}" if sources else "")


def describe_differences(name: str, held: Access | None, wanted: Access, declared: Rules) -> Iterator[str]:
    """`wanted` has fewer permissions than `declared` for a user that is locked out."""
    if held is None:
        yield f"user {name} is missing"
        return
    if held.password != wanted.password:
        yield format_password(name)
    for field, value, expected in (
        ("userType", held.kind, wanted.kind),
        ("userStatus", held.status, wanted.status),
    ):
        if value != expected:
            yield f"{field} of user {name} is {value}, but the code declares {expected}"
    for resource in sorted(held.rules | wanted.rules) if held.kind == wanted.kind else []:
        if held.rules.get(resource) != wanted.rules.get(resource):
            how = "is not declared" if resource in held.rules else "is missing"
            if resource in held.rules and resource in declared:
                rule, in_code = format_rule(*held.rules[resource]), format_rule(*declared[resource])
                how = f"is {rule}, but the code declares {in_code}"
            yield f"permission of user {name} on {resource} {how}"

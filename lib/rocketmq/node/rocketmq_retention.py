"""Decides which retention settings stay as they were set by hand. It asks no server."""

import re
from collections.abc import Mapping

Values = Mapping[str, str]

HOURS = "fileReservedTime"
# The settings that decide when a broker deletes messages, with the values for code that sets none.
# Above any of the three ratios, it deletes expired files without waiting for the hour deleteWhen.
DEFAULTS = {
    HOURS: "168",
    "deleteWhen": "04",
    "diskMaxUsedSpaceRatio": "75",
    "diskSpaceCleanForciblyRatio": "85",
    "diskSpaceWarningLevelRatio": "90",
    "transactionCheckMax": "15",
}


def parse(properties: str) -> dict[str, str]:
    """Picks the retention settings from a broker's configuration, which also has secrets."""
    lines = re.findall(r"(?m)^(\w+)=(.*)$", properties)
    return {name: value.strip() for name, value in lines if name in DEFAULTS}


def shortens(name: str, before: str, after: str) -> bool:
    if name == "deleteWhen":
        old, new = ({int(hour) for hour in re.findall(r"\d+", value)} for value in (before, after))
        return not new <= old
    return before.isdecimal() and after.isdecimal() and int(after) < int(before)


def find_kept(running: Values, declared: Values, deployed: Values | None = None) -> dict[str, str]:
    """Returns the running values that retain more than the code's, unless the code has changed them.

    deployed: what the code declared at the last deploy, if that is known
    """
    changed = {name for name, _ in declared.items() ^ (declared if deployed is None else deployed).items()}
    if HOURS not in declared:
        changed.discard(HOURS)
    return {
        name: value
        for name, value in running.items()
        if name not in changed and shortens(name, value, declared.get(name, DEFAULTS[name]))
    }

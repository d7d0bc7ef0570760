"""Makes the record beside a backup: what the server has counted, and the generated passwords of its users."""

import json

import backup_link as link

WRITES = "writes"


def counts() -> dict[str, int]:
    return {what: int(number) for number, _, what in (line.partition(" ") for line in link.lines_of("count"))}


def record(before: dict[str, int]) -> bytes:
    """Counts again after a backup, and keeps the lesser numbers."""
    after = counts()
    return json.dumps(
        {
            "counts": {
                what: min(count, after.get(what, count)) for what, count in before.items() if what != WRITES
            },
            "wasBusy": before != after,
            "passwords": dict(line.split(":") for line in link.lines_of("passwords")),
        }
    ).encode()

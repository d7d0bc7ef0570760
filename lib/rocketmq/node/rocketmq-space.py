#!/usr/bin/env -S python3 -B
# rocketmq-space JSON
# Exits 0 unless a default would fill the disks or the memory of a running cluster, and then prints the line
# to add. JSON has `hours` if the code sets no retention, the declared `groups` and the `brokerMiB` of a new
# replica if it sets no copies, and `hasOneMachine`. A broker that does not answer counts as having room.
import contextlib
import json
import re
import sys
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

import rocketmq_remoting as remoting
from rocketmq_remoting import CLUSTER, Trouble

DEFAULTS = json.loads(sys.argv[1])
# The host's own file lists added replicas only after the roll-out.
CLUSTER["groups"] |= DEFAULTS.get("groups", {})
# A group that a full disk has stopped takes messages again at this share.
MAX_USE = 0.85
# Growth below this share of a disk is not what fills it.
MIN_GROWTH = 0.01
# Brokers delete once a day, so a log holds a day more than its retention.
DAY = 24
GIB = 1 << 30
MEMORY = Path("/proc/meminfo")


class Broker(NamedTuple):
    hours: int
    log_bytes: int
    log_hours: float
    disk_bytes: float
    disk_use: float

    def project(self, hours: int) -> float:
        """Returns the size of its log with a longer retention, at the rate at which it has grown so far."""
        rate = self.log_bytes / max(self.log_hours, DAY)
        return max(self.log_bytes, rate * (hours + DAY)) if hours > self.hours else self.log_bytes


def read_broker(address: str) -> Broker | None:
    with contextlib.suppress(OSError, Trouble):
        if remoting.listens(address):
            table = remoting.command(address, remoting.RUNTIME, {})["table"]
            # A broker without a message has no folder for its log.
            if total := re.match(r"Total : ([\d.]+) ([KMGTP])", table.get("commitLogDirCapacity", "")):
                return Broker(
                    int(remoting.parse_settings(remoting.read_settings(address))["fileReservedTime"]),
                    int(table["commitLogMaxOffset"]) - max(0, int(table["commitLogMinOffset"])),
                    (time.time() - int(table["earliestMessageTimeStamp"]) / 1000) / 3600,
                    float(total[1]) * 1024 ** (1 + "KMGTP".index(total[2])),
                    float(table["commitLogDiskRatio"]),
                )
    return None


def list_added(group: str) -> list[str]:
    """Lists the brokers that the default of `copies` adds to an existing group."""
    declared = remoting.members(group).values()
    with contextlib.suppress(OSError, Trouble):
        if "brokerMiB" in DEFAULTS:
            record = remoting.copies(group)
            known = remoting.addresses(record["inSyncReplicas"] + (record.get("notInSyncReplicas") or []))
            return [address for address in declared if address not in known and len(known) < len(declared)]
    return []


def find_shortages(running: dict[str, Broker], added: list[str], hours: int) -> Iterator[str]:
    """Describes each disk that these replicas and this retention would fill."""
    logs = {remoting.group_of(address): broker for address, broker in running.items()}
    disks: dict[str, list[str]] = {}
    for address in [*running, *added]:
        disks.setdefault("the engine" if DEFAULTS["hasOneMachine"] else remoting.host_of(address), []).append(
            address
        )
    for name, addresses in disks.items():
        own = [running[address] for address in addresses if address in running]
        copied = [logs[group] for group in map(remoting.group_of, addresses) if group in logs]
        growth = sum(log.project(hours) for log in copied) - sum(broker.log_bytes for broker in own)
        # A host that gets its first broker is assumed to have an empty disk of the same size as the others.
        size = (own or list(running.values()))[0].disk_bytes
        room = size * max(0, MAX_USE - (own[0].disk_use if own else 0))
        if growth > max(room, size * MIN_GROWTH):
            yield f"about {growth / GIB:.3g} GiB more on the disk of {name}, with room for {room / GIB:.3g}"


def find_memory_shortage(added: list[str]) -> str | None:
    """Knows only the machine that it runs on."""
    own = [each for each in added if DEFAULTS["hasOneMachine"] or remoting.host_of(each) == remoting.HOST]
    needed = len(own) * DEFAULTS.get("brokerMiB", 0)
    available = int(MEMORY.read_text().partition("MemAvailable:")[2].split()[0]) // 1024
    return f"{needed} MiB more memory, where {available} are available" if needed > available else None


def check() -> None:
    addresses = remoting.brokers()
    with ThreadPoolExecutor(len(addresses)) as pool:
        answers = zip(addresses, pool.map(read_broker, addresses), strict=True)
    running = {address: broker for address, broker in answers if broker}
    if not running:
        return
    added = [
        address for group in CLUSTER["groups"] for address in list_added(group) if address not in running
    ]
    hours, held = DEFAULTS.get("hours", 0), [broker.hours for broker in running.values()]
    of_disks, of_memory = next(find_shortages(running, added, hours), None), find_memory_shortage(added)
    changes = {}
    if of_disks and hours > min(held):
        changes[f"a retention of {hours} hours"] = f"retentionHours: {max(held)}"
    if of_memory or any(find_shortages(running, added, 0)):
        changes["a third replica of each group"] = "copies: 2"
    if changes:
        raise Trouble(
            f"by default, the cluster gets {' and '.join(changes)}, and would need "
            f"{', and '.join(filter(None, [of_disks, of_memory]))}. "
            f"Make room first, or add to the cluster: {', '.join(changes.values())}"
        )


remoting.main(check)

#!/usr/bin/env python3
# Prints how far a broker is with recovering its store or copying its master's log.
# On a name server, prints how far consumers have emptied a leaving group.
import os
import re
import time
from pathlib import Path

import rocketmq_remoting as remoting
from server_progress import list_java_processes, measure_files, report

LOG = Path("/var/lib/rocketmq/store/commitlog")
LEAVING = remoting.REASON.with_name("leaving")
# An older record is from a command that has ended.
LEAVING_SECONDS = 120
# A broker reads the first page of some files to find where the recovery begins. The kernel maps more.
PROBED_BYTES = 8 << 20


def report_leaving() -> None:
    fields = remoting.text_if_any(LEAVING).split()
    if fields and time.time() - LEAVING.stat().st_mtime < LEAVING_SECONDS:
        report(f"waits for the consumers of {fields[0]}", int(fields[1]), int(fields[2]), "messages")


def report_recovery(group: str) -> None:
    """A broker maps its log into memory and reads it in order, so the resident pages show its position."""
    sizes = measure_files(LOG, "*")
    maps = "".join((process / "smaps").read_text() for process in list_java_processes())
    found = re.findall(rf"(?s) ({re.escape(str(LOG))}/\d+)\n.*?\nRss: +(\d+)", maps)
    if read := [(Path(name), int(kib) << 10) for name, kib in found if int(kib) << 10 > PROBED_BYTES]:
        file, position = max(read)
        earlier = sum(size for each, size in sizes.items() if each < file)
        report(f"is recovering the store of {group}", earlier + position, sum(sizes.values()))
    elif sizes and not maps:
        # A fixed master copies missing messages from a slave before Java starts.
        report(f"is preparing the log of {group}", sum(sizes.values()), None)


def report_broker(group: str) -> None:
    own = remoting.members(group)[remoting.HOST]
    if not remoting.listens(own):
        report_recovery(group)
    elif (master := remoting.master_of(group)) != own:
        # In this order, a slave that is in sync has nothing left.
        (first, end), (_, copied) = remoting.offsets(master), remoting.offsets(own)
        if copied < end:
            report(f"is copying the log of {group}", max(copied - first, 0), end - first)


if os.environ["ROLE"] == "broker":
    remoting.main(lambda: report_broker(os.environ["BROKER_GROUP"]))
else:
    report_leaving()

#!/usr/bin/env python3
# Prints how far a member that serves no clients is with reading or writing its files.
import time

import zookeeper_ensemble as ensemble
import zookeeper_start_rules as rules
from server_progress import list_open_files, measure_files, report
from zookeeper_disk import STORE

# A snapshot that has changed this recently is being written.
WRITING_SECONDS = 2

if not rules.value_in(ensemble.ask_myself("srvr"), "Mode"):
    sizes, positions = measure_files(STORE, "*.*"), list_open_files(STORE)
    logs = sorted((each for each in sizes if each.stem == "log"), key=lambda each: int(each.suffix[1:], 16))
    for file in sorted(positions.keys() & sizes.keys()):
        if file in logs:
            earlier = sum(sizes[each] for each in logs[: logs.index(file)])
            total = sum(sizes[each] for each in logs)
            report("is replaying its transaction logs", earlier + positions[file], total)
        elif time.time() - file.stat().st_mtime > WRITING_SECONDS:
            report("is loading its snapshot", positions[file], sizes[file])
        else:
            report("is writing a snapshot", positions[file], None)

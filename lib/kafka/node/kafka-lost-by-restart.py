#!/usr/bin/env python3
# kafka-lost-by-restart list
# Prints the kept retention settings that a restart of this broker would lose.
# Dynamic configs survive it. But a broker whose dynamic config was deleted by hand runs with the value that
# it has started with, which its file no longer has.
import json
from pathlib import Path

import kafka_cluster as cluster
import kafka_overrides
from drift_lines import print_kept
from kafka_kept import describe_override
from kafka_last_start import STARTED, properties_in
from kafka_retention import SETTINGS
from node_command import main


def print_lost() -> None:
    if cluster.WAITING.exists() or not STARTED.exists():
        return
    started, installed = properties_in(STARTED), properties_in(cluster.PROPERTIES)
    if any(each.shortens(each.value_in(started), each.value_in(installed)) for each in SETTINGS):
        me, given = cluster.myself(), json.loads(Path("/etc/kafka/declared.json").read_text())["properties"]
        kept = kafka_overrides.read(me.connect(), me.id, given).kept
        print_kept(describe_override(each) for each in sorted(kept) if not each.survives_restart)


main({"list": print_lost})

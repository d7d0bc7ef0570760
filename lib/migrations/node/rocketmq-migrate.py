#!/usr/bin/env -S python3 -B
# rocketmq-migrate
# Starts the records of managed objects and users in a cluster that an earlier release has deployed.
# Runs before a deploy replaces the files from which it reads what that release declared.
# Never fails, since the deploy may be the one that fixes a broker or a full disk.
import contextlib
import json
import shutil
from pathlib import Path

import rocketmq_fingerprints as fingerprints
import rocketmq_ledger
import rocketmq_remoting as remoting
from rocketmq_declared_users import read_declared
from rocketmq_fingerprints import Deployed
from rocketmq_ledger import DECLARED, PREVIOUS
from rocketmq_remoting import Told, Trouble


def record_objects() -> None:
    """Keeps a copy of the declarations until a broker has stored them."""
    with contextlib.suppress(OSError):
        if not PREVIOUS.exists():
            Path(shutil.copy(DECLARED, PREVIOUS.with_suffix(".new"))).replace(PREVIOUS)
    for address in remoting.brokers() if remoting.text_if_any(PREVIOUS) else []:
        with contextlib.suppress(OSError, Trouble):
            if not rocketmq_ledger.entries_on(address):
                rocketmq_ledger.enter(address, rocketmq_ledger.read([]))
            PREVIOUS.write_text("")
            return


def record_users(users: list[Told]) -> None:
    brokers = []
    for address in remoting.brokers():
        with contextlib.suppress(OSError, Trouble):
            # A broker gets this topic only after its users.
            if remoting.topic_on(address, remoting.PROBE):
                brokers.append(fingerprints.read(address))
    if any(broker.deployed for broker in brokers):
        return
    with contextlib.suppress(OSError, Trouble):
        entered = rocketmq_ledger.read([broker.address for broker in brokers])
        names = {entry.name for entry in entered if entry.kind == "user"}
        deployed = [Deployed.of(user["name"], read_declared(user)) for user in users if user["name"] in names]
        for broker in brokers:
            fingerprints.store(broker.address, deployed)


def start_records() -> None:
    record_objects()
    declared = json.loads(DECLARED.read_text())
    # Only the declarations of earlier releases lack this key.
    if "durability" not in declared:
        record_users([user for user in declared["users"] if Path(remoting.SECRETS + user["secret"]).exists()])


remoting.main(start_records)

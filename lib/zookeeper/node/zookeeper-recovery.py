#!/usr/bin/env python3
# zookeeper-recovery plan | accept-loss
# ZooKeeper's part of `cdktf-brokers recover`.
import os

import zookeeper_disk as disk
import zookeeper_ensemble as ensemble
from node_command import main

MEMBER = "/opt/brokers/bin/zookeeper-member"


def plan() -> None:
    """Only the first empty member proposes to vote, so that empty members never form a majority."""
    if not ensemble.WAITING.exists() or disk.has_data():
        return
    roll, declared = ensemble.call_roll(), ensemble.declared()
    is_first = all(each > ensemble.MY_ID for each in roll.empty - roll.bootstrapping)
    if roll.membership() or not roll.needs_vote() or not is_first:
        return
    print("accept-loss")
    print(f"Votes with an empty disk, so that the ensemble uses the data of {declared.names(roll.running)}.")
    print(f"Loses the writes that only {declared.names(roll.empty | roll.silent | {ensemble.MY_ID})} had.")
    print("Never reattach their old disks afterwards.")


def accept_loss() -> None:
    hosts = ensemble.declared().hosts
    os.execv(MEMBER, [MEMBER, "accept-loss", *(hosts[each] for each in ensemble.call_roll().silent)])


main({"plan": plan, "accept-loss": accept_loss})

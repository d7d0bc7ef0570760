#!/usr/bin/env python3
# kafka-recovery plan | recover-quorum | accept-loss | alone
# Kafka's part of `cdktf-brokers recover`, for a broker or a controller.
import os
import sys

import kafka_cluster as cluster
import kafka_logs as logs
import kafka_quorum as quorum
import kafka_refill as refill
from kafka_cluster import CONTROLLERS, WAITING
from kafka_logs import DATA
from node_command import CommandError, main, until

FORMAT = "/opt/brokers/bin/kafka-format"
RESUME_SECONDS = 60


def plan_controller() -> None:
    if logs.metadata_end(DATA) is not None:
        return
    source, _ = quorum.newest_copy()
    print("recover-quorum")
    print(f"Starts a new quorum with the newest remaining metadata, which {source} has.")
    print("Loses the changes to topics, users and ACLs that only the lost disks had.")
    print("Never reattach those disks afterwards: their controllers would form a second quorum.")


def plan_broker() -> None:
    if WAITING.exists() and (logs.is_empty(DATA) or logs.vanished_from(DATA)):
        # The losses are known only once a controller is active.
        cluster.quorum()
        losses = refill.plan()
        if losses.losses:
            print("accept-loss\nStarts without its lost data.")
        for extent in sorted(set(losses.losses.values())):
            print(f"Loses {extent} of {', '.join(losses.lost(extent))}.")
    elif cluster.PAUSED.exists():
        print("alone")
        print("Resumes the paused broker, for consumers that assign themselves the partitions that it leads.")
        print("Messages that it accepts with acks=1 or acks=0 may be lost when the other brokers return.")


def plan() -> None:
    if cluster.myself() in CONTROLLERS:
        plan_controller()
    else:
        plan_broker()


def assert_resumed() -> None:
    if cluster.PAUSED.exists():
        raise CommandError(f"the broker is still paused after {RESUME_SECONDS} s: see its log")


def resume() -> None:
    cluster.NO_PAUSE.touch()
    until(RESUME_SECONDS, assert_resumed)
    print("serves readers. Do not restart it: no broker starts without a majority of the controllers")


def run_format() -> None:
    os.execv(FORMAT, [FORMAT, sys.argv[1]])


main({"plan": plan, "recover-quorum": run_format, "accept-loss": run_format, "alone": resume})

#!/usr/bin/env -S python3 -B
# zookeeper-node ACTION [ARGUMENT...]
# The entry point of deploys, plans and commands. Each program describes its arguments and exit codes.
from node_actions import main

main(
    {
        # The member in this container
        "ready": "zookeeper-member ready",
        "may-stop": "zookeeper-member may-stop",
        "leads": "zookeeper-member leads",
        "describe": "zookeeper-member describe",
        "accept-loss": "zookeeper-member accept-loss",
        "progress": "zookeeper-progress",
        "check": "zookeeper-check files",
        "reload": "java-pair",
        # The ensemble, through one member
        "check-omissions": "zookeeper-check omissions",
        "joined": "zookeeper-member joined",
        "degraded": "zookeeper-member degraded",
        "drift": "zookeeper-member drift",
        "leave": "zookeeper-member leave",
        # Commands
        "takes-writes": "zookeeper-takes-writes",
        "recovery": "zookeeper-recovery",
        "drill": "zookeeper-drill",
        "client": "zookeeper-member client",
    }
)

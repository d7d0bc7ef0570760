#!/usr/bin/env -S python3 -B
# kafka-node ACTION [ARGUMENT...]
# The entry point of deploys, plans and commands. Each program describes its arguments and exit codes.
from node_actions import main

main(
    {
        # The server in this container
        "ready": "kafka-server ready",
        "may-stop": "kafka-server may-stop",
        "leads": "kafka-server leads",
        "describe": "kafka-server describe",
        "check": "kafka-server check",
        "upgrade": "kafka-server upgrade",
        "progress": "kafka-loading",
        # The settings of a broker
        "remember": "kafka-broker remember",
        "reload": "kafka-broker reload",
        "restart-cause": "kafka-settings restart-cause",
        "lost-by-restart": "kafka-lost-by-restart list",
        # The cluster, through one broker
        "check-topics": "kafka-declare check",
        "joined": "kafka-group joined",
        "degraded": "kafka-declare degraded",
        "drift": "kafka-declare drift",
        "leave": "kafka-group leave",
        "move-progress": "kafka-replicas progress",
        "settle": "kafka-replicas settle",
        # Dedicated controllers
        "controllers-joined": "kafka-members forget",
        "controllers-leave": "kafka-members leave",
        # Commands
        "takes-writes": "kafka-takes-writes check",
        "warnings": "kafka-replicas warnings",
        "backlogs": "kafka-backlogs list",
        "single-replicas": "kafka-single-replicas list",
        "recovery": "kafka-recovery",
        "drill": "kafka-drill",
        "cli": "kafka-drill tool",
    }
)

#!/usr/bin/env -S python3 -B
# rocketmq-node ACTION [ARGUMENT...]
# The entry point of deploys, plans and commands. Each program describes its arguments and exit codes.
from node_actions import main

main(
    {
        # The server in this container
        "ready": "rocketmq-server ready",
        "may-stop": "rocketmq-server may-stop",
        "hand-over": "rocketmq-server hand-over",
        "leads": "rocketmq-server leads",
        "describe": "rocketmq-server describe",
        "readmit": "rocketmq-server readmit",
        "lead": "rocketmq-server lead",
        "discard": "rocketmq-server discard",
        "progress": "rocketmq-progress",
        # The settings of a broker
        "check": "rocketmq-settings check",
        "reload": "rocketmq-settings reload",
        "remember": "rocketmq-kept remember",
        "lost-by-restart": "rocketmq-kept lost-by-restart",
        # The certificate of a proxy
        "reload-certificate": "rocketmq-pair",
        "restart-cause": "rocketmq-restart-cause",
        # The cluster, through one name server
        "migrate": "rocketmq-migrate",
        "check-space": "rocketmq-space",
        "joined": "rocketmq-joined",
        "degraded": "rocketmq-joined degraded",
        "drift": "rocketmq-joined drift",
        "leave": "rocketmq-leave",
        # Commands
        "takes-writes": "rocketmq-writes check",
        "warnings": "rocketmq-expiry warnings",
        "backlogs": "rocketmq-backlogs",
        "recovery": "rocketmq-recovery",
        "drill": "rocketmq-drill",
        "cli": "rocketmq-mqadmin",
    }
)

#!/bin/bash
# rabbitmq-leave HOST: the command that the manual shows for machines without a roll-out.
exec /opt/brokers/bin/rabbitmq-node leave "$@"

#!/bin/bash
# Prints this node's warnings for `status`.
set -euo pipefail

folder=/var/lib/rabbitmq/set-aside bin=/opt/brokers/bin
[[ ! -d $folder ]] || echo "keeps its data from before a recovery or its removal from the cluster in $folder. Delete that folder to free the space."
# A broker that does not answer has other errors.
{ $bin/rabbitmq-health && LIMIT=10 $bin/rabbitmq-node stuck && LIMIT=15 $bin/rabbitmq-node link-queues; } 2>/dev/null || true

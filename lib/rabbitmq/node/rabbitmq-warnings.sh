#!/bin/bash
# Prints this node's warnings for `status`.
set -euo pipefail

# A broker that is down has other errors, and one of an earlier release has no such action.
LIMIT=20 /opt/brokers/bin/rabbitmq-node link-queues 2>/dev/null || true
folder=/var/lib/rabbitmq/set-aside
[[ ! -d $folder ]] || echo "keeps its data from before a recovery or its removal from the cluster in $folder. Delete that folder to free the space."

#!/bin/bash
# Prints this node's warnings for `status`.
set -euo pipefail

folder=/var/lib/rabbitmq/set-aside
[[ ! -d $folder ]] || echo "keeps its data from before a recovery or its removal from the cluster in $folder. Delete that folder to free the space."

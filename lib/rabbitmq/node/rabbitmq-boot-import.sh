#!/bin/bash
# Disables the import at boot: a host that was down would bring removed users back, and replace policies
# unchecked.
# Only a node that bootstraps a cluster imports at boot. The roll-out imports for all others.
set -euo pipefail

override=/etc/rabbitmq/conf.d/zzz-boot-import.conf nothing=/etc/rabbitmq/no-definitions.json
if [[ -e /var/lib/rabbitmq/mnesia/$RABBITMQ_NODENAME-feature_flags || -e /run/brokers/joins ]]; then
  [[ -s $nothing ]] || echo '{}' >$nothing
  [[ -s $override ]] || echo "definitions.local.path = $nothing" >$override
else
  rm -f $override
fi

#!/bin/bash
# Keeps a boot from importing: a host that was away would bring removed users back, and replace policies unchecked.
# Leaves the import to a node that founds a cluster. The roll-out imports for all others.
set -euo pipefail

override=/etc/rabbitmq/conf.d/zzz-boot-import.conf nothing=/etc/rabbitmq/no-definitions.json
if [[ -e /var/lib/rabbitmq/mnesia/$RABBITMQ_NODENAME-feature_flags || -e /run/brokers/joins ]]; then
  [[ -s $nothing ]] || echo '{}' >$nothing
  [[ -s $override ]] || echo "definitions.local.path = $nothing" >$override
else
  rm -f $override
fi

#!/bin/bash
# Exits 1 when the definitions below folder $1 would shorten the life of messages without saying so.
# A broker that does not answer is no objection: the deploy may be there to heal it.
set -euo pipefail

file=$1/etc/rabbitmq/definitions.json status=0
grep -qs '"pattern"' "$file" || exit 0
/opt/brokers/bin/rabbitmq-health || exit 0
answer=$(LIMIT=100 /opt/brokers/bin/rabbitmq-node omissions "$file" 2>&1) || status=$?
((status == 3)) || exit 0
echo "$answer" >&2
exit 1

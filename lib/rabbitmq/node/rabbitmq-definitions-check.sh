#!/bin/bash
# Exits 1 when the definitions below folder $1 change what cannot change, or would implicitly drop messages
# sooner, or if a federation link with messages would be removed.
# An unresponsive broker does not fail the check: the deploy may be meant to fix it. A killed program does.
set -euo pipefail

path=/etc/rabbitmq/definitions.json plugins=/etc/rabbitmq/enabled_plugins status=0
[[ -e $1$path ]] || exit 0
! cmp -s "$1$path" $path || ! cmp -s "$1$plugins" $plugins || grep -qs '"pattern"' $path || exit 0
/opt/brokers/bin/rabbitmq-health || exit $(($? > 128 ? $? : 0))
answer=$(LIMIT=100 /opt/brokers/bin/rabbitmq-node "vet${ONLY_ASKING:+_plan}" "$1$path" 2>&1) || status=$?
((status == 3)) || exit $((status > 128 ? status : 0))
echo "$answer" >&2
exit 1

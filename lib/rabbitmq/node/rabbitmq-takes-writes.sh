#!/bin/bash
# Exits 0 if clients can publish at this broker. Otherwise prints the causes, and says why not.
# $1: the function of `rabbitmq_takes_writes.script`
set -euo pipefail
bin=/opt/brokers/bin accepts=true

$bin/rabbitmq-health || accepts=false
# Without a running Erlang node, the question would start the slow rabbitmqctl.
if [[ ! -e /run/brokers/waiting ]] && { $accepts || $bin/rabbitmq-health 127.0.0.1 4369; } &&
  output=$(LIMIT=25 $bin/rabbitmq-eval "$1($accepts, ${ONLY_EXIT_CODE:-false})." 2>/dev/null); then
  [[ ${output##*$'\n'} != true ]] || exec sed '$d' <<<"$output"
  sed '$d' <<<"$output" >&2
else
  printf '%s\n' 'cause: not-serving' 'no broker accepts connections' >&2
fi
exit 1

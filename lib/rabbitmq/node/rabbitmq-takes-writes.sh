#!/bin/bash
# Exits 0 if clients can publish at this broker. Otherwise prints the causes, and says why not.
set -euo pipefail
bin=/opt/brokers/bin accepts=true

$bin/rabbitmq-health || accepts=false
if $accepts && $bin/rabbitmq-expired server; then
  reason='the certificate has expired, so clients cannot open TLS connections'
  if grep -qsx 'listeners.tcp = none' /etc/rabbitmq/conf.d/*.conf; then
    printf '%s\n' 'cause: certificate-expired' "$reason" >&2
    exit 1
  fi
  echo 'cause: certificate-expired' >&2
  echo "$reason"
fi
# No tool can connect then. The open port shows that the nodes still are connected: a minority closes it.
if $accepts && $bin/rabbitmq-expired node; then
  echo 'cause: certificate-expired' >&2
  exit 0
fi
# Without a running Erlang node, the question would start the slow rabbitmqctl.
# A forgotten node has a cause of its own, and `start_app` would not help it.
if [[ ! -e /run/brokers/waiting ]] &&
  { $accepts || { $bin/rabbitmq-health 127.0.0.1 4369 && ! $bin/rabbitmq-forgotten ask 2>/dev/null; }; } &&
  output=$(LIMIT=25 $bin/rabbitmq-eval "$(<$bin/rabbitmq_takes_writes)($accepts, ${ONLY_EXIT_CODE:-false})." 2>/dev/null); then
  [[ ${output##*$'\n'} != true ]] || exec sed '$d' <<<"$output"
  sed '$d' <<<"$output" >&2
else
  printf '%s\n' 'cause: not-serving' 'no broker accepts connections' >&2
fi
exit 1

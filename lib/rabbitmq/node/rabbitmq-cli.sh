#!/bin/bash
# Runs a RabbitMQ tool as the broker's user, e.g. `rabbitmq-cli rabbitmqctl status`.
# Skips Debian's wrapper, whose second shell mangles quotes and dollar signs in arguments.
# Ends the tool after LIMIT seconds, 90 by default. When packets get lost, some tools ignore their --timeout.
set -euo pipefail

tool=$1 limit=${LIMIT:-90} status=0
shift
command=$tool
[[ -x /usr/lib/rabbitmq/bin/$tool ]] && command=/usr/lib/rabbitmq/bin/$tool
# The broker runs tools too, and may not set its groups.
groups=init
((EUID == 0)) || groups=keep
export HOME=/var/lib/rabbitmq
cd "$HOME"
timeout --kill-after=3 "$limit" \
  setpriv --reuid=rabbitmq --regid=rabbitmq --$groups-groups "$command" "$@" || status=$?
# 137 means that the tool had to be killed.
[[ $status != 124 && $status != 137 ]] || echo "Error: ${tool##*/} has no answer after $limit s" >&2
exit "$status"

#!/bin/bash
# Runs the given command on the host whose broker has the store.
# On the standby, exits 0 while another broker has the store. Otherwise prints one sentence on standard error.
set -euo pipefail

[[ ! -e /run/brokers/holds-store ]] || exec "$@"
store=/var/lib/rabbitmq/mnesia
if flock --nonblock $store flock --nonblock $store/.lock true; then
  echo 'no broker has the store yet' >&2
  exit 1
fi

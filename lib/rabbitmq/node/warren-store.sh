#!/bin/bash
# Starts a broker whose store moves between two hosts, once no other broker has the store.
# The broker's processes inherit the lock. It is free when the last of them has ended, in whatever way.
set -euo pipefail

# A stop before the broker runs: there is nothing to end.
trap 'exit 0' TERM

store=/var/lib/rabbitmq/mnesia
holding=/run/brokers/holds-store

/opt/brokers/bin/rabbitmq-kept-plugins record 2>/dev/null || true
/opt/brokers/bin/install-files >/dev/null
rm -f /run/brokers/unapplied "$holding"
touch /run/brokers/started

# Locks the folder, which nobody removes as a stale lock. Earlier releases lock only the file.
exec 7<"$store" 8>>"$store/.lock"
for lock in 7 8; do
  ! flock --nonblock $lock || continue
  echo 'warren: another broker has the store: standing by' >&2
  # Waits in the background, since a shell handles no signal during a foreground command.
  flock $lock &
  wait $!
done
echo 'warren: has the store' >&2
touch "$holding"
exec /opt/brokers/bin/rabbitmq-entrypoint

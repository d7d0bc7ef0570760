#!/bin/bash
# Removes the VIP from this host while HAProxy is not listening.
# A killed Keepalived leaves the address behind, and the host would keep answering ARP requests for it.
set -euo pipefail
trap 'exit 0' TERM INT USR1

/opt/brokers/bin/install-files >/dev/null
rm -f /run/brokers/unapplied
touch /run/brokers/started

# Waiting for a pipe without a writer starts no process, as `sleep` would.
exec {never}<> <(:)
while :; do
  read -r -t 0.5 -u "$never" || true
  ! { : <>"/dev/tcp/127.0.0.1/$HEALTH_PORT"; } 2>/dev/null || continue
  while read -r _ device _ address _; do
    ip address del "$address" dev "$device" && echo "proxy: haproxy is gone: gave up $FLOATING_ADDRESS" >&2
  done < <(ip -o -4 address show to "$FLOATING_ADDRESS/32") || true
done

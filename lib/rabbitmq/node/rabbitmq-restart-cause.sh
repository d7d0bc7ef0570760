#!/bin/bash
# Prints a cause when the broker has fewer open files than a restart would give it, or when its write-ahead log
# is too large for a lowered watermark or share. Both are read only at a start. Also prints one for a forgotten
# node.
set -euo pipefail

if /opt/brokers/bin/rabbitmq-forgotten ask; then
  exec echo 'the cluster has forgotten this node'
fi

# Up to twice the declared size still fits below the watermark, so such a change waits for the next restart.
wal=/etc/rabbitmq/conf.d/zz-12-wal.conf bytes=''
if [[ -e $wal ]] && grep -qsF $wal /run/brokers/unapplied; then
  read -r _ _ bytes <$wal
elif grep -qsF shared-machine-limits.conf /run/brokers/unapplied; then
  bytes=$(/opt/brokers/bin/rabbitmq-share log-bytes)
fi
if [[ $bytes ]]; then
  question="maps:get(wal_max_size_bytes, ra_system:fetch(quorum_queues)) =< 2 * $bytes."
  [[ $(LIMIT=60 /opt/brokers/bin/rabbitmq-eval "$question" 2>&1) == true ]] || exec echo 'the size of the write-ahead log'
fi

for process in /proc/[0-9]*; do
  grep -qsazx boot "$process/cmdline" || continue
  [[ $(cat "$process/comm" 2>/dev/null) == beam* ]] || continue
  awk '/^Max open files/ && $4 < $5 && $4 < 1048576 { print "the limit of", $4, "open files" }' "$process/limits"
  exit
done

#!/bin/bash
# Moves the limits out of the configuration file of release 0.5.0 or earlier, then runs the given command.
# The deploy then finds that file unchanged, and restarts nothing; see node-configuration.ts.
set -euo pipefail

prefix=/etc/rabbitmq/conf.d/zz manifest=/etc/brokers/manifest

# Moves the lines that match $2 to the file $3, below the folder $1. A broker can start after any of the steps.
move() {
  local own=$1$prefix-10-cdktf-brokers.conf
  grep -qsE "$2" "$own" || return 0
  grep -E "$2" "$own" >"$1$3"
  grep -vE "$2" "$own" >"$own.new"
  chmod 644 "$1$3" "$own.new"
  sync "$1$3" "$own.new"
  grep -qsF "$3" $manifest || echo "0644 root reload $3" >>$manifest
  sync $manifest
  mv "$own.new" "$own"
}

for root in /etc/brokers/delivered ''; do
  move "$root" '^(vm_memory_high_watermark|disk_free_limit)\.' $prefix-11-limits.conf
  move "$root" '^(raft|quorum_queue)\.wal_max_size_bytes ' $prefix-12-wal.conf
done
exec "$@"

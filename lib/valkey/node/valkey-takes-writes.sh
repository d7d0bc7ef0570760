#!/bin/bash
# Exits 0 if the primary that this server knows takes writes. Otherwise says why not.
set -euo pipefail
# shellcheck source=lib/valkey/node/valkey-common.sh
source /opt/brokers/bin/valkey-common

info=$(ask 127.0.0.1 "$SERVER" info) || fail 'no primary answers'
primary=$(field master_host "$info")
[[ -z $primary ]] || info=$(ask "$primary" "$SERVER" info) || fail 'no primary answers'
[[ $(field role "$info") == master && $(field loading "$info") == 0 ]] || fail 'no primary answers'
[[ $(field aof_last_write_status "$info") == ok ]] || fail 'the primary cannot write its append-only file'
needed=$(ask "${primary:-127.0.0.1}" "$SERVER" config get min-replicas-to-write | tail -n 1)
# The field is missing where the primary needs no replica.
good=$(field min_slaves_good_slaves "$info")
((${good:-$needed} >= needed)) || fail "the primary has $good replicas in sync, and needs $needed to take writes"
limit=$(field maxmemory "$info") used=$(($(field used_memory "$info") - $(field mem_not_counted_for_evict "$info")))
((limit == 0 || used < limit - limit / 100)) || [[ $(field maxmemory_policy "$info") != noeviction ]] ||
  fail 'the primary has reached maxmemory'

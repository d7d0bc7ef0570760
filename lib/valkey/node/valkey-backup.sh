#!/bin/bash
# valkey-backup take | count | check FILE | restore FILE
# Saves all keys as of one moment in an RDB file, and starts a replication anew from one.
set -euo pipefail
# shellcheck source=lib/valkey/node/valkey-common.sh
source /opt/brokers/bin/valkey-common

readonly ANOTHER=75
# A server that sends without a file ends with a mark of this length, which is no part of the data.
readonly MARK_BYTES=40

take() {
  local info mark=0 told=/run/brokers/backup-told
  info=$(ask 127.0.0.1 "$SERVER" info replication persistence) || fail 'the server does not answer' "$ANOTHER"
  [[ ! -e $COPIES/copying && $(field loading "$info") == 0 ]] || fail 'does not have the data yet' "$ANOTHER"
  if [[ $(field role "$info") != master ]]; then
    [[ $(field master_link_status "$info") == up ]] || fail 'does not follow a primary' "$ANOTHER"
  else
    # The fork pauses a server, and sentinels would take the receiver for a replica of the primary.
    [[ -z $(followers "$info") ]] || fail 'is the primary, and leaves it to a replica' "$ANOTHER"
    [[ $(elected || echo "$ADDRESS") == "$ADDRESS" ]] || fail 'is no longer the primary' "$ANOTHER"
  fi
  [[ $(ask 127.0.0.1 "$SERVER" config get repl-diskless-sync) != *yes ]] || mark=$MARK_BYTES
  REDISCLI_AUTH=$(</etc/brokers/secrets/inner-password) "$brand-cli" --user inner -p "$SERVER" \
    "${over_tls[@]}" ${over_tls[@]:+--insecure} --rdb - 2>"$told" | head -c "-$mark" || fail "$(tail -n 1 "$told")"
}

# Leaves out the keys that may expire before a restore.
count() {
  local info
  info=$(ask 127.0.0.1 "$SERVER" info keyspace persistence) || fail 'the server does not answer' "$ANOTHER"
  [[ $(field loading "$info") == 0 ]] || fail 'does not have the data yet' "$ANOTHER"
  awk -F '[=,]' '/^db[0-9]+:/ { keys += $2 - $4 } END { printf "%d lasting keys\n", keys }' <<<"$info"
  echo "$(field rdb_changes_since_last_save "$info") writes"
}

check() {
  local report limit databases last needed
  report=$("$brand-check-rdb" "$1" 2>&1 | tr -d '\0') ||
    fail "it is no RDB file that this server reads: $(grep -a -A 1 'ERROR DETECTED' <<<"$report" | sed -n '2s/^\[[^]]*\] //p')"
  read -r limit databases _ </etc/valkey/limits
  last=$(sed -n 's/.* Selecting DB ID //p' <<<"$report" | sort -n | tail -n 1)
  ((${last:-0} < databases)) || fail "it has keys in database $last: deploy databases: $((last + 1)) in settings"
  needed=$(sed -n "s/.* AUX FIELD used-mem = '\([0-9]*\)'/\1/p" <<<"$report")
  # That figure counts buffers too. Twice the limit is all the memory that the server has.
  ((limit == 0 || ${needed:-0} <= 2 * limit)) ||
    fail "its server has used $((needed >> 20)) MiB, and maxmemory is $((limit >> 20)) MiB: deploy more memoryMiB"
}

# Leaves the disk as that of a new host. Empty sentinels name the first host, which loads a dump that it finds.
restore() {
  local store=$HOME_FOLDER/appendonlydir
  rm -rf "$HOME_FOLDER"/{joined,sentinel.conf,*.rdb,*.aof} "$store"
  [[ ! -e $1 ]] || ln "$1" "$HOME_FOLDER/dump.rdb"
  sync "$HOME_FOLDER"
}

"$1" "${2:-}"

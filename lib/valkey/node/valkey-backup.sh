#!/bin/bash
# valkey-backup take | count [restored] | check FILE | preview FILE | restore FILE
# Saves all keys as of one moment in an RDB file, and restores a replication from one.
set -euo pipefail
# shellcheck source=lib/valkey/node/valkey-common.sh
source /opt/brokers/bin/valkey-common

readonly ANOTHER=75
# A diskless transfer ends with a marker of this length, which is not part of the data.
readonly MARK_BYTES=40

take() {
  local info diskless mark=0 told=/run/brokers/backup-told
  info=$(ask 127.0.0.1 "$SERVER" info replication persistence) || fail 'the server does not answer' "$ANOTHER"
  [[ ! -e $COPIES/copying && $(field loading "$info") == 0 ]] || fail 'does not have the data yet' "$ANOTHER"
  if [[ $(field role "$info") != master ]]; then
    [[ $(field master_link_status "$info") == up ]] || fail 'does not follow a primary' "$ANOTHER"
  else
    # The fork pauses a server, and sentinels would take the receiver for a replica of the primary.
    [[ -z $(followers "$info") ]] || fail 'is the primary, and leaves the backup to a replica' "$ANOTHER"
    [[ $(elected || echo "$ADDRESS") == "$ADDRESS" ]] || fail 'is no longer the primary' "$ANOTHER"
  fi
  diskless=$(ask 127.0.0.1 "$SERVER" config get repl-diskless-sync) || fail 'the server does not answer' "$ANOTHER"
  [[ $diskless != *yes ]] || mark=$MARK_BYTES
  REDISCLI_AUTH=$(</etc/brokers/secrets/inner-password) "$brand-cli" --user inner -p "$SERVER" \
    "${over_tls[@]}" ${over_tls[@]:+--insecure} --rdb - 2>"$told" | head -c "-$mark" || fail "$(tail -n 1 "$told")"
}

# A restore restarts all servers, so the keys that the primary has expired since then were all restored.
count() {
  local info server=127.0.0.1 expired=0
  [[ $1 != restored ]] || server=$(elected) || fail 'the sentinels name no primary' "$ANOTHER"
  info=$(ask "${server/#"$ADDRESS"/127.0.0.1}" "$SERVER" info keyspace persistence stats) ||
    fail 'the server does not answer' "$ANOTHER"
  [[ $(field loading "$info") == 0 ]] || fail 'does not have the data yet' "$ANOTHER"
  [[ $1 != restored ]] || expired=$(field expired_keys "$info")
  awk -F '[=,]' -v expiring="$expired" '/^db[0-9]+:/ { lasting += $2 - $4; expiring += $4 }
    END { printf "%.0f lasting keys\n%.0f keys with an expiry\n", lasting, expiring }' <<<"$info"
  echo "$(field rdb_changes_since_last_save "$info") writes"
}

# Sets `report`, and the memory in bytes that the dump's server has used and that this server allows.
examine() {
  report=$("$brand-check-rdb" "$1" 2>&1 | tr -d '\0') ||
    fail "it is not an RDB file that this server can read: $(grep -a -A 1 'ERROR DETECTED' <<<"$report" | sed -n '2s/^\[[^]]*\] //p')"
  needed=$(sed -n "s/.* AUX FIELD used-mem = '\([0-9]*\)'/\1/p" <<<"$report")
  read -r limit databases _ </etc/valkey/limits
  policy=$(awk '$1 == "maxmemory-policy" { gsub(/["\047]/, "", $2); print tolower($2) }' "$CONF" | tail -n 1)
  sizes="its server has used $((${needed:-0} >> 20)) MiB, and maxmemory is $((limit >> 20)) MiB"
}

check() {
  local last
  examine "$1"
  last=$(sed -n 's/.* Selecting DB ID //p' <<<"$report" | sort -n | tail -n 1)
  ((${last:-0} < databases)) || fail "it has keys in database $last: deploy databases: $((last + 1)) in settings"
  ((limit > 0)) || return 0
  # The dump's figure counts buffers too, so that of a full cache is slightly above its own limit.
  [[ $policy == noeviction ]] || ((${needed:-0} <= limit + limit / 20)) ||
    fail "$sizes, so $policy would evict keys: deploy more memoryMiB, or a higher maxmemory if settings have one"
  # Twice the limit is all the memory that the server has.
  ((${needed:-0} <= 2 * limit)) || fail "$sizes: deploy more memoryMiB, or a higher maxmemory if settings have one"
}

preview() {
  examine "$1"
  awk '$1 == "[info]" { count[$3] = $2 } END {
    if (count["already"] > 0) printf "keys in the backup that have expired since: %s of %s\n", count["already"], count["keys"]
  }' <<<"$report"
  if ((limit == 0 || ${needed:-0} <= limit)); then
    return
  elif [[ $policy == noeviction ]]; then
    echo "$sizes: writes may be rejected until you deploy more memory"
  else
    echo "$sizes: $policy may evict up to 5% of the data"
  fi
}

# Leaves the disk as that of a new host. Empty sentinels name the first host, which loads a dump that it finds.
restore() {
  local store=$HOME_FOLDER/appendonlydir
  rm -rf "$HOME_FOLDER"/{joined,locked-users.acl,offsets,sentinel.conf,*.rdb,*.aof} "$store"
  [[ ! -e $1 ]] || ln "$1" "$HOME_FOLDER/dump.rdb"
  sync "$HOME_FOLDER"
}

"$1" "${2:-}"

#!/bin/bash
# valkey-discarded ACTION
# Reports the writes that this server had as the primary, and that its successor never received.
#   count     counts them, once this server follows the successor; see valkey-offsets.sh
#   warn      prints a line for `status` for each such failover of the last week
#   metrics   prints their number in the last hour, for the alert
set -euo pipefail
# shellcheck source=lib/valkey/node/valkey-common.sh
source /opt/brokers/bin/valkey-common
export LC_ALL=C TZ=UTC

# Has lines of TIME COUNT BOUND. The bound is `at least` if the samples began too late, and otherwise `up to`.
readonly REPORTS=$HOME_FOLDER/discarded-writes
readonly WARN_SECONDS=$((7 * 86400)) ALERT_SECONDS=3600
# The size of the REPLCONF GETACK that precedes each sample.
readonly GETACK_BYTES=37

list_samples() {
  cat "$OFFSETS/samples.old" "$OFFSETS/samples" 2>/dev/null | grep -axE '([0-9]+ ){3}[0-9]+' || true
}

list_parts() {
  find "$OFFSETS" -name '*.aof' -printf '%f\n' | cut -d . -f 1 | sort -n
}

# Prints the last sample up to the offset $1 whose part is still linked, or else the first one.
find_sample() {
  list_samples | awk -v kept="$1" -v first="$(list_parts | head -n 1)" '
    first != "" && $2 >= first + 0 && (found == "" || $1 <= kept + 0) { found = $0 }
    END { print found }'
}

# read_commands SEQUENCE POSITION: prints the append-only file from there on.
read_commands() {
  local part
  for part in $(list_parts); do
    ((part < $1)) || tail -c "+$((part == $1 ? $2 + 1 : 1))" "$OFFSETS/$part.aof"
  done
}

# Counts the writes on standard input, except for the first $1 bytes of the replication stream.
# That stream also has pings and published messages. If the sizes show that it had one, all writes count.
count_writes() {
  tr '\0' . | awk -v kept="$1" -v getack="$GETACK_BYTES" '
    function skip_if_kept() { if (!skipped && (kept == 0 || kept == getack)) { skipped = 1; writes = 0 } }
    BEGIN { skip_if_kept() }
    !arguments { if (/^\*[0-9]+\r$/) { arguments = substr($0, 2) + 0; kept -= length($0) + 1; name = "" } next }
    { kept -= length($0) + 1 }
    !unread { unread = substr($0, 2) + 2; next }
    name == "" { name = tolower($0) }
    (unread -= length($0) + 1) == 0 && --arguments == 0 {
      if (name !~ /^(select|multi|exec)\r$/) writes++
      skip_if_kept()
    }
    END { print writes + 0 }'
}

# Prints the last offset of the history $1 that the primary at $2 has. After another failover or a restart it
# no longer knows, and the offset that all replicas had acknowledged stands in.
find_kept_offset() {
  local info
  info=$(ask "$2" "$SERVER" info replication) || return
  if [[ $(field master_replid2 "$info") == "$1" ]]; then
    echo $(($(field second_repl_offset "$info") - 1))
  else
    list_samples | awk '{ acknowledged = $4 } END { print acknowledged == "" ? 0 : acknowledged }'
  fi
}

count() {
  local info id kept offset sequence position writes=0 bound='up to'
  # A long count outlasts the watchdog's loop that has started it.
  exec 8>/run/valkey-discarded.lock
  flock -n 8 || return 0
  info=$(ask 127.0.0.1 "$SERVER" info replication)
  [[ $(field master_link_status "$info") == up ]] || return 0
  id=$(cat "$OFFSETS/replication-id" 2>/dev/null) || id=''
  # A partial sync shows that the successor had everything.
  if [[ $id && $id != "$(field master_replid2 "$info")" ]]; then
    kept=$(find_kept_offset "$id" "$(field master_host "$info")")
    read -r offset sequence position _ < <(find_sample "$kept")
    [[ -z $offset ]] || writes=$(read_commands "$sequence" "$position" | count_writes $((kept - offset)))
    ((${offset:-0} <= kept)) || bound='at least'
  fi
  if ((writes > 0)); then
    echo "$EPOCHSECONDS $writes $bound" >>"$REPORTS"
    sync "$REPORTS"
    describe "$EPOCHSECONDS" "$writes" "$bound"
  fi
  rm -rf "$OFFSETS"
}

# describe TIME COUNT BOUND
describe() {
  local noun=writes
  (($2 > 1)) || noun='write'
  printf 'a failover discarded %s %s %s that only this server had, at %(%F %T)T UTC.' "$3" "$2" "$noun" "$1"
  echo ' Clients may have been told that they succeeded.'
}

# Prints the reports of the last $1 seconds.
list_reports() {
  [[ ! -e $REPORTS ]] || awk -v since=$((EPOCHSECONDS - $1)) '$1 > since && NF == 4' "$REPORTS"
}

warn() {
  local time writes bound
  list_reports "$WARN_SECONDS" | while read -r time writes bound; do describe "$time" "$writes" "$bound"; done
}

metrics() {
  list_reports "$ALERT_SECONDS" | awk '{ sum += $2 } END { print "brokers_discarded_writes", sum + 0 }'
}

case ${1:-} in
  count | warn | metrics) "$1" ;;
  *) fail 'usage: valkey-discarded count|warn|metrics' 64 ;;
esac

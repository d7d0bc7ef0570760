#!/bin/bash
# Functions that detect a replica whose full syncs keep overflowing its output buffer on the primary.
# Only the primary's log says so, and its counters cover all clients since its start.
# So a replica records these counters when it starts, and whenever a check finds it in sync.

readonly SYNC_COUNTERS=$COPIES/sync-counters

# Prints the id of a process, its full syncs, and its disconnections for an output buffer, from an answer to INFO.
read_sync_counters() {
  echo "$(field run_id "$1") $(field sync_full "$1") $(field client_output_buffer_limit_disconnections "$1")"
}

# record_sync_counters PRIMARY [REPLICA]: with REPLICA, only if the primary still feeds it.
record_sync_counters() {
  local info
  info=$(ask "$1" "$SERVER" info server stats replication) || return 0
  [[ -z ${2:-} || $'\n'$(followers "$info") == *$'\n'"$2 "* ]] || return 0
  read_sync_counters "$info" 2>/dev/null >"$SYNC_COUNTERS" || true
}

# Prints the buffer in MiB to advise for the primary at $1. Fails unless this replica is in such a loop.
find_sync_loop() {
  local info id syncs drops before=('') advice
  info=$(ask "$1" "$SERVER" info server stats replication) || return
  read -r id syncs drops < <(read_sync_counters "$info")
  [[ ! -s $SYNC_COUNTERS ]] || read -ra before <"$SYNC_COUNTERS"
  [[ ${before[0]:-} == "$id" ]] || before=()
  [[ $(ask "$1" "$SERVER" config get client-output-buffer-limit) =~ (slave|replica)\ ([0-9]+)\ ([0-9]+) ]] || return
  advice=$(advise_replica_buffer syncs=$((syncs - ${before[1]:-0})) drops=$((drops - ${before[2]:-0})) \
    hard="${BASH_REMATCH[2]}" soft="${BASH_REMATCH[3]}" backlog="$(field repl_backlog_size "$info")")
  [[ $advice != none ]] && echo "$advice"
}

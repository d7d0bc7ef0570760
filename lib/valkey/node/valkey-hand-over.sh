#!/bin/bash
# valkey-hand-over ADDRESS [--stopping]
# Makes a replica the primary in the place of the server at ADDRESS, and loses no write.
# SENTINEL FAILOVER alone loses the writes that the old primary accepts until it is demoted.
# So writes pause first.
# With --stopping, the server stops afterwards in any case, and this host's sentinel may be stopping too.
set -euo pipefail
# shellcheck source=lib/valkey/node/valkey-common.sh
source /opt/brokers/bin/valkey-common

readonly previous=$1 is_stopping=${2:-}
# The pause outlasts both waits within it, and ends by itself if this script is killed.
readonly PAUSE_MILLISECONDS=45000
SYNC_SECONDS=120 STEP_SECONDS=15 FOLLOW_SECONDS=600
[[ -z $is_stopping ]] || SYNC_SECONDS=12 STEP_SECONDS=4 FOLLOW_SECONDS=4
# The host whose sentinel carries out the failover.
sentinel=$ADDRESS
declare -A furthest=()

# await WHAT SECONDS COMMAND...
await() {
  local deadline=$((SECONDS + $2))
  until "${@:3}"; do
    ((SECONDS < deadline)) || fail "$(name_of "$previous") cannot hand over: $1 after $2 s"
    [[ -z $is_stopping ]] || ask "$sentinel" "$SENTINEL" ping >/dev/null ||
      fail "$(name_of "$previous") cannot hand over: the sentinel of $(name_of "$sentinel") does not answer"
    sleep 0.05
  done
}

# A sentinel reads the priorities of replicas only every 10 s.
priorities_known() {
  local seen address priority
  seen=$(view "$sentinel" replicas ip problem slave-priority) || return
  for address in $replicas; do
    priority=$(field slave_priority "$(ask "$address" "$SERVER" info replication)")
    [[ $priority != 0 ]] && grep -qxF "$address none $priority" <<<"$seen" && continue
    sleep 0.5
    return 1
  done
}

caught_up() {
  local address
  for address in $replicas; do
    (($(field slave_repl_offset "$(ask "$address" "$SERVER" info replication)") + 0 >= offset)) || return
  done
}

fail_over() {
  ask "$sentinel" "$SENTINEL" sentinel failover "$PRIMARY_NAME" >/dev/null || true
}

promoted() {
  for successor in $replicas; do
    [[ $(field role "$(ask "$successor" "$SERVER" info replication)") != master ]] || return 0
  done
  # Asks again each time, since a sentinel may give a failover up.
  [[ $(view "$sentinel" master ip) != "$previous" ]] || fail_over
  return 1
}

agreed() {
  [[ $(opinions | cut -d ' ' -f 2 | sort -u) == "$successor" && $(view "$sentinel" master problem) == none ]] &&
    followers "$(ask "$successor" "$SERVER" info replication)" | grep -v "^$previous " >/dev/null
}

# Extends the `deadline` of `await` while a replica gets further with a full sync than before.
agreed_or_extend() {
  local address info name bytes
  ! agreed || return 0
  for address in $replicas; do
    info=$(ask "$address" "$SERVER" info replication persistence) || continue
    for name in master_sync_read_bytes loading_loaded_bytes; do
      bytes=$(field "$name" "$info")
      ((${bytes:-0} > ${furthest[$address $name]:-0})) || continue
      furthest[$address $name]=$bytes deadline=$((SECONDS + FOLLOW_SECONDS))
    done
  done
  return 1
}

# Sets how long all sentinels tolerate an unresponsive primary.
set_down_after() {
  local address
  for address in $(addresses); do
    ask "$address" "$SENTINEL" sentinel set "$PRIMARY_NAME" down-after-milliseconds "$1" >/dev/null &
  done
  wait
}

# Takes one on another host, which agrees that this server is the primary.
choose_sentinel() {
  for sentinel in $replicas; do
    [[ $(view "$sentinel" master ip problem) != "$previous none" ]] || return 0
  done
  fail "$(name_of "$previous") cannot hand over: no other sentinel watches it"
}

resume() {
  # A stopping server takes no more writes, since a late promotion would lose them.
  [[ $is_stopping ]] || ask "$previous" "$SERVER" client unpause >/dev/null || true
  set_down_after "$down_after"
}

info=$(ask "$previous" "$SERVER" info replication) || fail "$(name_of "$previous") does not answer"
replicas=$(followers "$info" | cut -d ' ' -f 1)
[[ -n $replicas ]] || fail "$(name_of "$previous") cannot hand over: no replica follows it"
[[ -z $is_stopping ]] || choose_sentinel
await 'the sentinel does not see all replicas in sync' "$SYNC_SECONDS" priorities_known

# The pause also holds up the sentinels' pings. A second failover must not compete with this one.
down_after=$(</etc/valkey/down-after)
trap resume EXIT
set_down_after "$PAUSE_MILLISECONDS"
ask "$previous" "$SERVER" client pause "$PAUSE_MILLISECONDS" write >/dev/null || fail "$(name_of "$previous") does not pause"
info=$(ask "$previous" "$SERVER" info replication) || fail "$(name_of "$previous") does not answer"
offset=$(field master_repl_offset "$info")
await 'its replicas have not caught up' "$STEP_SECONDS" caught_up
fail_over
await 'the sentinel has promoted no replica' "$STEP_SECONDS" promoted
# Nothing is discarded, and this server may be stopped before its watchdog has seen that.
[[ $previous != "$ADDRESS" ]] || rm -rf "$OFFSETS" || true
# The sentinel would move them one by one, and the successor may need several before it takes writes.
for address in $replicas; do
  [[ $address == "$successor" ]] || ask "$address" "$SERVER" replicaof "$successor" "$SERVER" >/dev/null || true
done
ask "$previous" "$SERVER" replicaof "$successor" "$SERVER" >/dev/null || fail "$(name_of "$previous") does not become a replica"
for type in normal pubsub; do ask "$previous" "$SERVER" client kill type "$type" >/dev/null || true; done
trap - EXIT
resume
await 'the sentinels and replicas do not all follow its successor' "$FOLLOW_SECONDS" agreed_or_extend
echo "$(name_of "$previous") has handed over to $(name_of "$successor")"

#!/bin/bash
# Keeps a primary from acknowledging writes that a failover would discard, and has the others counted.
#
# An isolated primary loses the connections of its replicas, so that min-replicas-to-write applies at once.
# A stalled primary is killed when the sentinels give it up.
#
# It changes no setting, so nothing is left to undo if it dies: a pause expires, and replicas reconnect.
# A busy machine delays it too, so a timeout only makes it ask the kernel or the sentinels, which decide.
# shellcheck disable=SC2154 # `query` sets a variable for each of FIELDS
set -u
# shellcheck source=lib/valkey/node/valkey-common.sh
source /opt/brokers/bin/valkey-common
# shellcheck source=lib/valkey/node/valkey-kept.sh
source /opt/brokers/bin/valkey-kept
# shellcheck source=lib/valkey/node/valkey-offsets.sh
source /opt/brokers/bin/valkey-offsets
# shellcheck source=lib/valkey/node/valkey-fate.sh
source /opt/brokers/bin/valkey-fate
export LC_ALL=C

readonly TICK_MILLISECONDS=100 IDLE_MILLISECONDS=300
# Writes pause when the replicas' hosts have been silent for 50 ms, and are rejected after 200 ms.
readonly PROBE_MILLISECONDS=25 PAUSE_AT_PROBE=2 REJECT_AT_PROBE=8 ISOLATION_PAUSE_MILLISECONDS=250
# Outlasts a query of the sentinels.
readonly RETURN_PAUSE_MILLISECONDS=1250 SENTINEL_SECONDS=1
# After this much of their timeout, the sentinels may have given the primary up.
readonly OVERDUE_PERCENT=90
readonly RECONNECT_SECONDS=30
# Gets a line each second, which a working loop removes.
readonly MISSED_CHECKS=/run/brokers/watchdog-missed MAX_MISSED_CHECKS=4
readonly LAST_FIELD=repl_backlog_histlen
FIELDS='process_id|paused_timeout_milliseconds|role|master_(link_status|replid|repl_offset)|min_slaves_good_slaves'
FIELDS+="|aof_(rewrites|rewrite_in_progress|base_size|current_size|buffer_length)|$LAST_FIELD"

# The offset that each online replica has acknowledged, by ADDRESS/PORT, now and at the previous tick.
declare -A acknowledged=() previous=()
role='' fate='' previous_offset=0 answered_at=0 isolated_at=0 settings_read_at=-1

read_clock() {
  now=$((${EPOCHREALTIME/./} / 1000))
}

# Sleeps for less than a second, without a process. Bash 5.2 mishandles a timeout that has passed before its
# wait begins, so no sleep is very short.
sleep_milliseconds() {
  local seconds
  printf -v seconds 0.%03d $(($1 > PROBE_MILLISECONDS ? $1 : PROBE_MILLISECONDS))
  read -r -t "$seconds" -u "$never" || true
}

# A deploy changes these without a restart.
read_settings() {
  ((SECONDS / 10 != settings_read_at)) || return 0
  settings_read_at=$((SECONDS / 10))
  needed=$(read_setting min-replicas-to-write "$CONF") down_after=$(</etc/valkey/down-after)
}

# Starts the one client that sends all commands. It reads the password from its input, which `ps` cannot show.
# Its errors begin with a capital letter. Bash reads a pipe byte by byte, so grep drops all other lines.
# shellcheck disable=SC2094 # the file is a named pipe
connect() {
  [[ -z ${requests:-} ]] || exec {requests}>&- {answers}<&-
  rm -f "$COPIES/watchdog" && mkfifo "$COPIES/watchdog" || exit
  exec {answers}< <(
    "$brand-cli" --raw --user inner --askpass -p "$SERVER" "${over_tls[@]}" ${over_tls[@]:+--insecure} \
      <"$COPIES/watchdog" 2>&1 9>&- | grep --line-buffered -E "^(($FIELDS|slave[0-9]+):|id=|[A-Z]..)" 9>&-
  ) {requests}>"$COPIES/watchdog"
  is_new_client=1
  send "$(</etc/brokers/secrets/inner-password)"
}

send() {
  printf '%s\n' "$@" >&"$requests"
}

# has_passed PERCENT SINCE: succeeds on a primary once that much of the sentinels' timeout has passed.
has_passed() {
  read_clock
  [[ $role == master ]] && (($2 > 0 && now - $2 >= down_after * $1 / 100))
}

# A pause also holds up the sentinels' pings, so it stays well below their timeout.
pause_for_sentinels() {
  send "client pause $((down_after / 2 < RETURN_PAUSE_MILLISECONDS ? down_after / 2 : RETURN_PAUSE_MILLISECONDS)) write"
}

ask_sentinels() {
  local address views
  views=$(for address in $(addresses); do
    ASK_SECONDS=$SENTINEL_SECONDS view "$address" master config-epoch ip problem last-ping-sent down-after-milliseconds &
  done | sort -rn)
  fate=$(fate_of_primary address="$ADDRESS" majority="$(majority)" timeout="$down_after" views="$views")
}

# A process that wakes up serves its waiting clients before any command of ours, so only a kill is in time.
kill_server() {
  kill -KILL "$process_id"
  echo 'kills the server, because the sentinels are replacing it and would discard its next writes'
  role='' fate=''
}

# Asks the sentinels early, since that can take longer than a failover on a busy machine.
check_stall() {
  if [[ $fate == awaited ]]; then
    ! has_passed 100 "$answered_at" || kill_server
  elif has_passed "$OVERDUE_PERCENT" "$answered_at" || { [[ -z $fate ]] && has_passed 50 "$answered_at"; }; then
    ask_sentinels
    [[ $fate != replaced ]] || kill_server
  fi
}

# query COMMAND...: sends the commands and INFO, and waits for the answers. Fails for an error.
# Sets FIELDS, `acknowledged`, `syncing` for the other replicas, and `clients` for the lines of CLIENT LIST.
query() {
  local line='' part status is_paused=0 deadline=$((SECONDS + RECONNECT_SECONDS))
  acknowledged=() syncing=' ' clients=() min_slaves_good_slaves=''
  if has_passed "$OVERDUE_PERCENT" "$answered_at"; then pause_for_sentinels && is_paused=1; fi
  send "$@" 'info server clients persistence replication' || return
  for (( ; ; )); do
    [[ ! -s $MISSED_CHECKS ]] || : >"$MISSED_CHECKS"
    # A `read` that has waited for a processor may report a timeout although it has taken a whole line.
    if IFS= read -r -t 0.05 -u "$answers" part || { status=$? && [[ $part == *$'\r' ]]; }; then
      line+=$part
      line=${line%$'\r'}
      case $line in
        "$LAST_FIELD":*) return 0 ;;
        [A-Z]*) return 1 ;;
        '') ;;
        id=*) clients+=("$line") ;;
        slave*) parse_replica "$line" ;;
        *) printf -v "${line%%:*}" %s "${line#*:}" ;;
      esac
      line=''
    else
      ((status > 128 && SECONDS < deadline)) || return 1
      # The timeout may fall within a line.
      line+=$part
      ! has_passed "$OVERDUE_PERCENT" "$answered_at" || ((is_paused++)) || pause_for_sentinels
      check_stall
    fi
  done
}

parse_replica() {
  [[ $1 =~ ip=([^,]*),port=([0-9]*),state=([^,]*),offset=([0-9]*) ]] || return 0
  if [[ ${BASH_REMATCH[3]} == online ]]; then
    acknowledged[${BASH_REMATCH[1]}/${BASH_REMATCH[2]}]=${BASH_REMATCH[4]}
  else
    syncing+="${BASH_REMATCH[1]} "
  fi
}

# Sets `reached` to the addresses of the online replicas whose hosts accept a connection, and `count`.
# A kernel does that for a server that is slow, loading or frozen. A probe that waits for a processor is not
# asleep, so that time does not count as silence.
probe_replicas() {
  local replica process state is_silent silences=0
  local -A probes=()
  reached=' ' count=0
  for replica in "${!acknowledged[@]}"; do
    (: <>"/dev/tcp/$replica") 2>/dev/null &
    probes[$!]=${replica%/*}
  done
  while ((count < needed && ${#probes[@]} > 0 && silences < REJECT_AT_PROBE)); do
    sleep_milliseconds "$PROBE_MILLISECONDS"
    is_silent=1
    for process in "${!probes[@]}"; do
      # A timeout of `read` can leave SIGCHLD blocked in Bash 5.2, and a probe that has ended is then a zombie.
      if read -r _ _ state _ 2>/dev/null <"/proc/$process/stat" && [[ $state != Z ]]; then
        [[ $state == S ]] || is_silent=0
      else
        if wait "$process"; then reached+="${probes[$process]} " count=$((count + 1)); fi
        unset "probes[$process]"
      fi
    done
    ((count >= needed || !is_silent || ++silences < PAUSE_AT_PROBE)) ||
      send "client pause $ISOLATION_PAUSE_MILLISECONDS write"
  done
  ((${#probes[@]} == 0)) || { disown "${!probes[@]}"; kill -KILL "${!probes[@]}"; } 2>/dev/null
}

# Leaves a full sync alone, which would have to start again.
disconnect_unreached() {
  local client spared="$reached$syncing"
  query 'client list type replica' || return
  for client in "${clients[@]}"; do
    [[ $client =~ ^id=([0-9]+)\ addr=([^ ]*): && $spared != *" ${BASH_REMATCH[2]} "* ]] || continue
    send "client kill id ${BASH_REMATCH[1]}"
  done
  # The held writes get their error now. A longer pause is that of a hand-over.
  ((paused_timeout_milliseconds > ISOLATION_PAUSE_MILLISECONDS)) || send 'client unpause'
  echo 'rejects writes, because the hosts of its replicas do not answer'
}

check_isolation() {
  local replica current=0
  for replica in "${!acknowledged[@]}"; do
    ((${acknowledged[$replica]} == ${previous[$replica]:--1} && ${acknowledged[$replica]} < previous_offset)) ||
      current=$((current + 1))
    previous[$replica]=${acknowledged[$replica]}
  done
  previous_offset=$master_repl_offset
  ((current < needed && ${min_slaves_good_slaves:-0} >= needed)) || return 0
  probe_replicas
  ((count >= needed)) || { isolated_at=$answered_at && disconnect_unreached; }
}

# Replicas follow a returning primary for up to a second after one of them has been promoted.
check_return() {
  local since=$((isolated_at > 0 ? isolated_at : answered_at))
  ((${#acknowledged[@]} >= needed)) || return 0
  isolated_at=0
  has_passed "$OVERDUE_PERCENT" "$since" || return 0
  pause_for_sentinels
  ask_sentinels
  [[ $fate != replaced ]] || kill_server
}

# WAIT makes the replicas acknowledge at once, which they otherwise do once a second. A replica rejects it.
tick() {
  local commands=()
  [[ $role != master ]] || ((is_new_client)) || commands=('wait 99 1')
  query "${commands[@]}" || return
  [[ $role == master ]] || isolated_at=0
  check_return
  read_clock
  answered_at=$now is_new_client=0 fate=''
  if [[ $role == master ]]; then
    record_offset
    check_isolation
  elif [[ ${master_link_status:-} == up && -d $OFFSETS ]]; then
    /opt/brokers/bin/valkey-discarded count 9>&- || true
  fi
}

watch() {
  local started period
  exec {never}<> <(:)
  trap '' PIPE
  connect
  for (( ; ; )); do
    read_settings
    read_clock
    started=$now
    if ! tick; then
      # A server that runs a slow script answers with an error.
      check_stall
      sleep_milliseconds "$IDLE_MILLISECONDS"
      connect
    fi
    period=$IDLE_MILLISECONDS
    [[ $role != master ]] || period=$TICK_MILLISECONDS
    read_clock
    sleep_milliseconds $((now < started ? period : started + period - now))
  done
}

exec 9>/run/brokers/watchdog.lock
flock -n 9 || exit 0
# Replaces a loop that has ended or hangs.
for (( ; ; )); do
  : >"$MISSED_CHECKS"
  watch &
  while sleep 1 && kill -0 $! 2>/dev/null && (($(wc -l <"$MISSED_CHECKS") < MAX_MISSED_CHECKS)); do
    echo >>"$MISSED_CHECKS"
  done
  kill -KILL $! 2>/dev/null
  echo 'restarts its watchdog'
done

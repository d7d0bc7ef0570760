#!/bin/bash
# valkey-node ACTION [ARGUMENT...]
# The entry point of deploys, plans and commands. A failure prints one line on standard error.
# These actions concern the server or the sentinel of this container, and are in this script:
#   ready [--wait SECONDS] [--explain] [--without HOST]...
#   may-stop | leads | before-stop | stopping | describe | leave HOST...
#   fits [PRIMARY_NAME] | lost-by-restart | accept-loss [--confirm]
set -euo pipefail

# The other actions have a script of their own, which describes them.
case ${1:-} in
  remember | restart-cause | reload | joined | drift | repair) exec /opt/brokers/bin/valkey-declared "$@" ;;
  check) exec /opt/brokers/bin/valkey-trial "${@:2}" ;;
  progress | takes-writes | warnings | recovery | drill) exec "/opt/brokers/bin/valkey-$1" "${@:2}" ;;
  cli) exec /opt/brokers/bin/valkey-drill "$@" ;;
  status) exec /opt/brokers/bin/node-status "${@:2}" ;;
esac
# shellcheck source=lib/valkey/node/valkey-common.sh
source /opt/brokers/bin/valkey-common
# shellcheck source=lib/valkey/node/valkey-kept.sh
source /opt/brokers/bin/valkey-kept
# shellcheck source=lib/valkey/node/valkey-sync.sh
source /opt/brokers/bin/valkey-sync

readonly NOT_YET=75 NO_ANSWER=69 STAYS=3 TIMED_OUT=124
readonly ACCEPTING='to continue, run valkey-node accept-loss --confirm'
port=$SERVER
[[ $ROLE == server ]] || port=$SENTINEL
# Space-separated addresses of the hosts whose problems are ignored.
without=' '
# Set for `status`. A deploy must be able to get past a full server to give it more memory.
explain=

own() {
  ask 127.0.0.1 "$port" "$@"
}

counts() {
  [[ $without != *" $1 "* ]]
}

# Fails with the reason $2. With --explain, it first prints the cause $1, by which `status` chooses its advice.
fail_as() {
  [[ -z $explain ]] || echo "cause: $1" >&2
  fail "$2"
}

# Fails after `ask` has exited with $1. Only a process that hangs lets it time out.
fail_unanswered() {
  (($1 != TIMED_OUT)) || fail_as unresponsive "the $ROLE does not answer"
  fail "the $ROLE does not answer"
}

# Fails with what the entry point waits for, and for a full disk.
assert_started() {
  local full
  ! full=$(disk_problem) || fail_as disk-full "$full"
  [[ ! -e $COPIES/loss ]] || fail_as needs-recovery "$(<"$COPIES/loss"): $ACCEPTING"
  [[ ! -e $COPIES/waiting ]] || fail_as waiting "$(<"$COPIES/waiting")"
}

# Reports a disk that may be too small for a full sync from the primary at $1, which is written twice.
scarce_room() {
  local bytes
  bytes=$(field used_memory "$(ask "$1" "$SERVER" info memory)")
  (($(free_mib) >= ${bytes:-0} >> 19)) || echo ", and its disk has only $(free_mib) MiB free"
}

# Fails if this replica, which is not in sync, keeps overflowing its buffer on the primary at $1.
assert_no_sync_loop() {
  local mib
  ! mib=$(find_sync_loop "$1") || fail_as "sync-loop $(name_of "$ADDRESS") ${mib}mb" \
    "repeats its full sync, because the primary $(name_of "$1") has disconnected it at client-output-buffer-limit"
}

server_ready() {
  local info primary follows
  assert_started
  info=$(own info) || fail_unanswered $?
  follows=$(field master_host "$info")
  if [[ $(field loading "$info") != 0 ]]; then
    [[ $(field master_sync_in_progress "$info") != 1 ]] || assert_no_sync_loop "$follows"
    fail_as starting 'is loading its data'
  fi
  [[ $(field aof_last_write_status "$info") == ok ]] || fail 'cannot write its append-only file'
  primary=$(elected) || primary=${follows:-$ADDRESS}
  # A failing sync from a primary that answers is this replica's own problem. A roll-out must know of it,
  # or it would wait for this replica before the primary gets the fix.
  counts "$primary" || [[ $(field master_link_status "$info") == down &&
    $(field role "$(ask "$primary" "$SERVER" info replication)") == master ]] || return 0
  [[ ${follows:-$ADDRESS} == "$primary" ]] ||
    fail_as waiting "takes $(name_of "${follows:-$ADDRESS}") for the primary, but the sentinels name $(name_of "$primary")"
  if [[ -n $follows ]]; then
    [[ $(field master_link_status "$info") == up ]] || assert_no_sync_loop "$primary"
    [[ $(field master_link_status "$info") == up && ! -e $COPIES/copying ]] ||
      fail_as waiting "does not have the data of the primary $(name_of "$primary") yet$(scarce_room "$primary")"
    record_sync_counters "$primary" "$ADDRESS"
  elif [[ $(field min_slaves_good_slaves "$info") == 0 ]]; then
    for follows in $(others); do ! counts "$follows" || fail_as waiting 'takes no writes, since no replica follows'; done
  fi
  [[ -z $explain || ${IGNORE_ALARMS:-} || $(field role "$info") != master ]] || ! is_full "$info" ||
    fail "$(explain_full "$info")"
}

sentinel_ready() {
  local info primary problem quorum replicas sentinels address
  assert_started
  info=$(own info sentinel) || fail_unanswered $?
  [[ $(field sentinel_tilt "$info") == 0 ]] || fail_as starting 'was stalled, and acts again 30 s later (TILT)'
  read -r primary problem quorum < <(view 127.0.0.1 master ip problem quorum) ||
    fail "does not watch $PRIMARY_NAME"
  [[ $quorum != "$GUESSING" ]] || fail_as waiting 'its disk was empty, so it waits for others to name the primary'
  ! counts "$primary" || [[ $problem == none ]] ||
    fail_as network "sees the primary $(name_of "$primary") as $problem"
  replicas=$(view 127.0.0.1 replicas ip problem) || fail 'the sentinel does not answer'
  sentinels=$(view 127.0.0.1 sentinels ip problem) || fail 'the sentinel does not answer'
  for address in $(others); do
    counts "$address" || continue
    grep -qxF "$address none" <<<"$sentinels" ||
      fail_as network "does not reach the sentinel of $(name_of "$address")"
    [[ $address == "$primary" ]] || grep -qxF "$address none" <<<"$replicas" ||
      fail_as network "does not reach the replica $(name_of "$address")"
  done
}

# Lets a deploy get past a sentinel that monitors the wrong primary or none, which its last step fixes.
awaits_repair() {
  [[ $ROLE == sentinel && -z $explain && $(/opt/brokers/bin/valkey-members misdirected) ]]
}

ready() {
  local seconds=0 reason
  while (($# > 0)); do
    case $1 in
      --wait) seconds=$2 && shift ;;
      --explain) explain=yes ;;
      --without) without+="$(address_of "$2") " && shift ;;
    esac
    shift
  done
  until reason=$("${ROLE}_ready" 2>&1); do
    ! awaits_repair || return 0
    ((SECONDS < seconds)) || fail "$reason"
    sleep 0.5
  done
}

# Succeeds if the primary at $1 would keep enough replicas without the hosts in $without. Otherwise exits with $2.
# It needs at most $3.
assert_writable() {
  local info needed address left=0
  info=$(ask "$1" "$SERVER" info replication) || fail "the primary $(name_of "$1") does not answer" "$2"
  needed=$(get_setting "$1" min-replicas-to-write) || fail "the primary $(name_of "$1") does not answer" "$2"
  ((needed <= ${3:-needed})) || needed=$3
  # One of the replicas becomes the primary.
  counts "$1" || needed=$((needed + 1))
  for address in $(followers "$info" | cut -d ' ' -f 1); do ! counts "$address" || left=$((left + 1)); done
  ((left >= needed)) || fail "writes would stop: they need $needed other replicas in sync, and $left are" "$2"
}

server_may_stop() {
  local info
  [[ ! -e $COPIES/waiting ]] || return 0
  info=$(own info replication) || fail 'the server does not answer' "$NO_ANSWER"
  without+="$ADDRESS "
  if [[ $(field role "$info") == master ]]; then
    assert_writable "$ADDRESS" "$NOT_YET"
  elif [[ $(field master_link_status "$info") == up ]]; then
    assert_writable "$(field master_host "$info")" "$NOT_YET"
  fi
}

sentinel_may_stop() {
  local code=0 address answers
  own ping >/dev/null || code=$?
  # A sentinel that refuses connections has no vote to lose. One that is only slow has.
  ((code == 0 || code == TIMED_OUT)) || exit $((code > 128 ? code : 0))
  answers=$(for address in $(others); do view "$address" master ip & done | wc -l)
  ((answers >= $(majority))) ||
    fail 'the other sentinels would not be a majority' $((code == 0 ? NOT_YET : NO_ANSWER))
}

lost_by_restart() {
  [[ -e $COPIES/waiting ]] || list_kept "${STAGED_FILES:-}$CONF" || fail 'the server does not answer' "$NO_ANSWER"
}

leads() {
  [[ $(field role "$(own info replication)") == master ]]
}

before_stop() {
  local info address
  [[ ! -e $COPIES/waiting ]] || return 0
  info=$(ASK_SECONDS=60 own info replication) || fail 'the server does not answer'
  keep_users
  # The server cannot start again unless the sentinels know the primary.
  /opt/brokers/bin/valkey-members redirect
  # shellcheck disable=SC2046 # each address is a word
  /opt/brokers/bin/valkey-users share $(followers "$info" | cut -d ' ' -f 1 | grep -xFf <(addresses))
  [[ $(field role "$info") == master ]] || return 0
  for address in $(followers "$info" | cut -d ' ' -f 1); do assert_successor_keeps "$ADDRESS" "$address" 1; done
  # With exec, a caller whose time is up waits until the sentinels have their timeout again.
  exec /opt/brokers/bin/valkey-hand-over "$ADDRESS" "$@"
}

# Runs when the container is stopped. A deploy has handed over by then, but a reboot has not.
stopping() {
  ! leads || before_stop --stopping
}

# Moves the primary to a host that stays. The sentinels forget the others in the roll-out that follows.
leave() {
  local host primary address info replicas most
  for host in "$@"; do without+="$(address_of "$host") "; done
  # The code allows no higher min-replicas-to-write for the hosts that stay.
  most=$(($(addresses | wc -l) - $(wc -w <<<"$without") - 2))
  most=$((most > 1 ? most : 1))
  primary=$(elected) || fail 'no majority of the sentinels answers' "$STAYS"
  assert_writable "$primary" "$STAYS" "$most"
  info=$(ask "$primary" "$SERVER" info replication) || fail "the primary $(name_of "$primary") does not answer" "$STAYS"
  replicas=$(followers "$info" | cut -d ' ' -f 1)
  for address in $replicas; do
    counts "$primary" || ! counts "$address" || assert_successor_keeps "$primary" "$address" "$STAYS"
  done
  /opt/brokers/bin/valkey-users share || exit "$STAYS"
  for address in $(addresses); do
    (($(get_setting "$address" min-replicas-to-write) + 0 <= most)) ||
      ask "$address" "$SERVER" config set min-replicas-to-write "$most" >/dev/null
  done
  for address in $without; do
    ask "$address" "$SERVER" config set replica-priority $((IN_SYNC * 10)) >/dev/null ||
      counts "$primary" || ! grep -qxF "$address" <<<"$replicas" ||
      fail "$(name_of "$address") does not answer, and could become the primary"
  done
  counts "$primary" || /opt/brokers/bin/valkey-hand-over "$primary"
}

# Prints the memory that counts against maxmemory, from an answer to INFO.
data_bytes() {
  echo $(($(field used_memory "$1") - $(field mem_not_counted_for_evict "$1")))
}

# Succeeds at the limit, unless a key can be evicted. The volatile policies evict only keys that expire.
is_full() {
  local limit
  limit=$(field maxmemory "$1")
  ((limit > 0 && $(data_bytes "$1") >= limit - limit / 100)) &&
    ! [[ $1 =~ maxmemory_policy:(allkeys|volatile.*,expires=[1-9]) ]]
}

# Says whether data or client buffers have filled the server, from an answer to INFO.
# Valkey 9.1 also counts replies that only refer to a value, so `data` is a lower bound there.
explain_full() {
  local limit buffers data
  limit=$(field maxmemory "$1") buffers=$(field mem_clients_normal "$1")
  data=$(($(data_bytes "$1") - buffers))
  if ((data >= limit - limit / 50)); then
    echo 'FULL: it rejects writes until you delete keys or raise memoryMiB'
  else
    echo "FULL: it rejects writes while client buffers take $((buffers >> 20)) MiB of maxmemory ($((limit >> 20)) MiB)"
  fi
}

memory_use() {
  local limit summary
  limit=$(field maxmemory "$1") summary="$(field used_memory_human "$1") used"
  ((limit == 0)) || summary+=" of $(field maxmemory_human "$1")"
  ! is_full "$1" || summary+=", $(explain_full "$1")"
  summary+=", $(($(field mem_clients_normal "$1") >> 20)) MiB used by client buffers"
  echo "$summary"
}

not_loaded() {
  [[ ! -d $ASIDE ]] || find "$ASIDE" -mindepth 1 -maxdepth 1 -printf ', NOT LOADED: %p'
}

accept_loss() {
  [[ -e $COPIES/loss ]] || fail "the $ROLE is not waiting for lost data, so there is no loss to accept"
  [[ ${1:-} == --confirm ]] || fail "$(<"$COPIES/loss"): $ACCEPTING"
  cat "$COPIES/loss"
  touch "$COPIES/accepted"
}

describe() {
  local info release primary summary
  info=$(own info) || fail "the $ROLE does not answer"
  release=$(field "${brand}_version" "$info")
  if [[ $ROLE == sentinel ]]; then
    primary=$(view 127.0.0.1 master ip)
    summary="sentinel for $(name_of "$primary")"
  elif [[ $(field role "$info") == master ]]; then
    summary="primary of $(followers "$info" | wc -l) replicas, $(memory_use "$info")"
  else
    summary="replica of $(name_of "$(field master_host "$info")"), link $(field master_link_status "$info")"
  fi
  echo "${brand^} $release, $summary$(not_loaded)"
}

case ${1:-} in
  ready | leads | before-stop | stopping | leave | describe | lost-by-restart | accept-loss) "${1//-/_}" "${@:2}" ;;
  fits)
    # shellcheck source=lib/valkey/node/valkey-fits.sh
    source /opt/brokers/bin/valkey-fits
    fits "${2:-$PRIMARY_NAME}"
    ;;
  may-stop) "${ROLE}_may_stop" ;;
  *) fail 'usage: valkey-node ready|may-stop|leads|before-stop|leave|describe|fits|lost-by-restart|accept-loss' 64 ;;
esac

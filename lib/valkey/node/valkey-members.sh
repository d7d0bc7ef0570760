#!/bin/bash
# valkey-members ACTION
# Compares what this host's sentinel and server need for a failover with the declared hosts.
#   drift         prints a `members` line for each difference. A process that does not answer has none
#   repair        ends the differences without a restart, so that the sentinel keeps its vote, and prints them
#   misdirected   prints a sentence if the sentinel monitors the wrong primary, or none
#   redirect      makes all such sentinels monitor the primary
set -euo pipefail
# shellcheck source=lib/valkey/node/valkey-common.sh
source /opt/brokers/bin/valkey-common
# shellcheck source=lib/valkey/node/valkey-kept.sh
source /opt/brokers/bin/valkey-kept

# A sentinel asks the primary for its replicas every 10 s.
readonly INFO_DUE_MILLISECONDS=9300
readonly WAIT_SECONDS=30

# sentinel ADDRESS SUBCOMMAND...
sentinel() {
  ask "$1" "$SENTINEL" sentinel "${@:2}" >/dev/null || fail "$(name_sentinel "$1") rejects SENTINEL ${2^^}"
}

name_sentinel() {
  if [[ $1 == 127.0.0.1 ]]; then echo 'its sentinel'; else echo "the sentinel of $(name_of "$1")"; fi
}

# with_password ADDRESS PORT COMMAND...: appends the inter-node password, and keeps it out of the process list.
with_password() {
  printf %s "$(</etc/brokers/secrets/inner-password)" | ask "$1" "$2" -x "${@:3}" >/dev/null ||
    fail 'cannot set the inter-node password'
}

# Prints the primary by this host's server, unless that is cut off or has no replica.
find_primary() {
  local info
  info=$(ask 127.0.0.1 "$SERVER" info replication) || return 0
  if [[ $(field master_link_status "$info") == up ]]; then
    field master_host "$info"
  elif [[ $(field role "$info") == master && $(followers "$info") ]]; then
    echo "$ADDRESS"
  fi
}

# Examines the sentinel at $1. The others correct it only after a failover, which raises the epoch.
misdirected() {
  local info monitored epoch quorum primary
  info=$(ask "$1" "$SENTINEL" info sentinel) || return 0
  [[ $info == *"name=$PRIMARY_NAME,"* ]] || { echo "$(name_sentinel "$1") monitors no primary" && return; }
  read -r monitored epoch quorum < <(view "$1" master ip config-epoch quorum) || return 0
  primary=$(find_primary)
  [[ $epoch != 0 || $quorum == "$GUESSING" || ${primary:-$monitored} == "$monitored" ]] ||
    echo "$(name_sentinel "$1") monitors $(name_of "$monitored"), but the primary is $(name_of "$primary")"
}

# list_undeclared sentinels|replicas PORT
list_undeclared() {
  view 127.0.0.1 "$1" ip port | tr ' ' : | grep -vxFf <(addresses | sed "s/\$/:$2/") | sort | paste -sd ' ' || true
}

describe_undeclared() {
  local found primary
  found=$(list_undeclared sentinels "$SENTINEL")
  [[ -z $found ]] || echo "its sentinel counts the votes of sentinels that the code does not declare: $found"
  found=$(list_undeclared replicas "$SERVER")
  [[ -z $found ]] || echo "its sentinel lists replicas that the code does not declare: $found"
  primary=$(view 127.0.0.1 master ip) || true
  [[ -z $primary ]] || addresses | grep -xF "$primary" >/dev/null ||
    echo "its sentinel monitors the primary $primary, which the code does not declare"
}

# Prints the name, the running value and the declared value of each setting of the sentinel that differs.
compare_sentinel() {
  local quorum down_after
  read -r quorum down_after < <(view 127.0.0.1 master quorum down-after-milliseconds) || return 0
  [[ $quorum == "$GUESSING" || $quorum == "$(majority)" ]] || echo "quorum $quorum $(majority)"
  [[ $down_after == "$(</etc/valkey/down-after)" ]] ||
    echo "down-after-milliseconds $down_after $(</etc/valkey/down-after)"
}

describe_sentinel() {
  compare_sentinel | awk '{ print "the " $1 " of its sentinel is " $2 ", but the code declares " $3 }'
}

# With a lower number, the sentinels would prefer a replica to one that has more writes.
describe_priority() {
  local priority
  [[ ! -e $COPIES/copying ]] && priority=$(get_setting 127.0.0.1 replica-priority) || return 0
  case $priority in
    "$IN_SYNC") ;;
    0) echo 'replica-priority is 0, so the sentinels never promote this server' ;;
    *) echo "replica-priority is $priority instead of $IN_SYNC, so the sentinels may promote a replica that is behind" ;;
  esac
}

describe_credentials() {
  local name password
  name=$(ask 127.0.0.1 "$SERVER" config get masteruser) && password=$(ask 127.0.0.1 "$SERVER" config get masterauth) ||
    return 0
  [[ ${name#*$'\n'} == inner && ${password#*$'\n'} == "$(</etc/brokers/secrets/inner-password)" ]] ||
    echo 'masteruser or masterauth differs from the code, so this server cannot follow another primary'
}

drift() {
  {
    misdirected 127.0.0.1
    describe_undeclared
    describe_sentinel
    describe_priority
    describe_credentials
  } | sed 's/^/members\tthe replication\t/'
}

# await COMMAND...
await() {
  local deadline=$((SECONDS + WAIT_SECONDS))
  until "$@"; do
    ((SECONDS < deadline)) || return
    sleep 0.2
  done
}

# Succeeds if the sentinel reaches all declared servers and sentinels.
reaches_all() {
  local servers sentinels address
  servers=$(view 127.0.0.1 master ip problem && view 127.0.0.1 replicas ip problem) &&
    sentinels=$(view 127.0.0.1 sentinels ip problem && echo "$ADDRESS none") || return
  for address in $(addresses); do
    grep -qxF "$address none" <<<"$servers" && grep -qxF "$address none" <<<"$sentinels" || return
  done
}

monitor_primary() {
  local primary down_after
  primary=$(find_primary) down_after=$(</etc/valkey/down-after)
  [[ $primary ]] || fail 'its server does not know the primary, so no sentinel can be told to monitor it'
  ask "$1" "$SENTINEL" sentinel remove "$PRIMARY_NAME" >/dev/null || true
  sentinel "$1" monitor "$PRIMARY_NAME" "$primary" "$SERVER" "$(majority)"
  sentinel "$1" set "$PRIMARY_NAME" auth-user inner down-after-milliseconds "$down_after" \
    failover-timeout "$(</etc/valkey/failover-timeout)"
  with_password "$1" "$SENTINEL" sentinel set "$PRIMARY_NAME" auth-pass
}

is_info_due() {
  (($(view 127.0.0.1 master info-refresh) + 0 >= INFO_DUE_MILLISECONDS))
}

# A sentinel that was reset still votes, but can lead no failover until it has found the replicas again.
# So it is reset just before it asks for them, and finds all hosts before the next sentinel has its turn.
forget_undeclared() {
  await reaches_all || fail 'its sentinel does not reach all hosts, and a reset would make it forget them'
  await is_info_due || true
  sentinel 127.0.0.1 reset "$PRIMARY_NAME"
  await reaches_all || fail "its sentinel has not found all hosts again after $WAIT_SECONDS s"
}

# fix DESCRIBE FIX [ADDRESS]: runs FIX if DESCRIBE prints anything, and prints the lines that are gone afterwards.
fix() {
  local before
  before=$("$1" "${@:3}")
  [[ $before ]] || return 0
  "$2" "${@:3}"
  grep -vxFf <("$1" "${@:3}") <<<"$before" | sed 's/$/: set back/' || true
}

set_sentinel() {
  # shellcheck disable=SC2046 # each name and each value is a word
  sentinel 127.0.0.1 set "$PRIMARY_NAME" $(compare_sentinel | cut -d ' ' -f 1,3)
}

set_priority() {
  ask 127.0.0.1 "$SERVER" config set replica-priority "$IN_SYNC" >/dev/null || fail 'the server rejects its priority'
}

set_credentials() {
  with_password 127.0.0.1 "$SERVER" config set masteruser inner masterauth
}

redirect() {
  local address
  for address in 127.0.0.1 $(others); do fix misdirected monitor_primary "$address"; done
}

# The reset comes last. After it, a sentinel finds only those that monitor the primary, and until then only
# its quorum keeps it from electing itself.
repair() {
  fix describe_credentials set_credentials
  fix describe_priority set_priority
  redirect
  fix describe_sentinel set_sentinel
  fix describe_undeclared forget_undeclared
}

case ${1:-} in
  drift | repair | redirect) "$1" ;;
  misdirected) misdirected 127.0.0.1 ;;
  *) fail 'usage: valkey-members drift|repair|misdirected|redirect' 64 ;;
esac

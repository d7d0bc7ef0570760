#!/bin/bash
# Exits 0 if the primary that this server knows takes a write. Otherwise prints the cause, and says why not.
set -euo pipefail
# shellcheck source=lib/valkey/node/valkey-common.sh
source /opt/brokers/bin/valkey-common

readonly TIMED_OUT=124 ASK_SECONDS=5

# reject CAUSE REASON [VALUE]
reject() {
  echo "cause: $1 $(name_of "${primary:-$ADDRESS}") ${3:-}" >&2
  fail "$2"
}

reject_as_full() {
  local declared reason='the primary has reached maxmemory'
  read -r declared _ </etc/valkey/limits
  ((limit >= declared)) || reject maxmemory-lowered "$reason" "$declared"
  ((used - $(field mem_clients_normal "$info") >= limit - limit / 50)) || reject client-buffers "$reason"
  reject maxmemory "$reason"
}

# The key never exists, so the write passes all of the server's checks and then changes nothing.
try_write() {
  local place=(-h "${primary:-127.0.0.1}" -p "$SERVER" "${over_tls[@]}")
  [[ -n $primary || ${#over_tls[@]} == 0 ]] || place+=(--insecure)
  REDISCLI_AUTH=$(</etc/brokers/secrets/inner-password) timeout "$ASK_SECONDS" \
    "$brand-cli" -e --raw --user inner "${place[@]}" set cdktf-brokers:probe '' xx 2>&1
}

info=$(ask 127.0.0.1 "$SERVER" info) || reject not-serving 'no primary answers'
primary=$(field master_host "$info")
[[ -z $primary ]] || info=$(ask "$primary" "$SERVER" info) || reject not-serving 'no primary answers'
[[ $(field role "$info") == master && $(field loading "$info") == 0 ]] || reject not-serving 'no primary answers'
limit=$(field maxmemory "$info") used=$(($(field used_memory "$info") - $(field mem_not_counted_for_evict "$info")))

answer=$(try_write) || case $?:${answer%% *} in
  "$TIMED_OUT":*) reject writes-paused "the primary answers reads, but no write within $ASK_SECONDS s" ;;
  *:OOM) reject_as_full ;;
  *:MISCONF) reject writes-rejected 'the primary cannot write to its disk' ;;
  *:NOREPLICAS)
    needed=$(ask "${primary:-127.0.0.1}" "$SERVER" config get min-replicas-to-write | tail -n 1)
    reject writes-rejected \
      "the primary has $(field min_slaves_good_slaves "$info") replicas in sync, and needs $needed to take writes"
    ;;
  *) reject writes-rejected "the primary rejects writes: ${answer%%$'\n'*}" ;;
esac
# A server just below its limit takes this empty value, but no real one.
((limit == 0 || used < limit - limit / 100)) ||
  [[ $info =~ maxmemory_policy:(allkeys|volatile.*,expires=[1-9]) ]] || reject_as_full
ask 127.0.0.1 "$SENTINEL" ping >/dev/null || [[ -n $(opinions) ]] ||
  reject writes-rejected 'no sentinel answers, so clients that ask them find no primary'
# This check does not verify the certificate, but clients do, each time that they connect.
[[ ! -e $COPIES/tls.pem || $(openssl x509 -in "$COPIES/tls.pem" -noout -checkend 0 2>&1) != *'will expire'* ]] ||
  echo 'the certificate has expired, so clients that verify it can write only on connections that are already open'

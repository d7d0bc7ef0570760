#!/bin/sh
# Reloads the changed files of HAProxy and Keepalived. If they reject a file, the old one stays in effect.
# Connections stay open during a reload.
#   --check FOLDER   only checks the files, which are under their final paths below FOLDER
set -eu

below=''
[ "${1:-}" != --check ] || below=$2

runtime=/run/brokers
secrets=$runtime/haproxy/secrets.cfg

fail() {
  printf '%s\n' "$*" >&2
  exit 1
}

worker() {
  "${0%/*}/proxy-get" 1 127.0.0.1 "$HEALTH_PORT" worker || true
}

# Waits for a worker that is not $1.
await_worker() {
  tries=100
  until now=$(worker) && [ -n "$now" ] && [ "$now" != "$1" ]; do
    [ "$tries" -gt 0 ] || return 1
    tries=$((tries - 1))
    sleep 0.1
  done
}

changed() {
  ! cmp -s "$1" "$2"
}

# Both files are checked before either is reloaded.
if changed "$below/etc/haproxy/haproxy.cfg" "$runtime/haproxy.loaded"; then
  # To check the file any password will do.
  report=$(STATISTICS_PASSWORD=unknown haproxy -c -f "$below/etc/haproxy/haproxy.cfg" 2>&1) || {
    # A program that was killed has not rejected anything.
    [ $? != 137 ] || exit 137
    fail "haproxy rejects its configuration: $(printf '%s\n' "$report" | grep -m 1 ALERT | sed "s#$below/#/#")"
  }
fi
if [ -n "${FLOATING_ADDRESS:-}" ] && changed "$below/etc/keepalived/keepalived.conf" "$runtime/keepalived.loaded"; then
  [ -n "${ONLY_ASKING:-}" ] || "${0%/*}/proxy-interface" "$below"
  status=0
  report=$(keepalived -t -f "$below/etc/keepalived/keepalived.conf" 2>&1) || status=$?
  [ "$status" != 137 ] || exit 137
  # Keepalived 2.2.7 reads the file, then ends its test with SIGTERM (143) if checks do not run as root.
  if [ "$status" -ne 0 ] && { [ "$status" -ne 143 ] || [ -n "$report" ]; }; then
    fail "keepalived rejects its configuration: $(printf '%s\n' "$report" | head -n 1 | sed "s#$below/#/#")"
  fi
fi
[ -z "$below" ] || exit 0

(umask 077 && "${0%/*}/proxy-secrets" >"$secrets")
if changed "$secrets" "$secrets.loaded" || changed /etc/haproxy/haproxy.cfg "$runtime/haproxy.loaded"; then
  # The old worker must be known first, or it would pass for the new worker.
  await_worker '' || fail 'haproxy does not answer'
  kill -USR2 "$(cat "$runtime/haproxy.pid")" || fail 'haproxy does not run'
  await_worker "$now" || fail 'haproxy kept its old configuration: its log says why'
  cp /etc/haproxy/haproxy.cfg "$runtime/haproxy.loaded"
  cp "$secrets" "$secrets.loaded"
fi

if [ -n "${FLOATING_ADDRESS:-}" ] && changed /etc/keepalived/keepalived.conf "$runtime/keepalived.loaded"; then
  kill -HUP "$(cat "$runtime/keepalived.pid")" || fail 'keepalived does not run'
  cp /etc/keepalived/keepalived.conf "$runtime/keepalived.loaded"
fi

#!/bin/sh
# Exits 0 if this proxy is ready. Otherwise prints one sentence to standard error.
# Every listener needs a healthy server, Keepalived must be running, and a proxy must answer on the VIP.
set -eu

fail() {
  printf '%s\n' "$*" >&2
  exit 1
}

fetch() {
  /opt/brokers/bin/proxy-get 2 "$1" "$HEALTH_PORT" "$2"
}

state=$(fetch 127.0.0.1 listeners) || fail 'haproxy does not answer'
if [ "$state" != ok ]; then
  # Reads the last answers of the listener's servers from HAProxy's statistics.
  answers=$(fetch 127.0.0.1 'servers;csv' | awk -F , -v listener="$(echo "$state" | cut -d ' ' -f 2)" '
    /^#/ { sub(/^# /, ""); for (i = 1; i <= NF; i++) column[$i] = i; next }
    $1 == listener && $2 !~ /^(FRONT|BACK)END$/ {
      status = $column["check_status"]
      # While the next check is under way.
      sub(/^[*] /, "", status)
      code = $column["check_code"]
      print ", " $2 " " status (code == "" ? "" : " " code)
    }') || true
  fail "$state$(echo "$answers" | tr -d '\n' | sed 's/^,/:/')"
fi
# begin keepalived
kill -0 "$(cat /run/brokers/keepalived.pid 2>/dev/null)" 2>/dev/null || fail 'keepalived does not run'
fetch "$FLOATING_ADDRESS" alive >/dev/null ||
  fail "the virtual IP $FLOATING_ADDRESS does not answer: no healthy proxy holds it"
# end keepalived

#!/bin/sh
# Exits 0 if this proxy is ready. Otherwise prints one sentence to standard error.
# Every listener needs a healthy server, Keepalived must be running, and a proxy must answer on the VIP.
set -eu

options=$*

# Fails with the reason $2. With --explain, it first prints the cause $1, by which `status` chooses its advice.
fail() {
  case $options in *--explain*) echo "cause: $1" >&2 ;; esac
  printf '%s\n' "$2" >&2
  exit 1
}

fetch() {
  /opt/brokers/bin/proxy-get 2 "$1" "$HEALTH_PORT" "$2"
}

state=$(fetch 127.0.0.1 listeners) || fail unresponsive 'haproxy does not answer'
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
  fail waiting "$state$(echo "$answers" | tr -d '\n' | sed 's/^,/:/')"
fi
# The holder of the VIP answers a joining host only after its own change, which waits until that host is ready.
[ -n "${FLOATING_ADDRESS:-}" ] && ! grep -q proxy-check-joining /etc/keepalived/keepalived.conf || exit 0
kill -0 "$(cat /run/brokers/keepalived.pid 2>/dev/null)" 2>/dev/null || fail needs-restart 'keepalived does not run'
fetch "$FLOATING_ADDRESS" alive >/dev/null ||
  fail network "the virtual IP $FLOATING_ADDRESS does not answer: no healthy proxy holds it"

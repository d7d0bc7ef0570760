#!/bin/sh
# Runs HAProxy and Keepalived as the main process of a proxy's container, under the engine's init.
# If either exits, the VIP is handed over and the container fails. The engine then restarts it.
set -eu

runtime=/run/brokers
secrets=$runtime/haproxy/secrets.cfg

# Before HAProxy runs, a stop has nothing to end.
# The engine sends the image's stop signal, which is SIGUSR1 in HAProxy's own image.
trap 'exit 0' TERM INT USR1

say() {
  printf 'proxy: %s\n' "$*" >&2
}

is_alive() {
  kill -0 "$1" 2>/dev/null
}

# Waits at most $2 tenths of a second for process $1 to end.
await_end() {
  left=$2
  while is_alive "$1"; do
    [ "$left" -gt 0 ] || return 1
    left=$((left - 1))
    sleep 0.1
  done
}

answers() {
  /opt/brokers/bin/proxy-get 1 "$1" "$HEALTH_PORT" "$2" >/dev/null
}

# Runs Keepalived and signals this script when it ends. A POSIX shell can wait for only one child at a time.
run_keepalived() {
  keepalived --dont-fork --log-console --vrrp --dont-respawn \
    --pid "$runtime/keepalived-main.pid" --vrrp_pid "$runtime/keepalived-vrrp.pid" \
    --use-file /etc/keepalived/keepalived.conf &
  echo $! >"$runtime/keepalived.pid"
  wait $! || true
  kill -USR2 $$
}

# Stops Keepalived. Its last advert makes the other proxy take the address at once.
hand_over() {
  [ -n "$keepalived_watch" ] || return 0
  kill -TERM "$(cat "$runtime/keepalived.pid")" 2>/dev/null || true
}

# Ends both programs. Keepalived takes a second to end; it is killed when it does not.
end_all() {
  await_end "$haproxy" 10 || kill -TERM "$haproxy" 2>/dev/null || true
  if [ -n "$keepalived_watch" ]; then
    await_end "$keepalived_watch" 30 || kill -KILL "$(cat "$runtime/keepalived.pid")" 2>/dev/null || true
  fi
  wait "$haproxy" || true
}

# Closes open connections only after the other proxy answers on the VIP, so that clients can reconnect.
# shellcheck disable=SC2317 # a trap runs it
stop() {
  trap '' TERM INT USR1 USR2
  say 'stopping'
  if /opt/brokers/bin/proxy-leads; then
    hand_over
    tries=20
    while /opt/brokers/bin/proxy-leads && [ "$tries" -gt 0 ]; do
      tries=$((tries - 1))
      sleep 0.1
    done
    # The answer takes a second if the first packet was lost while the address moved.
    answers "$FLOATING_ADDRESS" alive || answers "$FLOATING_ADDRESS" alive ||
      say 'the other proxy does not answer on the virtual IP'
  else
    hand_over
  fi
  kill -USR1 "$haproxy" 2>/dev/null || true
  end_all
  exit 0
}

fail() {
  trap '' TERM INT USR1 USR2
  say "$1"
  hand_over
  kill -TERM "$haproxy" 2>/dev/null || true
  end_all
  exit 1
}

/opt/brokers/bin/install-files >/dev/null
rm -f "$runtime/unapplied"
touch "$runtime/started"

# Process ids from an earlier run of this container belong to other programs by now.
rm -f "$runtime"/*.pid
mkdir -p "$runtime/haproxy"
chmod 0700 "$runtime/haproxy"

# Only root may read the passwords. They are in no process list, log or environment of another program.
(umask 077 && /opt/brokers/bin/proxy-secrets >"$secrets")

keepalived_watch=''
haproxy -W -db -f "$secrets" -f /etc/haproxy/haproxy.cfg &
haproxy=$!
echo "$haproxy" >"$runtime/haproxy.pid"
cp /etc/haproxy/haproxy.cfg "$runtime/haproxy.loaded"
cp "$secrets" "$secrets.loaded"
trap stop TERM INT USR1
trap "fail 'keepalived ended'" USR2

tries=100
until answers 127.0.0.1 listeners; do
  is_alive "$haproxy" || fail 'haproxy does not start: its log above says why'
  [ "$tries" -gt 0 ] || fail 'haproxy does not listen after 10 s'
  tries=$((tries - 1))
  sleep 0.1
done

/opt/brokers/bin/proxy-interface || fail 'keepalived cannot be started'
cp /etc/keepalived/keepalived.conf "$runtime/keepalived.loaded"
run_keepalived &
keepalived_watch=$!

wait "$haproxy" || true
fail 'haproxy ended'

#!/bin/sh
# Runs HAProxy as the main process of a proxy without a VIP, under the engine's init.
set -eu

runtime=/run/brokers
secrets=$runtime/haproxy/secrets.cfg

/opt/brokers/bin/install-files >/dev/null
rm -f "$runtime/unapplied"
mkdir -p "$runtime/haproxy"
chmod 0700 "$runtime/haproxy"

# Only root may read the passwords. They are in no process list, log or environment of another program.
(umask 077 && /opt/brokers/bin/proxy-secrets >"$secrets")
cp /etc/haproxy/haproxy.cfg "$runtime/haproxy.loaded"
cp "$secrets" "$secrets.loaded"
echo $$ >"$runtime/haproxy.pid"
touch "$runtime/started"
exec haproxy -W -db -f "$secrets" -f /etc/haproxy/haproxy.cfg

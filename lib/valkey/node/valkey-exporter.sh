#!/bin/bash
# valkey-exporter PORT URI PORT URI...
# Runs one redis exporter for each URI. None takes a target from a request, so none connects elsewhere.
set -euo pipefail

while (($#)); do
  # The certificate is not for 127.0.0.1, and an expired one must hide nothing.
  prometheus-redis-exporter -web.listen-address=":$1" -redis.addr="$2" -skip-tls-verification \
    -redis.password-file=/etc/valkey/passwords.json -disable-scrape-endpoint -connection-timeout=3s \
    -config-command=- -set-client-name=false -exclude-latency-histogram-metrics -redis-only-metrics \
    -log-level=warn &
  shift 2
done
trap 'exit 0' TERM
# The container ends with either, and is started again.
wait -n
exit 1

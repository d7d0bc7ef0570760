#!/bin/sh
# Prints a line for each listener that is at 80% of its connection limit, as the alert does.
set -eu

/opt/brokers/bin/proxy-get 5 127.0.0.1 "$HEALTH_PORT" 'servers;csv' | awk -F , '
  NR == 1 { for (i = 1; i <= NF; i++) column[$i] = i; next }
  $2 == "FRONTEND" && 5 * $column["scur"] >= 4 * $column["slim"] {
    printf "listener %s has %d of %d connections. ", $1, $column["scur"], $column["slim"]
    print "At the limit, new clients wait. Look for a connection leak, or raise maxConnections."
  }'

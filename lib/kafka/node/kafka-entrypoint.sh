#!/bin/bash
# Entry point of a Kafka container. Installs the files, formats an empty disk, and runs the server as the user kafka.
# HEAP_MIB is the size of Java's heap. STOP_DELAY_SECONDS, if set, keeps the server running so long after a stop.
set -euo pipefail

# Before the server runs, a stop has nothing to shut down.
trap 'exit 0' TERM

/opt/brokers/bin/install-files >/dev/null
rm -f /run/brokers/unapplied
home=/var/lib/kafka
[[ $(stat -c %U "$home") == kafka ]] || chown -R kafka: "$home"
mkdir -p /run/kafka
touch /run/brokers/started
[[ ! -e /etc/kafka/tls.pem ]] || /opt/brokers/bin/kafka-certificate start
# Bash handles a stop during `wait`, but not during a foreground program.
/opt/brokers/bin/kafka-format start &
wait $!

cd "$home"
server=(setpriv --reuid=kafka --regid=kafka --init-groups java "-Xms${HEAP_MIB}m" "-Xmx${HEAP_MIB}m"
  -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35 -XX:+ExplicitGCInvokesConcurrent -XX:+ExitOnOutOfMemoryError
  -Dlog4j2.configurationFile=/etc/kafka/log4j2.properties -cp '/opt/kafka/lib/*' kafka.Kafka /etc/kafka/server.properties)
[[ -v STOP_DELAY_SECONDS ]] || exec "${server[@]}"
"${server[@]}" &
pid=$!
trap 'sleep "$STOP_DELAY_SECONDS"; kill "$pid"' TERM
# A stop ends the first wait. The second has the server's exit code.
wait "$pid" || wait "$pid"

#!/bin/bash
# Entry point of a Kafka container. Installs the files, formats an empty disk, and runs the server as the
# user kafka, with a watcher of its disk beside it.
# HEAP_MIB is the size of Java's heap. A broker has REPLICATION_PORT, and a controller has not.
set -euo pipefail

as_kafka=(setpriv --reuid=kafka --regid=kafka --init-groups)

# A broker closes its ports once a controller has approved its shutdown.
awaits_approval() {
  grep -qs ":$(printf %04X "$REPLICATION_PORT") 0*:0000 0A " /proc/net/tcp /proc/net/tcp6
}

# Without a controller, a broker would wait until the Docker engine kills it. A paused one has no controller.
stop_broker() {
  # A controller gets 20 s to approve the shutdown.
  local seconds=20
  [[ ! -e /run/kafka/paused ]] || seconds=0
  touch /run/kafka/no-pause || true
  kill "$pid"
  kill -CONT "$pid"
  sleep $seconds
  awaits_approval || return 0
  echo 'no controller has approved the shutdown: stopping without it'
  # The broker would wait five minutes, so this interrupts the wait. It happens when a Docker engine stops,
  # whose network goes first, and when dedicated controllers get a new password before the brokers.
  # This needs Java's compiler, which an image of your own may not have.
  timeout 60 "${as_kafka[@]}" java -Xmx64m -XX:TieredStopAtLevel=1 \
    /opt/brokers/bin/kafka-end-wait.java "$pid" && sleep 20
  awaits_approval || return 0
  echo 'killing the broker'
  kill -KILL "$pid"
}

# Keeps running for 5 s for the brokers, which may be stopping at the same time.
stop_controller() {
  sleep 5
  kill "$pid"
}

# Before the server runs, a stop has nothing to shut down.
trap 'exit 0' TERM

/opt/brokers/bin/install-files >/dev/null
rm -f /run/brokers/unapplied
home=/var/lib/kafka
[[ $(stat -c %U "$home") == kafka ]] || chown -R kafka: "$home"
mkdir -p /run/kafka
rm -f /run/kafka/{accepted-losses,recovering,no-pause,paused}
install -m 600 /etc/kafka/server.properties /run/kafka/started.properties
echo -n 'is starting' >/run/kafka/waiting
echo -n starting >/run/kafka/cause
touch /run/brokers/started
[[ ! -e /etc/kafka/tls.pem ]] || /opt/brokers/bin/java-pair /etc/kafka/tls.pem /run/kafka/tls.pem kafka
[[ ! -e /etc/ssl/brokers/node.pem ]] || /opt/brokers/bin/java-pair /etc/ssl/brokers/node.pem /run/kafka/node.pem kafka
while :; do
  /opt/brokers/bin/kafka-watcher run $$ || sleep 1
done &
# Bash handles a stop during `wait`, but not during a foreground program.
/opt/brokers/bin/kafka-format start &
wait $!

cd "$home"
# A server that rejoined after losing its disk gets the cluster id back.
[[ -s cluster-id ]] || cp /etc/brokers/cluster-id . 2>/dev/null || true
# Removes the dynamic configs that stood in for this file until the restart.
[[ ! -v REPLICATION_PORT ]] || /opt/brokers/bin/kafka-settings apply 86400 &
server=("${as_kafka[@]}" java "-Xms${HEAP_MIB}m" "-Xmx${HEAP_MIB}m"
  -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35 -XX:+ExplicitGCInvokesConcurrent
  -XX:+ExitOnOutOfMemoryError -XX:+EnableDynamicAgentLoading -Dlog4j2.configurationFile=/etc/kafka/log4j2.properties
  --enable-native-access=ALL-UNNAMED -Dsun.misc.unsafe.memory.access=allow
  ${JAVA_AGENT:+"$JAVA_AGENT"} -cp '/opt/kafka/lib/*' kafka.Kafka /etc/kafka/server.properties)
# Kafka's backlog of 50 overflows when the clients of another broker reconnect, and health checks fail.
backlog=socket.listen.backlog.size
grep -q "^ *$backlog" /etc/kafka/server.properties || server+=(--override "$backlog=4096")
"${server[@]}" &
pid=$!
trap 'trap "" TERM; if [[ -v REPLICATION_PORT ]]; then stop_broker; else stop_controller; fi &' TERM
# A stop ends the first wait. The second has the server's exit code.
wait "$pid" || wait "$pid"

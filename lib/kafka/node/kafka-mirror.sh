#!/bin/bash
# kafka-mirror run | ready
# Runs MirrorMaker 2 once the source accepts its credentials. HEAP_MIB is the size of Java's heap.
set -euo pipefail
readonly COPYING=$OWN_FOLDER/copying
java=(java -XX:+ExitOnOutOfMemoryError -Dlog4j2.configurationFile=/etc/mirror/log4j2.properties -cp '/opt/kafka/lib/*')

# If the source rejects MirrorMaker, it only logs that and keeps running.
try_source() {
  local told servers
  servers=$(sed -n 's/^bootstrap\.servers=//p' /etc/mirror/source.properties)
  told=$("${java[@]}" -Xmx64m -XX:TieredStopAtLevel=1 org.apache.kafka.tools.TopicCommand --list \
    --bootstrap-server "$servers" --command-config /etc/mirror/source.properties 2>&1) && return
  echo "the source $servers cannot be read: $(sed -n 's/^Error while executing topic command : //p' <<<"$told")"
  exit 1
}

# Forwards the log. A failed task never recovers, so the process has to restart.
follow() {
  while IFS= read -r line; do
    printf '%s\n' "$line"
    case $line in
      *'Started MirrorSourceConnector'*) touch "$COPYING" ;;
      *'Task is being killed and will not recover'*) rm -f "$COPYING" && kill $$ ;;
    esac
  done
}

if [[ $1 == ready ]]; then
  [[ -e $COPYING ]] || { echo 'MirrorMaker has not started copying yet' >&2 && exit 1; }
  exit
fi
rm -f "$COPYING"
try_source
exec "${java[@]}" "-Xmx${HEAP_MIB}m" org.apache.kafka.connect.mirror.MirrorMaker /etc/mirror/mirror.properties \
  > >(follow) 2>&1

#!/bin/bash
# Entry point of a ZooKeeper container. Installs the files, prepares the disk, and runs the server as the user zookeeper.
# HEAP_MIB is the size of Java's heap.
set -euo pipefail

# Before the server runs, a stop has nothing to shut down.
trap 'exit 0' TERM

/opt/brokers/bin/install-files >/dev/null
rm -f /run/brokers/unapplied
home=/var/lib/zookeeper
install -d -o zookeeper -g zookeeper /run/zookeeper
find "$home" ! -user zookeeper -exec chown -h zookeeper: {} +
touch /run/brokers/started
[[ ! -e /etc/zookeeper/tls.pem ]] || /opt/brokers/bin/java-pair /etc/zookeeper/tls.pem /run/zookeeper/tls.pem zookeeper
[[ ! -e /etc/ssl/brokers/node.pem ]] || /opt/brokers/bin/java-pair /etc/ssl/brokers/node.pem /run/zookeeper/node.pem zookeeper
as_server=(setpriv --reuid=zookeeper --regid=zookeeper --init-groups)
cd "$home"
# Bash handles a stop during `wait`, but not during a foreground program.
"${as_server[@]}" /opt/brokers/bin/zookeeper-prepare start &
wait $!
# A server that rejoined after losing its disk gets the cluster id back.
[[ -s cluster-id ]] || cp /etc/brokers/cluster-id . 2>/dev/null || true

# The server takes this property only from its command line.
mapfile -t limit < <(sed -n 's/^jute\.maxbuffer=\([0-9]*\).*/-Djute.maxbuffer=\1/p' zoo.cfg)
# In smaller regions, a znode of 600 kB or more wastes up to half of the heap that it takes.
((HEAP_MIB < 1024)) || limit+=(-XX:G1HeapRegionSize=8m)
exec "${as_server[@]}" java "-Xms$((HEAP_MIB / 3))m" "-Xmx${HEAP_MIB}m" -XX:MaxGCPauseMillis=50 \
  "${limit[@]}" "-XX:OnOutOfMemoryError=touch $home/out-of-heap-$HEAP_MIB" -XX:+ExitOnOutOfMemoryError \
  -Dlogback.configurationFile=/etc/zookeeper/logback.xml -Djava.security.auth.login.config=/etc/zookeeper/jaas.conf \
  --enable-native-access=ALL-UNNAMED -Dsun.misc.unsafe.memory.access=allow \
  -cp '/opt/zookeeper/lib/*' org.apache.zookeeper.server.quorum.QuorumPeerMain "$home/zoo.cfg"

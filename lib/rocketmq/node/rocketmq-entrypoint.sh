#!/bin/bash
# Entry point of a RocketMQ container. Installs the files, then runs the server as the user rocketmq.
# MAIN is the server's class. HEAP_MIB and DIRECT_MIB are its memory. The arguments go to the server.
set -euo pipefail

# Before the server runs, a stop has nothing to shut down.
trap 'exit 0' TERM

/opt/brokers/bin/install-files >/dev/null
rm -f /run/brokers/unapplied /run/rocketmq/{reason,consent,full}
data=/var/lib/rocketmq
[[ $(stat -c %U "$data") == rocketmq ]] || chown -R rocketmq: "$data"
# A broker writes runtime changes into its configuration. So it gets a copy, which each start replaces.
install -d -o rocketmq -g rocketmq /run/rocketmq
touch /run/brokers/started
inner=$(/opt/brokers/bin/rocketmq-prepare password)
/opt/brokers/bin/rocketmq-prepare logs
for file in /etc/rocketmq/*.conf /etc/rocketmq/proxy.json; do
  [[ -e $file ]] || continue
  copy=/run/rocketmq/${file##*/}
  install -o rocketmq -g rocketmq -m 0600 /dev/null "$copy"
  sed "s/@inner@/$inner/" "$file" >"$copy"
done
# A broker shows this line among its settings. It can return only to the flush type that it started with.
if [[ $ROLE == broker ]]; then
  flush=$(sed -n 's/^flushDiskType=\(A\?SYNC_FLUSH\).*/\1/p' /run/rocketmq/broker.conf)
  echo "startedFlushDiskType=${flush:-ASYNC_FLUSH}" >>/run/rocketmq/broker.conf
fi

# A broker keeps 4 MiB for each of its hundred threads that has ever written a message.
# It rejects messages once these buffers reach Java's limit.
# With these options Netty allocates them from the system, so only written pages count.
options=(--add-opens java.base/java.nio=ALL-UNNAMED -Dio.netty.tryReflectionSetAccessible=true -Dio.netty.maxDirectMemory=2147483648)
runner=()
# A proxy exits if no broker answers.
# It also needs a certificate, and would take a minute to make one on a busy machine.
if [[ $ROLE == proxy ]]; then
  if [[ -e /etc/rocketmq/tls.pem ]]; then
    /opt/brokers/bin/rocketmq-pair
    # A proxy that enforces TLS would also speak it to the brokers.
    options+=("-Dtls.server.mode=${TLS_MODE:-permissive}" -Dtls.enable=false)
    # By default, a proxy looks for a new certificate only once an hour.
    sed -i '1a"tlsCertWatchIntervalMs":1000,' /run/rocketmq/proxy.json
  else
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 3650 -subj "/CN=$HOST_NAME" \
      -keyout /run/rocketmq/tls.key -out /run/rocketmq/tls.crt 2>/dev/null
  fi
  chown rocketmq: /run/rocketmq/tls.*
  # A consumer's batch has up to 32 messages. A proxy would silently drop a batch of over 16 MiB.
  options+=(-Dcom.rocketmq.remoting.frameMaxLength=1073741824)
  steps=('prepare masters' 'writes await')
else
  # Nobody uses TLS with the other servers, and generating a certificate takes half of their start.
  options+=(-Dtls.server.mode=disabled)
  # Lets a controller write until its disk is 95 % full. By default it stops at 90 %, with the brokers.
  options+=(-Ddledger.disk.ratio.clean=0.9)
  steps=()
  if grep -qsx enableControllerInNamesrv=true /run/rocketmq/name-server.conf; then
    steps=(controller)
    # Several threads of a controller poll each millisecond. This lets the kernel wake them up to 10 ms later.
    echo 10000000 2>/dev/null >/proc/self/timerslack_ns || true
  elif grep -qsx enableControllerMode=true /run/rocketmq/broker.conf; then
    steps=(elected watch)
    runner=(/opt/brokers/bin/run-server rocketmq-stop)
  elif [[ $ROLE == broker ]]; then
    steps=(fixed watch)
  fi
fi
# They run in the background, since bash handles a stop during `wait` but not during a foreground program.
for step in "${steps[@]}"; do
  read -r name word <<<"$step"
  "/opt/brokers/bin/rocketmq-$name" "$word" &
  wait $!
done

echo $$ >/run/rocketmq/pid
[[ $ROLE != proxy ]] || (until /opt/brokers/bin/rocketmq-writes watch; do sleep 5; done &)
[[ $ROLE != broker ]] || (until /opt/brokers/bin/rocketmq-lockouts fetch; do sleep 5; done &)
export HOME=$data
cd "$data"
# A server that rejoined after losing its disk gets the cluster id back.
[[ -s cluster-id ]] || cp /etc/brokers/cluster-id . 2>/dev/null || true
exec "${runner[@]}" setpriv --reuid=rocketmq --regid=rocketmq --init-groups java \
  "-Xms${HEAP_MIB}m" "-Xmx${HEAP_MIB}m" "-XX:MaxDirectMemorySize=${DIRECT_MIB}m" -XX:+ExitOnOutOfMemoryError \
  --add-exports java.base/jdk.internal.ref=ALL-UNNAMED "${options[@]}" \
  --enable-native-access=ALL-UNNAMED -Dsun.misc.unsafe.memory.access=allow \
  -Drocketmq.home.dir=/opt/rocketmq "-Duser.home=$data" -cp '/opt/rocketmq/conf:/opt/rocketmq/lib/*' "$MAIN" "$@"

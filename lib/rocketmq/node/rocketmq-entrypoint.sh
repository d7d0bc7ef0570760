#!/bin/bash
# First process of a container of RocketMQ: puts the files in place, then becomes the server as its own user.
# MAIN: its class; HEAP_MIB, DIRECT_MIB: memory; the arguments are its own.
set -euo pipefail

# A stop before the server runs: there is nothing to end.
trap 'exit 0' TERM

/opt/brokers/bin/install-files >/dev/null
rm -f /run/brokers/unapplied
data=/var/lib/rocketmq
[[ $(stat -c %U "$data") == rocketmq ]] || chown -R rocketmq: "$data"
# A broker writes settings that are changed while it runs into its file: that is a copy, which goes with the next start.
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

# A broker keeps 4 MiB for each thread that has ever written a message, of which it has a hundred, and refuses messages once Java's limit
# for such buffers is reached. Netty takes them from the system instead where it may, so that only what is written to counts.
options=(--add-opens java.base/java.nio=ALL-UNNAMED -Dio.netty.tryReflectionSetAccessible=true -Dio.netty.maxDirectMemory=2147483648)
# A proxy without a broker to ask ends itself. It wants a certificate, and would take a minute of a busy machine to make one.
if [[ $ROLE == proxy ]]; then
  key=/etc/brokers/secrets/proxy-tls-key
  if [[ -e $key ]]; then
    # Java reads keys in this form alone.
    openssl pkcs8 -topk8 -nocrypt -in "$key" -out /run/rocketmq/tls.key
    cp /etc/rocketmq/tls.crt /run/rocketmq/tls.crt
  else
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 3650 -subj "/CN=$HOST_NAME" \
      -keyout /run/rocketmq/tls.key -out /run/rocketmq/tls.crt 2>/dev/null
  fi
  chown rocketmq: /run/rocketmq/tls.*
  until /opt/brokers/bin/rocketmq-prepare masters 2>/dev/null; do sleep 0.5; done
else
  # Nobody asks the other servers for TLS: half of what their start costs is a certificate of their own making.
  options+=(-Dtls.server.mode=disabled)
  # Brokers have those that prepare their disk. Bash hears a stop while it waits, and not before a program in front of it has ended.
  for prepare in /opt/brokers/bin/rocketmq-{refill,truncate,provision}; do
    [[ -e $prepare ]] || continue
    "$prepare" "$data/store" &
    wait $!
  done
fi

export HOME=$data
cd "$data"
exec setpriv --reuid=rocketmq --regid=rocketmq --init-groups java \
  "-Xms${HEAP_MIB}m" "-Xmx${HEAP_MIB}m" "-XX:MaxDirectMemorySize=${DIRECT_MIB}m" -XX:+ExitOnOutOfMemoryError \
  --add-exports java.base/jdk.internal.ref=ALL-UNNAMED "${options[@]}" \
  -Drocketmq.home.dir=/opt/rocketmq "-Duser.home=$data" -cp '/opt/rocketmq/conf:/opt/rocketmq/lib/*' "$MAIN" "$@"

#!/bin/bash
# First process of a broker's container: puts the files in place, then becomes the broker as its own user.
set -euo pipefail

# A stop before the broker runs: there is nothing to end.
trap 'exit 0' TERM

/opt/brokers/bin/install-files >/dev/null
rm -f /run/brokers/unapplied
# A new volume belongs to root, and one from an image whose user has another number to that number. The folder comes last.
for folder in /var/lib/rabbitmq /var/lib/rabbitmq/mnesia; do
  [[ ! -d $folder || $(stat -c %U "$folder") == rabbitmq ]] ||
    find "$folder" -depth ! -user rabbitmq -exec chown -h rabbitmq: {} +
done
install -d -o rabbitmq -g rabbitmq /var/log/rabbitmq
touch /run/brokers/started

# A broker that runs is asked before another version comes; here it came to data whose broker was down or gone. A first boot that was
# cut off may have no flags yet, so the version that has begun with the data goes on.
flags=/var/lib/rabbitmq/mnesia/$RABBITMQ_NODENAME-feature_flags begun=/var/lib/rabbitmq/begun-by
if [[ -e $flags && $(<"$flags") != *"${REQUIRED_FLAG:-}"* && $(cat "$begun" 2>/dev/null) != "$DECLARED_VERSION" ]]; then
  echo "[ALERT] the data of this node lack feature flag $REQUIRED_FLAG, without which RabbitMQ $DECLARED_VERSION would spoil them:" \
    'declare the version that it had and upgrade from there' >&2
  exit 1
fi
echo "${DECLARED_VERSION:-}" >"$begun"

# A RAM node has its metadata from another one. Without, it would make a cluster of its own, and as a disc node.
# shellcheck source=lib/rabbitmq/node/rabbitmq-declared.sh
. "${0%/*}/rabbitmq-declared"
# Finds another node that serves.
another_serves() {
  for node in "${nodes[@]}"; do
    [[ $node == "$RABBITMQ_NODENAME" ]] || ! /opt/brokers/bin/rabbitmq-health "${node#*@}" || return 0
  done
  return 1
}
if [[ " $ram_nodes " == *" $RABBITMQ_NODENAME "* ]]; then
  until another_serves; do sleep 0.25; done
fi

# Debian's command on the path is a wrapper that loses SIGTERM and hides the log: the broker behind it does neither.
server=/usr/lib/rabbitmq/bin/rabbitmq-server
[[ -x $server ]] || server=rabbitmq-server
export HOME=/var/lib/rabbitmq
cd "$HOME"
# Since this node left, others don't know it any more: it joins as a new one.
[[ ! -e forgotten ]] || rm -rf mnesia forgotten
# One that lost its disk is a member to the others still, who take it back only as a new one.
[[ -d mnesia ]] || ! another_serves ||
  /opt/brokers/bin/rabbitmq-cli rabbitmqctl --node "$node" forget_cluster_node "$RABBITMQ_NODENAME" &>/dev/null || true
# On the data's volume, since the log's folder goes with the container.
export ERL_CRASH_DUMP=$HOME/erl_crash.dump ERL_CRASH_DUMP_BYTES=100000000
run=(setpriv --reuid=rabbitmq --regid=rabbitmq --init-groups "$server")
# RabbitMQ logs the URIs of a shovel, with the password, whenever its link fails (rabbitmq-server issues 2709, 16835).
if grep -rqs '@@secret-uri:' /etc/brokers/delivered/etc/rabbitmq; then
  run=(/opt/brokers/bin/rabbitmq-redact "${run[@]}")
fi
exec "${run[@]}"

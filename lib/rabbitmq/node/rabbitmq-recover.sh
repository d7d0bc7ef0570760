#!/bin/bash
# Lets the nodes with data continue without the empty nodes. Runs on an empty node.
# Changes nothing unless every node answers, so that no replica is overlooked.
set -euo pipefail
# shellcheck source=lib/rabbitmq/node/rabbitmq-declared.sh
. "${0%/*}/rabbitmq-declared"
# shellcheck source=lib/rabbitmq/node/rabbitmq-peers.sh
. "${0%/*}/rabbitmq-peers"

# Runs a step of `rabbitmq_survivor` on node $1.
step() {
  RABBITMQ_NODENAME=$1 LIMIT=600 /opt/brokers/bin/rabbitmq-node survivor "${@:2}"
}

if [[ ! -e /run/brokers/waiting ]]; then
  echo 'this node is not waiting: there is nothing to recover here'
  exit
fi
survey
((${#silent[@]} == 0)) || fail "${silent[*]#*@} may have messages that the others are missing: start it first"
((${#holders[@]} > 0)) || fail 'no node has data: the nodes bootstrap a new cluster by themselves'

# The node that saw the fewest others at its end has outlived them, and so has the latest metadata.
latest=$(for node in "${holders[@]}"; do
  seen=$(step "$node" company) || fail "${node#*@} did not report how recent its data is: try again"
  echo "$seen $node"
done | sort -n | sed -n '1s/.* //p')
step "$latest" metadata "$RABBITMQ_NODENAME" "${empty[@]}"
until /opt/brokers/bin/rabbitmq-health "${latest#*@}"; do
  ((SECONDS < 300)) || fail "${latest#*@} is not healthy after 300 s: see its log, and try again"
  sleep 1
done
step "$latest" queues "$RABBITMQ_NODENAME" "${empty[@]}"
echo "${latest#*@} is healthy: the empty nodes join by themselves"

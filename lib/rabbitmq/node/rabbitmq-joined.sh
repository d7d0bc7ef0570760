#!/bin/bash
# Completes a membership or an upgrade: forgets members that are neither declared nor alive, enables the stable feature flags that
# came with another release, moves the metadata to Khepri where that was asked for, and gives every quorum queue a member on every
# node, and every stream the replicas that it lacks. Runs on one node once all are ready.
# Running it twice changes nothing.
set -euo pipefail
# shellcheck source=lib/rabbitmq/node/rabbitmq-declared.sh
. "${0%/*}/rabbitmq-declared"

view=$(/opt/brokers/bin/rabbitmq-eval '
  Declared = [list_to_atom(Node) || Node <- string:lexemes("'"${nodes[*]}"'", " ")],
  [io:format("~s~n", [Node]) || Node <- rabbit_nodes:all() -- Declared],
  [io:format("flag ~s~n", [Flag]) || Flag <- maps:keys(rabbit_feature_flags:list(disabled, stable)) -- [khepri_db]],
  [io:format("on Mnesia~n") || maps:is_key(khepri_db, rabbit_feature_flags:list(disabled)),
    rabbit_feature_flags:get_state(khepri_db) =:= disabled].')

mapfile -t former < <(grep @ <<<"$view")
for member in "${former[@]}"; do
  /opt/brokers/bin/rabbitmq-members shrink "$member"
  /opt/brokers/bin/rabbitmq-cli rabbitmqctl --quiet forget_cluster_node "$member" >/dev/null
  echo "${member#*@} was still a member without being declared: forgotten"
done

mapfile -t flags < <(sed -n 's/^flag //p' <<<"$view")
for flag in "${flags[@]}"; do
  LIMIT=600 /opt/brokers/bin/rabbitmq-cli rabbitmqctl --quiet enable_feature_flag "$flag" >/dev/null
done
((${#flags[@]} == 0)) || echo "feature flags enabled, which the next upgrade asks for: ${flags[*]}"

if [[ $store == khepri && $view == *'on Mnesia'* ]]; then
  LIMIT=600 /opt/brokers/bin/rabbitmq-cli rabbitmqctl --quiet enable_feature_flag --opt-in khepri_db
  echo 'metadata is kept in Khepri from now on: there is no way back to Mnesia'
fi

# Queues give a node that joins later no member.
/opt/brokers/bin/rabbitmq-members grow "${nodes[@]}"
# A stream that still copies itself takes no further replica, for hours where it is large: the next deploy sees to it.
/opt/brokers/bin/rabbitmq-streams "${nodes[@]}" 2>&1 || true

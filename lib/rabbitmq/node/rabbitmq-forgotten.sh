#!/bin/bash
# Brings a node back that the cluster has forgotten, as after `rabbitmqctl forget_cluster_node`.
# With its old data, such a node never finishes its boot, or starts a cluster of its own.
#   ask     exits 0 if the cluster has forgotten this node
#   check   before a start: sets the data of a forgotten node aside, so that it joins as a new member
#   stop    stops the broker of a forgotten node. Its container then starts again.
set -euo pipefail
# shellcheck source=lib/rabbitmq/node/rabbitmq-declared.sh
. "${0%/*}/rabbitmq-declared"
# shellcheck source=lib/rabbitmq/node/rabbitmq-peers.sh
. "${0%/*}/rabbitmq-peers"

cd /var/lib/rabbitmq
bin=/opt/brokers/bin

evaluate() {
  LIMIT=10 $bin/rabbitmq-eval "$@" 2>/dev/null
}

# A broker has no say unless it declares this node, has the same generation, and is connected to a majority.
# The generation is a number; see `rabbitmq-generation`.
ask_peer() {
  local generation=0
  [[ ! -e mnesia/generation ]] || generation=$(<mnesia/generation)
  evaluate "case rabbit:is_running() andalso rabbit_nodes:all() of false -> unknown; Members ->
    {ok, Declared} = file:read_file(\"/etc/brokers/cluster\"),
    Generation = case file:read_file(\"$PWD/mnesia/generation\") of
      {error, enoent} -> 0;
      {ok, Text} -> element(1, string:to_integer(Text))
    end,
    HasSay = lists:member(<<\"$RABBITMQ_NODENAME\">>, tl(string:lexemes(Declared, [10]))) andalso
      Generation =:= $generation andalso 2 * length(Members -- [node() | nodes()]) < length(Members),
    case {lists:member('$RABBITMQ_NODENAME', Members), HasSay} of
      {true, _} -> member;
      {false, true} -> forgotten;
      _ -> unknown
    end
  end." "$1"
}

# Sets `verdict`. It is `forgotten` only if a majority of the declared nodes says so, and none disagrees.
ask_peers() {
  local votes=0
  verdict=unknown
  survey
  for node in "${holders[@]}"; do
    case $(ask_peer "$node") in
      member) verdict=member && return ;;
      forgotten) votes=$((votes + 1)) ;;
    esac
  done
  ((2 * votes <= ${#nodes[@]})) || verdict=forgotten
}

has_data() {
  ((${#nodes[@]} > 2)) && [[ -d mnesia/$RABBITMQ_NODENAME ]]
}

# A node that has started empty becomes a member during its boot. `rabbitmq-admission` records a cause for it.
is_joining() {
  [[ -e /run/brokers/waiting ]] ||
    [[ /run/brokers/cause -nt /run/brokers/started && $(evaluate 'element(1, init:get_status()).') != started ]]
}

is_forgotten() {
  has_data && ask_peers && [[ $verdict == forgotten ]] && ! is_joining
}

# A stop may wait for the boot, which never ends.
stop_broker() {
  echo 'the cluster has forgotten this node: it restarts, and joins as a new member'
  evaluate 'timer:apply_after(10000, erlang, halt, [1]), init:stop(1).' >/dev/null || true
}

# The other nodes may be starting too, so they are asked again until this node's boot has ended.
watch_boot() {
  until [[ $verdict == member ]] || $bin/rabbitmq-health; do
    sleep 10
    ! is_forgotten || stop_broker
  done
}

# Shows the other nodes that this host can be reached, long before its broker would; see `has_own_fault`.
start_port_mapper() {
  local erl
  erl=$(readlink -f "$(command -v erl)")
  $bin/rabbitmq-cli "${erl%/bin/erl}"/erts-*/bin/epmd -daemon || true
}

case $1 in
  ask) is_forgotten ;;
  check)
    has_data || exit 0
    start_port_mapper
    ask_peers
    if [[ $verdict == forgotten ]]; then
      echo "the cluster has forgotten this node: moving the data to $PWD/set-aside"
      mkdir -p set-aside
      touch rejoining
      mv mnesia "set-aside/$(date +%s)"
    else
      watch_boot &
    fi
    ;;
  stop) is_forgotten && stop_broker ;;
esac

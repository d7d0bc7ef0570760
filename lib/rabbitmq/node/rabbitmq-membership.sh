#!/bin/bash
# Gives `rabbitmq-node` the functions that compare and restore members; see `rabbitmq_placement`.
# `rabbitmq-deploy-actions` sources this script.
# shellcheck disable=SC2034,SC2086,SC2154 # `rabbitmq-node` has the variables.
# shellcheck source=lib/rabbitmq/node/rabbitmq-peers.sh
. $bin/rabbitmq-peers

# How long a starting node may take to open its port mapper, and how long `repair` waits for a node to join.
start_seconds=20 join_seconds=300

fail_if_forgotten() {
  ! $bin/rabbitmq-forgotten ask || fail_as forgotten 'was removed from the cluster, as by forget_cluster_node'
}

# Ends the action, and prints any arguments. The broker of a forgotten node may not answer, and knows only its
# previous cluster.
exit_if_forgotten() {
  $bin/rabbitmq-forgotten ask || return 0
  (($# == 0)) || echo "$@"
  exit
}

report_if_forgotten() {
  local sentence="the cluster does not have ${RABBITMQ_NODENAME#*@} as a member, but the code declares it"
  exit_if_forgotten $'members\tthe cluster\t'"$sentence"
}

report_members() {
  module=rabbitmq_placement tell "${LIMIT:-900}" drift
}

# Adds the members that queues have lost. Sets `answer` and `code` if this node must not stop yet.
prepare_stop() {
  local objection=$answer status=$code mode=change
  [[ -z ${ONLY_ASKING:-} ]] || mode=ask
  if module=rabbitmq_placement ask 60 before_stop $mode; then
    answer=$objection code=$status
  else
    answer=${answer##*$'\n'}
  fi
}

# Takes the nodes out of the cluster that are not declared, as a smaller size does. $1 is `all` or `running`.
remove_undeclared() {
  local listed
  listed=$(module=rabbitmq_placement tell 60 list_undeclared "$1")
  set -- $listed
  while (($#)); do
    $bin/rabbitmq-node leave "$@"
    shift
  done
}

# Restarts the declared nodes that the cluster has forgotten, and waits until they have joined.
readmit_forgotten() {
  local missing host stopped=() deadline=$((SECONDS + join_seconds))
  missing=$(module=rabbitmq_placement tell 60 list_missing "${nodes[@]#*@}")
  for host in $missing; do
    # The broker may end before it answers, so the script runs in the background.
    [[ $(LIMIT=60 $bin/rabbitmq-eval "os:cmd(\"$bin/rabbitmq-forgotten ask && echo\") =/= [] andalso
      is_pid(spawn(os, cmd, [\"$bin/rabbitmq-forgotten stop\"]))." "rabbit@$host" 2>/dev/null) == true ]] || continue
    echo "$host had been forgotten: it sets its data aside, and joins as a new member"
    stopped+=("$host")
  done
  while ((${#stopped[@]} > 0 && SECONDS < deadline)); do
    module=rabbitmq_placement ask 60 list_missing "${stopped[@]}" && [[ -z $answer ]] && break
    sleep 2
  done
}

# Runs before `rabbitmq_joined`, which forgets the nodes that are down, and adds the members.
remove_extra_members() {
  remove_undeclared running
  module=rabbitmq_placement tell 300 prune
}

repair_members() {
  readmit_forgotten
  remove_undeclared all
  module=rabbitmq_placement tell 300 prune
  module=rabbitmq_placement tell 1100 grow
}

# Succeeds if host $1 can be reached, and has no running broker. With $2, a broker that answers is enough.
has_own_fault() {
  local deadline=$((SECONDS + start_seconds)) nodes=("rabbit@$1") is_running
  until $bin/rabbitmq-health "$1" 4369; do
    # A host that is starting rejects the connection at once. A timeout is a fault of the network.
    (($? != 124 && SECONDS < deadline)) || return 1
    sleep 0.5
  done
  survey
  ((${#holders[@]} > 0)) || return 0
  is_running=$(LIMIT=9 $bin/rabbitmq-eval 'rabbit:is_running().' "rabbit@$1" 2>/dev/null) || return 1
  [[ $is_running == false || $2 ]]
}

# For `ready --explain`, whose `answer` names missing nodes. Checks again without those whose own status says
# why they are missing: a node that boots, or one that is outside a cluster of most declared nodes.
ignore_faulty_nodes() {
  local node members at_signs is_outside cause=waiting
  members=$(LIMIT=9 $bin/rabbitmq-eval 'io:format("~w~n", [rabbit_nodes:all()]).' 2>/dev/null) || return 0
  at_signs=${members//[^@]/}
  for node in $(tr -d , <<<"${answer#*, not }"); do
    is_outside=''
    [[ $members =~ ${node}[]\',] ]] || ((2 * ${#at_signs} <= ${#nodes[@]})) || is_outside=yes
    if has_own_fault "${node#*@}" "$is_outside"; then
      without+=("${node#*@}")
    elif [[ ! $is_outside ]]; then
      cause=network
    fi
  done
  ask 30 "$check" "${without[@]}" || causes[75]=$cause
}

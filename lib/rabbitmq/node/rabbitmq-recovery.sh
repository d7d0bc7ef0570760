#!/bin/bash
# rabbitmq-recovery plan | without-empty | alone
# RabbitMQ's part of `cdktf-brokers recover`.
set -euo pipefail
# shellcheck source=lib/rabbitmq/node/rabbitmq-declared.sh
. /opt/brokers/bin/rabbitmq-declared
((${#nodes[@]} > 1)) || exit 0
# shellcheck source=lib/rabbitmq/node/rabbitmq-peers.sh
. /opt/brokers/bin/rabbitmq-peers

bin=/opt/brokers/bin waiting=/run/brokers/waiting
# Exists until `alone` has finished, so that an interrupted recovery is proposed again.
unfinished=/var/lib/rabbitmq/mnesia/recovering

# The first empty node proposes the step. Nodes with data that are a majority rarely need it, and then
# `rabbitmq-admission` says so.
plan_empty() {
  if ((${#silent[@]} > 0 || ${#holders[@]} == 0)) || [[ ${empty[0]:-$RABBITMQ_NODENAME} < $RABBITMQ_NODENAME ]] ||
    { ((2 * ${#holders[@]} > ${#nodes[@]})) && ! grep -qsx needs-recovery /run/brokers/cause; }; then
    echo empty
    return
  fi
  printf '%s\n' without-empty "Continues with the data of ${holders[*]#*@}. The empty nodes then copy it." \
    'Loses the messages and definitions that only the lost disks had, including their classic queues.' \
    'Never reattach those disks afterwards.'
}

plan_survivor() {
  local majority
  if [[ ! -e $unfinished ]] || ((${#holders[@]} > 0)); then
    ((${#silent[@]} > 0 && 2 * (${#holders[@]} + 1) <= ${#nodes[@]})) || return 0
    majority=$($bin/rabbitmq-node alone has-majority "${holders[@]}")
    [[ $majority == false ]] || return 0
    ((${#holders[@]} == 0)) ||
      fail "still reaches ${holders[*]#*@}. Only one host can continue alone: shut the others down first."
  fi
  [[ " $ram_nodes " != *" $RABBITMQ_NODENAME "* ]] || fail 'is a RAM node, which cannot continue alone.'
  printf '%s\n' alone 'Continues as the only member of the cluster, with one replica of each queue.' \
    'Loses the messages and definitions that had not reached this host. Some messages may be delivered again.'
  $bin/rabbitmq-node alone list-losses
  printf '%s\n' 'Hosts that return set their old data aside, and join as new members.' \
    'Keep them off while they cannot reach this host: until then, they could serve their old data.'
}

continue_alone() {
  # The command of an interrupted run may still be working.
  exec 8>/run/brokers/recover.lock
  flock --timeout 300 8 || fail 'another recovery is still running'
  touch $unfinished
  $bin/rabbitmq-node alone new-generation
  $bin/rabbitmq-generation write-cookies
  LIMIT=400 $bin/rabbitmq-node alone metadata
  LIMIT=600 $bin/rabbitmq-node alone queues
  # Creates the declared queues that only the other hosts had.
  $bin/rabbitmq-node rejoin >/dev/null
  SECONDS=0
  until $bin/rabbitmq-health; do
    ((SECONDS < 60)) || fail 'accepts no clients after 60 s: see its log'
    sleep 1
  done
  rm $unfinished
  echo 'serves clients alone. To get replicas again, bring back or replace the other machines, and deploy.'
}

case $1 in
  plan) survey && if [[ -e $waiting ]]; then plan_empty; else plan_survivor; fi ;;
  without-empty) exec $bin/rabbitmq-node recover ;;
  alone) continue_alone ;;
esac

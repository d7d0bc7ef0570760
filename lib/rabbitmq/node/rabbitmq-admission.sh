#!/bin/bash
# Delays the start of a cluster node that has lost its data, until starting is safe. Runs in the data folder.
#
# Such a node would vote in Raft under its old identity, and could help a stale member outvote the up-to-date
# one. On its own, it would bootstrap a second cluster. So it starts only
# - when all nodes are empty and the cluster has never existed, or
# - when the other nodes have removed its Raft memberships, which needs a majority without it.
set -euo pipefail
# shellcheck source=lib/rabbitmq/node/rabbitmq-declared.sh
. "${0%/*}/rabbitmq-declared"
# shellcheck source=lib/rabbitmq/node/rabbitmq-peers.sh
. "${0%/*}/rabbitmq-peers"

bin=/opt/brokers/bin waiting=/run/brokers/waiting
# Seconds to wait before giving advice, after a node with data has come or gone. It may just be booting.
grace=20

# Ends the script if the disk cannot be read, since that does not prove it empty.
has() {
  found=$(find . -maxdepth 5 -path ./set-aside -prune -o "$@" -print -quit) || [[ $found ]] || exit
  [[ $found ]]
}

# Raft lists its members in names.dets from the first boot on: once for the metadata, once for quorum queues.
has_metadata() {
  has \( -name schema.DAT -o -path '*/coordination/*/names.dets' \)
}

# Asks a node with data to remove this node's memberships. Sets `why` on failure.
is_dismissed() {
  local answer
  # Assumes that it was a member unless the first answer says otherwise: after `recover`, it looks new.
  $bin/rabbitmq-health "${1#*@}" || { touch rejoining && return 1; }
  answer=$($bin/rabbitmq-eval "$(<$bin/rabbitmq_dismiss)('$RABBITMQ_NODENAME')." "$1" 2>&1) || true
  [[ $answer != new ]] || return 0
  touch rejoining
  why=" (${answer%%$'\n'*})"
  [[ $answer == member ]] || return
  # forget_cluster_node would delete the classic queues that are still here.
  has_metadata || has -name msg_stores && return
  why=' (the cluster has not removed this node yet)'
  $bin/rabbitmq-cli rabbitmqctl --node "$1" forget_cluster_node "$RABBITMQ_NODENAME" &>/dev/null
}

# Records for `rabbitmq-node ready` why this node waits, and logs each new reason.
# $2 is the advice, and $3 the cause that `status` reads.
tell() {
  local text="has no data, and waits $1" cause=
  ((SECONDS < grace)) || text+=$2 cause=${3:-}
  echo "${cause:-waiting}" >/run/brokers/cause
  [[ $(cat $waiting 2>/dev/null) == "$text" ]] || tee $waiting <<<"$text"
}

# Succeeds and reports why while this node must not bootstrap. A deploy writes the reason once the cluster is
# healthy.
is_known() {
  [[ ! -e /run/brokers/begin ]] && answer=$(cat /etc/brokers/no-bootstrap 2>/dev/null) && tell "because $answer" ''
}

await_admission() {
  local erl why='' seen=''
  erl=$(readlink -f "$(command -v erl)")
  $bin/rabbitmq-cli "${erl%/bin/erl}"/erts-*/bin/epmd -daemon
  for _ in {1..100}; do
    ! $bin/rabbitmq-health 127.0.0.1 4369 || break
    sleep 0.1
  done
  # The name lasts as long as this connection; see ALIVE2_REQ in Erlang's distribution protocol.
  exec 7<>/dev/tcp/127.0.0.1/4369
  printf '\0\22x\0\1H\0\0\5\0\5\0\5empty\0\0' >&7
  tell 'for the other nodes' ''
  while survey; do
    [[ $seen == "${holders[*]}" ]] || SECONDS=0 seen=${holders[*]}
    for node in "${holders[@]}"; do
      is_dismissed "$node" && $bin/rabbitmq-generation adopt "$node" && touch /run/brokers/joins && return
    done
    if ((${#holders[@]} == 0)) && ((${#silent[@]} == 0)) && is_known; then
      :
    elif ((${#holders[@]} == 0)) && [[ ${#silent[@]} == 0 || -e /run/brokers/begin ]]; then
      # Keeps the name during the boot, so that the other bootstrapping nodes see it too.
      (until $bin/rabbitmq-health; do sleep 1; done) &
      return
    elif ((${#holders[@]} == 0)); then
      tell "for ${silent[*]#*@}, which may have the messages" \
        ": start it; rabbitmq-node begin --without-their-data would give them up"
    elif ((${#silent[@]} > 0)); then
      tell "for a majority without it$why" ": start ${silent[*]#*@}"
    else
      tell "for ${holders[*]#*@} to become healthy without it$why" \
        ": to continue with their data, and lose what only the empty disks had, run $bin/rabbitmq-node recover" needs-recovery
    fi
    sleep "$((SECONDS < grace ? 0 : 2)).3"
  done
}

rm -f $waiting /run/brokers/{begin,joins}
$bin/rabbitmq-generation check
$bin/rabbitmq-forgotten check
if ((${#nodes[@]} < 2)); then
  while ! has_metadata && is_known; do sleep 1; done
elif ! has_metadata || ! has -name names.dets ! -path '*/coordination/*'; then
  await_admission
fi
exec 7>&-
rm -f $waiting
if [[ -e rejoining ]]; then
  (until $bin/rabbitmq-health && $bin/rabbitmq-node rejoin; do sleep 3; done) &
fi

#!/bin/bash
# Holds back a node of a cluster that lacks its data, until it can do no harm. Runs in the data folder.
#
# Such a node would vote in Raft as the member that it was. With a stale member it would outvote the full one.
# Alone it would found a second cluster. So it starts only
# - when all nodes are empty and the cluster has never served, or
# - when the others have taken its members away, which takes their own majority.
set -euo pipefail
# shellcheck source=lib/rabbitmq/node/rabbitmq-declared.sh
. "${0%/*}/rabbitmq-declared"
# shellcheck source=lib/rabbitmq/node/rabbitmq-peers.sh
. "${0%/*}/rabbitmq-peers"

bin=/opt/brokers/bin waiting=/run/brokers/waiting
# A path to this script would bring it into the user data, which is limited. A roll-out brings it.
command=rabbitmq-node
# Seconds after a holder has come or gone. Advice during its boot would only worry.
patience=20

has() {
  [[ $(find . -maxdepth 5 "$@" -print -quit) ]]
}

# Raft lists its members in names.dets from the first boot on: once for the metadata, once for quorum queues.
has_metadata() {
  has \( -name schema.DAT -o -path '*/coordination/*/names.dets' \)
}

# Has a holder take this node's members away. Sets `why` otherwise.
is_dismissed() {
  local answer
  # Takes itself for a former member unless it hears otherwise at once: `recover` makes it a stranger.
  $bin/rabbitmq-health "${1#*@}" || { touch rejoining && return 1; }
  answer=$($bin/rabbitmq-eval "$(<$bin/rabbitmq_dismiss)('$RABBITMQ_NODENAME')." "$1" 2>&1) || true
  [[ $answer != new ]] || return 0
  touch rejoining
  why=" (${answer%%$'\n'*})"
  [[ $answer == member ]] || return
  # To be forgotten would delete the classic queues that are still here.
  has_metadata || has -name msg_stores && return
  why=' (the cluster does not forget this node yet)'
  $bin/rabbitmq-cli rabbitmqctl --node "$1" forget_cluster_node "$RABBITMQ_NODENAME" &>/dev/null
}

# Notes for `rabbitmq-node ready` why this node waits, and logs each new reason.
tell() {
  local text="has no data, and waits $1"
  ((SECONDS < patience)) || text+=$2
  [[ $(cat $waiting 2>/dev/null) == "$text" ]] || tee $waiting <<<"$text"
}

# Succeeds, and tells why, while this node must not bootstrap. A deploy writes the reason once the cluster serves.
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
    for node in "${holders[@]}"; do ! is_dismissed "$node" || { touch /run/brokers/joins && return; }; done
    if ((${#holders[@]} == 0)) && ((${#silent[@]} == 0)) && is_known; then
      :
    elif ((${#holders[@]} == 0)) && [[ ${#silent[@]} == 0 || -e /run/brokers/begin ]]; then
      # Keeps the name during the boot, so that the other founders see it too.
      (until $bin/rabbitmq-health; do sleep 1; done) &
      return
    elif ((${#holders[@]} == 0)); then
      tell "for ${silent[*]#*@}, which may have the messages" \
        ": start it; rabbitmq-node begin --without-their-data would give them up"
    elif ((${#silent[@]} > 0)); then
      tell "for a majority without it$why" ": start ${silent[*]#*@}"
    else
      tell "for ${holders[*]#*@} to serve without it$why" \
        ": to go on with their data, and give up what only the empty disks had, run $bin/$command recover"
    fi
    sleep "$((SECONDS < patience ? 0 : 2)).3"
  done
}

rm -f $waiting /run/brokers/{begin,joins}
if ((${#nodes[@]} < 2)); then
  while ! has_metadata && is_known; do sleep 1; done
elif ! has_metadata || ! has -name names.dets ! -path '*/coordination/*'; then
  await_admission
fi
exec 7>&-
rm -f $waiting
if [[ -e rejoining ]]; then
  (until [[ -x $bin/$command ]] && $bin/rabbitmq-health && $bin/$command rejoin; do sleep 3; done) &
fi

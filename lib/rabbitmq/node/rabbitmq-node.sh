#!/bin/bash
# Queries or changes the broker of this container: `rabbitmq-node ACTION [ARGUMENT...]`.
#
#   ready [OPTION...]         exits 0 when this node is healthy and sees the whole cluster, and 77 when an
#                             operator has drained it, suspended its listeners or stopped its application
#     --wait SECONDS          gives the nodes time to accept AMQP connections and to see each other
#     --explain               asks each missing node why it is missing, which takes a second per node
#     --without HOST          ignores that host and its errors; may be repeated
#   may-stop                  adds the members that queues have lost, and exits 0 for yes, 75 for not yet,
#                             69 when the broker does not answer
#   lost-by-restart           prints the limits that were relaxed by hand, and that a restart would revert
#   drain                     sends clients and leaders of queues to other nodes
#   settle                    spreads the leaders of queues over all nodes
#   describe                  prints the release and how many queues this node leads
#   reload                    applies changed limits and plugins, and imports the definitions again
#   declare                   creates declared objects and deletes removed ones, or prints the error
#   drift                     prints how the broker differs from its definitions, limits and members
#   repair                    declares, revokes permissions that were given by hand, and restores members
#   vet FILE                  exits 3 when these definitions are impossible, or would implicitly lose messages
#   vet_plan FILE             the same, without the values that a plan does not know
#   migrate RECORD            starts a record that an earlier release has not kept; see `rabbitmq-migrate`
#   stack ACTION FILE         applies the definitions of another stack; see `rabbitmq-for-stack`
#   joined                    declares, then completes a change of members or an upgrade
#   rejoin                    restores the queue replicas of a node that had lost its data
#   recover                   on an empty node: lets the nodes with data continue without the empty ones
#   begin --without-their-data   on an empty node: bootstraps a new cluster although some nodes are down
#   prepare-leave HOST...     copies the queues of these hosts to the others; exits 3 when they cannot leave
#   leave HOST [OTHER...]     takes HOST out of the cluster; exits 3 when HOST stays as it was
#   members grow|shrink NODE...   adds or removes members of all quorum queues
#   voters                    makes members of quorum queues vote again that have forgotten their promotion
#   safe-policies             starts the process that maintains the generated policies
#   streams NODE...           adds missing stream replicas
#
# These actions have a script of their own, which describes them:
#   for a deploy or plan      check, upgrade-check, fits, remember, restart-cause, progress
#   for other stacks          other-stacks, for-stack
#   for commands              status, takes-writes, warnings, backlogs, single-replicas, recovery, drill, cli
#
# A failure prints one sentence on standard error. Every action may be repeated.
# The Erlang modules beside this script decide, inside the broker. This script does what a broker cannot.
set -euo pipefail

bin=/opt/brokers/bin action=${1:-}
case $action in
  status) exec $bin/node-status "${@:2}" ;;
  check | upgrade-check | fits | remember | restart-cause | progress | other-stacks | for-stack | takes-writes | \
    warnings | backlogs | single-replicas | recovery | recover | drill | cli) exec "$bin/rabbitmq-$action" "${@:2}" ;;
esac
# shellcheck source=lib/rabbitmq/node/rabbitmq-declared.sh
. "${0%/*}/rabbitmq-declared"

module=rabbitmq_${action//-/_}
# Exists while this node has closed its listeners; see `rabbitmq_minority`.
minority=/var/lib/rabbitmq/minority
expired='the inter-node certificate has expired'

# Connected nodes keep working after the expiry, but neither a tool nor a restarted node can connect to them.
has_expired() {
  $bin/rabbitmq-expired node 2>/dev/null
}

# Calls function $2 of `module` in the broker with the other arguments, for at most $1 seconds.
# Sets `answer` and `code`. The code is 69 when the broker does not answer or the function crashes.
# Calls with five minutes or more visit every queue, and get two more seconds for each replica on this node.
ask() {
  local request limit=$1 replicas=(/var/lib/rabbitmq/mnesia/*/{quorum/*,stream}/*/)
  ((limit < 300)) || limit=$((limit + 2 * ${#replicas[@]}))
  request=$(printf '%s\n' "$module" "${DECLARED_VERSION:-}" "$store $ram_nodes" "${nodes[*]}" \
    "${OTHER_STACKS:-}" "${@:2}" | base64 -w0)
  code=69
  if output=$(LIMIT=$limit $bin/rabbitmq-eval "$(<$bin/rabbitmq_loader)(\"$request\")." 2>&1); then
    code=${output##*$'\n'} answer=$(sed '$d' <<<"$output")
  else
    # `vet` accepts a broker that does not answer, but not a tool that was killed.
    [[ $? -le 128 || $action != vet ]] || code=137
    answer=$(grep -m 1 '^Error' <<<"$output" || tail -n 1 <<<"$output")
    ! has_expired || answer=$expired
  fi
  ((code == 0))
}

# Asks, prints the answer, and ends this script on a failure.
# Asks again after code 76, which means that replicas are still catching up; see `rabbitmq_streams`.
tell() {
  until ask "$@"; do
    ((code == 76)) || { echo "$answer" >&2 && exit "$code"; }
    sed '$d' <<<"$answer"
  done
  [[ -z $answer ]] || echo "$answer"
}

# Uses the tool, since its steps differ from series to series.
forget() {
  $bin/rabbitmq-cli rabbitmqctl --quiet forget_cluster_node "rabbit@$1" >/dev/null
}

# Detects in milliseconds what takes the tool seconds. A node with another cookie hangs up instead of its last
# answer.
rejects_cookie() {
  local erl
  # erl_call does not support TLS.
  [[ ! -e /etc/rabbitmq/tls/node.pem ]] && erl=$(readlink -f "$(command -v erl)") &&
    [[ $(EI_TRACELEVEL=1 LIMIT=3 $bin/rabbitmq-cli "${erl%/bin/erl}"/lib/erl_interface-*/bin/erl_call \
      -R -sname "rabbit@$1" -a 'erlang node' 2>&1) == *'RECV_CHALLENGE_ACK socket read failed'* ]]
}

# Asks from outside: the broker must not connect to a node of another cluster.
why_missing() {
  local told foreign='rejects this node: its Erlang cookie differs'
  if ! $bin/rabbitmq-health "$1" 4369; then
    echo 'does not answer on port 4369'
  elif rejects_cookie "$1"; then
    echo "$foreign"
  elif told=$(LIMIT=9 $bin/rabbitmq-cli rabbitmq-diagnostics --node "rabbit@$1" check_running 2>&1); then
    echo 'runs, but not in the cluster of this node'
  else
    case $told in
      *'Erlang distribution failed'*) echo "$foreign" ;;
      *'no answer after'*) echo 'does not answer within 9 s' ;;
      *) echo 'does not answer: its broker is not running' ;;
    esac
  fi
}

# Fails with the reason $2. With --explain, it first prints the cause $1, by which `status` chooses its advice.
fail_as() {
  [[ -z $explain || -z $1 ]] || echo "cause: $1" >&2
  fail "$2"
}

# Fails with the reason why this node does not start, if it has recorded one; see `rabbitmq-admission`.
fail_if_waiting() {
  ! answer=$(grep . /run/brokers/waiting 2>/dev/null) ||
    fail_as "$(cat /run/brokers/cause 2>/dev/null || echo waiting)" "$answer"
}

# Succeeds if host $1 has closed its listeners on request. Sets `answer` to the cause.
is_out_of_service() {
  [[ ! -e /run/brokers/waiting ]] && $bin/rabbitmq-health 127.0.0.1 4369 && ask 15 why_closed "$1" && [[ $answer ]]
}

# Fails for the cause $1 of `why_closed`. A roll-out records its restart before it drains, and resumes it later.
fail_out_of_service() {
  fail_if_forgotten
  local reason='has suspended its listeners: rabbitmqctl resume_listeners ends that'
  [[ $1 != drained ]] || reason='is in maintenance mode: rabbitmq-upgrade revive ends that'
  [[ $1 != app-stopped ]] || reason='has stopped its application: rabbitmqctl start_app ends that'
  ! grep -qsx 'restart [a-z-]*' /run/brokers/unapplied || fail_as "$1" 'was drained for a restart that has not happened yet'
  printf 'cause: %s\n%s\n' "$1" "$reason" >&2
  exit 77
}

ready() {
  local wait=0 explain='' without=() own=${RABBITMQ_NODENAME#*@} check=ready
  [[ -z ${IGNORE_ALARMS:-} ]] || check=ready_despite_alarms
  # By the exit codes of `rabbitmq_ready`.
  local causes=([4]=network [5]=needs-restart [6]=configuration [75]=network)
  while shift; do
    case ${1:-} in
      --wait) wait=$2 ;;
      --explain) explain=yes ;;
      --without) without+=("$2") ;;
    esac
  done
  ! has_expired ||
    fail_as certificate-expired "$expired, so alarms and queues cannot be checked: renew it before any broker restarts"
  [[ ! $explain ]] || fail_if_forgotten
  $bin/rabbitmq-health "$own" || ! is_out_of_service "$own" || fail_out_of_service "$answer"
  # The AMQP listener opens last in a boot. Polling Erlang earlier only slows the boot of all nodes down.
  for host in "${nodes[@]#*@}"; do
    [[ $host != "$own" || ! -e $minority ]] || continue
    local asked=''
    until [[ $explain || " ${without[*]} " == *" $host "* ]] || $bin/rabbitmq-health "$host"; do
      # A host that is out of service reports that itself.
      if [[ ! $asked ]] && $bin/rabbitmq-health "$own"; then
        asked=yes
        if is_out_of_service "$host"; then
          [[ $answer != app-stopped ]] || without+=("$host")
          break
        fi
      fi
      ((SECONDS < wait)) || { fail_if_waiting && fail "$host does not accept AMQP connections yet"; }
      sleep 0.25
    done
  done
  fail_if_waiting
  # Nodes see each other some moments after they accept connections.
  until ask 30 "$check" "${without[@]}" || ((code != 75 || SECONDS >= wait)); do sleep 0.25; done
  [[ ! $explain || $code != 75 ]] || explain_missing
  ((code != 77)) || fail_out_of_service "$answer"
  # The kernel accepts connections for a broker that hangs, but not for one that boots.
  ((code != 69)) ||
    fail_as "$($bin/rabbitmq-health && echo unresponsive || echo starting)" "the broker does not answer: $answer"
  if [[ $explain && $code == 75 ]]; then
    for node in $(tr -d , <<<"${answer#*, not }"); do answer+="; ${node#*@} $(why_missing "${node#*@}")"; done
  fi
  ((code == 0)) || fail_as "${causes[code]:-}" "$answer"
  # A deploy fixes these in `joined`, so they are reported only with --explain.
  [[ $explain ]] || return 0
  [[ ! -e $minority ]] || fail_as network 'is in a minority, so it accepts no clients'
  [[ ! -e /var/lib/rabbitmq/rejoining ]] || fail_as starting 'had lost its data, and is still missing queue replicas'
  ask 30 declared || ((code != 1)) || fail_as import-unfinished "$answer"
}

# shellcheck source=lib/rabbitmq/node/rabbitmq-deploy-actions.sh
. $bin/rabbitmq-deploy-actions
# shellcheck disable=SC2086,SC2317 # That script returns for these actions.
case $action in
  ready) ready "$@" ;;
  rejoin)
    module=rabbitmq_members tell 1100 members grow "$RABBITMQ_NODENAME"
    serving=()
    for node in "${nodes[@]}"; do ! $bin/rabbitmq-health "${node#*@}" || serving+=("$node"); done
    module=rabbitmq_streams tell 1100 streams "${serving[@]}"
    # The classic queues of this node were forgotten with it.
    module=rabbitmq_declare
    (import restore) || true
    rm -f /var/lib/rabbitmq/rejoining
    ;;
  begin)
    [[ ${2:-} == --without-their-data ]] ||
      fail 'a new cluster loses all messages on the nodes that do not answer: add --without-their-data'
    touch /run/brokers/begin
    ;;
  leave)
    host=${2:?name the host}
    # Waits for the `leave` of a killed deploy, which goes on.
    exec 8>/run/brokers/leave.lock
    flock --timeout 900 8 || { echo 'another host has been leaving for 15 minutes: try again' >&2 && exit 3; }
    tell 2400 "$@"
    [[ -z $answer ]] || exit 0
    forget "$host"
    ask 20 mark_forgotten "$host" || true
    echo "$host has left the cluster"
    ;;
  # The module is the whole action. Other scripts use this way for `upgrade`, `federation` and `hand-back`.
  *)
    [[ -f $bin/$module ]] || fail "there is no action '$action'"
    tell "${LIMIT:-900}" "${action//-/_}" "${@:2}"
    ;;
esac

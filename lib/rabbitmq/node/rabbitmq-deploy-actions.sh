#!/bin/bash
# The actions of `rabbitmq-node` that a roll-out runs.
# That script sources this one, which exits after its own actions and returns for any other.
# shellcheck disable=SC2034,SC2086,SC2154 # That script has the variables.

# Succeeds if the last `ask` has found no Erlang node, as opposed to one that hangs.
is_down() {
  [[ $code == 69 && ($output == *'not running at all'* ||
    $output == *'unable to connect to epmd'*'cannot connect to host/port'*) ]]
}

# Imports by function $1 of `module`. Codes 2 and 3 come with a whole sentence.
import() {
  # Each line of ONLY_USERS becomes an argument.
  if ask 900 "$1" ${ONLY_USERS:+"$ONLY_USERS"}; then
    [[ -z $answer ]] || echo "$answer"
    return
  fi
  # A broker reads its files when it starts.
  if [[ $1 == reload ]] && is_down; then return 0; fi
  [[ $code:$answer != 69:*'no answer after'* ]] || fail "the broker does not answer: $answer"
  [[ $code == [23] || $answer == "$expired" ]] || answer="the definitions were rejected: $answer"
  fail "$($bin/rabbitmq-redact <<<"${answer//$'\n'/ }")"
}

# Prints how many entries the new members of quorum queues have, on all nodes together.
count_copied() {
  LIMIT=60 $bin/rabbitmq-eval 'lists:sum([maps:get(last_index, ra:key_metrics({Name, Node}), 0)
    || Node <- [node() | nodes()], {Name, _, promotable} <- erpc:call(Node, ets, tab2list, [ra_state])]).'
}

# Repeats a failed `tell` while new members advance. A node that copies long queues takes further members only
# slowly, so adding them can exceed any time limit.
tell_while_copying() {
  local status before after
  until (tell "$@"); do
    status=$?
    { ((status != 3)) && before=$(count_copied) && ((before > 0)) && sleep 60 &&
      after=$(count_copied) && ((after != before)); } 2>/dev/null || exit "$status"
  done
}

# Finds out for `ready --explain` whose fault it is that nodes are missing.
# A node that boots does not see itself. Nor does one that Mnesia has paused in a minority, which is `started`.
explain_missing() {
  local question='rabbit:is_running() orelse hd([starting || rabbit:is_booting()] ++ [element(1, init:get_status())]).'
  case $(LIMIT=9 $bin/rabbitmq-eval "$question" 2>/dev/null) in
    true) ignore_faulty_nodes ;;
    starting) fail_as starting 'is still starting' ;;
    stopping) fail_as starting 'is stopping' ;;
  esac
}

# shellcheck source=lib/rabbitmq/node/rabbitmq-membership.sh
. $bin/rabbitmq-membership
case $action in
  drain) exit_if_forgotten ;;
  drift) report_if_forgotten ;;
esac

# The remaining members of each queue must be able to elect a leader. The action itself reports a silent broker.
case $action in
  drain | prepare-leave) module=rabbitmq_voters ask 120 voters || true ;;
  joined | repair) ! module=rabbitmq_voters ask 120 voters || [[ -z $answer ]] || echo "$answer" ;;
esac

case $action in
  may-stop)
    ask "${LIMIT:-60}" may_stop || true
    ((code != 0 && code != 75)) || prepare_stop
    ((code != 0)) || exit 0
    # Stopping a broker that is not running is always safe. A broker that hangs may be part of a majority.
    ! is_down || exit 0
    exit_if_forgotten
    [[ $answer != "$expired" ]] || fail "$expired, so the broker could not rejoin: renew it first"
    ((code != 69)) || answer="the broker does not answer: $answer"
    echo "$answer" >&2 && exit "$code"
    ;;
  lost-by-restart)
    if module=rabbitmq_limits ask 60 lost_by_restart "${STAGED_FILES:-}"; then
      [[ -z $answer ]] || echo "$answer"
    elif ! is_down; then
      echo "the broker does not answer: $answer" >&2 && exit 69
    fi
    ;;
  drift)
    tell "${LIMIT:-900}" "$@"
    module=rabbitmq_limits tell 60 kept
    module=rabbitmq_durability tell 60 drift
    report_members
    ;;
  # A broker that is not up has nothing to drain.
  drain)
    $bin/rabbitmq-kept-plugins record
    module=rabbitmq_default_type ask 30 pin_defaults || true
    module=rabbitmq_leaders ask 300 "$@" || ! $bin/rabbitmq-health || fail "cannot be drained: $answer"
    ;;
  settle)
    module=rabbitmq_leaders ask 300 "$@" || fail "leaders of queues cannot be spread over the nodes: $answer"
    ;;
  prepare-leave) tell_while_copying 2400 prepare_leave "${@:2}" ;;
  describe) module=rabbitmq_leaders tell 90 "$@" ;;
  reload)
    $bin/rabbitmq-share install
    import reload
    ;;
  declare) import declare ;;
  repair)
    module=rabbitmq_declare import repair
    [[ -z ${ONLY_USERS:-} ]] || exit 0
    repair_members
    module=rabbitmq_durability tell 300 restore
    ;;
  joined)
    module=rabbitmq_declare import declare
    [[ -n ${ONLY_USERS:-} ]] || remove_extra_members
    hosts=$(tell 300 release_undeclared)
    for host in $hosts; do
      forget "$host"
      echo "$host was still a member without being declared: removed"
    done
    tell_while_copying 1100 "$@"
    # A broker that an earlier release has started has no such processes, or older ones.
    for node in "${nodes[@]}"; do $bin/rabbitmq-eval "$(<$bin/rabbitmq_minority)." "$node" &>/dev/null || true; done
    module=rabbitmq_safe_policies ask 120 safe_policies everywhere || true
    ;;
  *) return 0 ;;
esac
exit

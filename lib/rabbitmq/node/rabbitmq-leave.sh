#!/bin/bash
# Takes the node of host $1 out of the cluster while it still runs: moves its quorum queue members away, drains, stops and
# forgets it. Refuses before that when messages would be lost, of this host or of the others in the arguments, which leave too.
# Runs on a node that stays. Running it twice changes nothing. Exits 3, which no tool does, where the host stays as it was.
set -euo pipefail
# shellcheck source=lib/rabbitmq/node/rabbitmq-declared.sh
. "${0%/*}/rabbitmq-declared"

host=$1
leaving=rabbit@$host

stays() {
  printf '%s\n' "$*" >&2
  exit 3
}
evaluate=/opt/brokers/bin/rabbitmq-eval
members=/opt/brokers/bin/rabbitmq-members

# That of a deploy that was killed goes on.
exec 8>/run/brokers/leave.lock
flock --timeout 900 8 || stays 'another host has been leaving for 15 minutes: try again'

# A classic queue lives on one node and would go with it. Those of nodes that are down are in the second list alone.
answer=$($evaluate '
  Member = lists:member('"'$leaving'"', rabbit_nodes:all()),
  [case catch rabbit_amqqueue:info(Q, [messages]) of
    [{_, 0}] -> ok;
    [{_, N}] when is_integer(N) ->
      io:format("~s still holds ~b messages of classic queue ~ts in vhost ~ts: consume or move them first~n", [Host, N, Name, Vhost]);
    _ -> io:format("~s does not tell what its classic queue ~ts in vhost ~ts holds: start it, or delete the queue~n", [Host, Name, Vhost])
  end || Member, Q <- lists:usort(rabbit_amqqueue:list() ++ rabbit_amqqueue:list_by_type(classic)),
    amqqueue:get_type(Q) =:= rabbit_classic_queue, {_, Vhost, _, Name} <- [amqqueue:get_name(Q)],
    "rabbit@" ++ Host <- [atom_to_list(node(amqqueue:get_pid(Q)))], lists:member(Host, string:lexemes("'"$*"'", " "))],
  Member andalso {rabbit:is_running('"'$leaving'"')}.')
answer=${answer%%$'\n'*}
if [[ $answer == false ]]; then
  echo "$host is not a member any more"
  exit 0
fi
[[ $answer == '{'* ]] || stays "$answer"

if [[ $answer == '{true}' ]]; then
  # The file of this node still names the leaving ones when they were declared at its last delivery.
  staying=()
  for node in "${nodes[@]}"; do
    [[ " $* " == *" ${node#*@} "* ]] || staying+=("$node")
  done
  answer=$(/opt/brokers/bin/rabbitmq-streams "${staying[@]}" 2>&1) || stays "$host stays a member: $answer"
  $members grow "${staying[@]}"
  $members shrink "$leaving"
  streams=$($evaluate '
    io:format("~w~n", [[begin ok = rabbit_stream_queue:delete_replica(Vhost, Name, '"'$leaving'"'), {Vhost, Name} end ||
      Q <- rabbit_amqqueue:list_by_type(stream), {_, Vhost, _, Name} <- [amqqueue:get_name(Q)],
      [{_, Nodes}] <- [rabbit_amqqueue:info(Q, [members])], lists:member('"'$leaving'"', Nodes)]]).')
  LIMIT=300 $evaluate 'ok = rabbit_maintenance:drain().' "$leaving" >/dev/null

  # Clients of other nodes still reach its classic queues. A queue that is suspended takes, confirms and delivers nothing:
  # what it holds then would be lost. One with a mirror that has all of it goes on there.
  answer=$(LIMIT=300 $evaluate '
    Late = erlang:monotonic_time(second) + 120,
    Mirrored = fun(Q) -> case catch amqqueue:get_sync_slave_pids(Q) of [_ | _] -> true; _ -> false end end,
    Queues = [{Name, Pid} || Q <- rabbit_amqqueue:list(), amqqueue:get_type(Q) =:= rabbit_classic_queue,
      amqqueue:get_exclusive_owner(Q) =:= none, not Mirrored(Q),
      Name <- [amqqueue:get_name(Q)], Pid <- [amqqueue:get_pid(Q)], node(Pid) =:= node()],
    Held = fun(Count) -> [{N, Name} || {Name, Pid} <- Queues, N <- [Count(Pid)], N > 0] end,
    Ready = fun(Pid) -> {ok, N, _} = gen_server2:call(Pid, stat, 9000), N end,
    All = fun(Pid) ->
      ok = sys:suspend(Pid, 9000),
      [State] = [S || S <- tuple_to_list(sys:get_state(Pid, 9000)), is_tuple(S), element(1, S) =:= q],
      (element(5, State)):depth(element(6, State)) end,
    case try {case Held(Ready) of [] -> Held(All); Some -> Some end, erlang:monotonic_time(second) < Late} catch _:Why -> Why end of
      {[], true} -> rabbit:stop(), io:format("stopped~n");
      Answer ->
        [catch sys:resume(Pid, 9000) || {_, Pid} <- Queues],
        case Answer of
          {[{N, {_, Vhost, _, Name}} | _], _} ->
            io:format("it got ~b messages of classic queue ~ts in vhost ~ts meanwhile: stop those who publish there, consume or "
              "move the messages and try again~n", [N, Name, Vhost]);
          _ -> io:format("what its classic queues hold cannot be found out: ~0tp~n", [Answer])
        end
    end.' "$leaving") || true
  answer=${answer%%$'\n'*}
  if [[ $answer != stopped ]]; then
    $evaluate 'ok = rabbit_maintenance:revive().' "$leaving" >/dev/null
    $evaluate "[ok = rabbit_stream_queue:add_replica(Vhost, Name, '$leaving') || {Vhost, Name} <- ${streams%%$'\n'*}]." >/dev/null
    $members grow "$leaving"
    stays "$host stays a member: ${answer:-it does not tell what its classic queues hold}"
  fi
fi
/opt/brokers/bin/rabbitmq-cli rabbitmqctl --quiet forget_cluster_node "$leaving" >/dev/null
# What it has is worth nothing now: whatever starts it again before its container is gone lets it join as a new one. Until then
# others must not find it when they look for a cluster: on Mnesia it would tell them of the one that it was in.
LIMIT=20 $evaluate 'file:write_file("/var/lib/rabbitmq/forgotten", ""), net_kernel:stop().' "$leaving" >/dev/null 2>&1 || true
echo "$host has left the cluster"

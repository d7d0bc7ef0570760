#!/bin/bash
# Exits 0 when stopping this node now takes nothing from clients but their connections to it: quorum queues, streams and the
# metadata keep a majority of members, which have all that was committed. Otherwise 75, not yet, or 69 where the broker does not
# answer, with one sentence on standard error. What can never spare a member does not count: a queue with one or two, a classic
# queue without mirrors. A broker that does not run takes nothing from anybody; one that hangs may well be part of a majority.
set -euo pipefail

# Mirrors, of which there are none from 4.0 on, then the check of check_if_node_is_quorum_critical, which sees members that
# are up, not how much they lack: what was committed at first, a majority of the others must have within two seconds. It also
# takes for granted that this node has one that is up, and those of quorum queues stop when it drains.
code=75
answer=$(LIMIT=${LIMIT:-60} /opt/brokers/bin/rabbitmq-eval '
  NameOf = fun(Q) -> {resource, Vhost, _, Name} = amqqueue:get_name(Q), {Vhost, Name} end,
  Replicated = maps:from_list([{NameOf(Q), {Type, Members, Q}} || rabbit:is_running(), Q <- rabbit_amqqueue:list(),
    Type <- [amqqueue:get_type(Q)], lists:member(Type, [rabbit_quorum_queue, rabbit_stream_queue]),
    [{members, Members}] <- [rabbit_amqqueue:info(Q, [members])],
    length(Members) > 2, lists:member(node(), Members)]),
  Counts = fun(#{<<"name">> := Name, <<"virtual_host">> := Vhost}) -> case is_atom(Name) andalso ra:members({Name, node()}) of
    {ok, Members, _} -> length(Members) > 2;
    false -> case maps:get({Vhost, Name}, Replicated, none) of
      {_, Members, Q} -> [{online, Online}] = rabbit_amqqueue:info(Q, [online]),
        length(Online -- [node()]) =< length(Members) div 2;
      none -> false end;
    _ -> true end end,
  Critical = fun() ->
    lists:filter(Counts, try rabbit_upgrade_preparation:list_with_minimum_quorum_for_cli()
      catch error:undef -> rabbit_quorum_queue:list_with_minimum_quorum_for_cli() end) end,
  Unmirrored = fun() -> try [Q || Q <- rabbit_amqqueue:list_local_mirrored_classic_without_synchronised_mirrors(),
    amqqueue:get_slave_pids(Q) =/= []] catch error:undef -> [] end end,
  Get = fun(Keys, Row) -> hd([Value || Key <- Keys, {K, Value} <- Row, K =:= Key] ++ [none]) end,
  Rows = fun({Vhost, Name}, Type) -> [{Get([node, <<"Node Name">>], Row),
      Get([offset, <<"Last Written">>, <<"Log Index">>], Row), Get([committed_offset, <<"Commit Index">>], Row)}
    || Rows <- [catch Type:status(Vhost, Name)], is_list(Rows), Row <- Rows,
      lists:member(Get([role, <<"Raft State">>], Row), [writer, replica, leader, follower]),
      lists:member(Get([<<"Membership">>], Row), [none, voter])] end,
  Lacks = fun(Rows, Members, Committed) ->
    length([N || {N, Index, _} <- Rows, N =/= node(), is_integer(Index), Index >= Committed]) =< length(Members) div 2 end,
  Behind = fun() -> lists:foldl(
    fun(_, []) -> []; (_, Left) -> timer:sleep(500), [Some || {Name, Type, Members, Committed} = Some <- Left,
      Lacks(Rows(Name, Type), Members, Committed)] end,
    [{Name, Type, Members, Committed} || {Name, {Type, Members, _}} <- maps:to_list(Replicated), Now <- [Rows(Name, Type)],
      Committed <- [lists:max([-1 | [C || {_, _, C} <- Now, is_integer(C)]])], Lacks(Now, Members, Committed)],
    lists:seq(1, 4)) end,
  Say = fun(Format, Arguments, Others) -> io:format(Format ++ case length(Others) of
    0 -> "~n"; Count -> ", and ~b more~n" end, Arguments ++ [Count || Count <- [length(Others)], Count > 0]) end,
  case rabbit:is_running() andalso Unmirrored() of
    false -> io:format("yes~n");
    [Q | Others] -> {Vhost, Name} = NameOf(Q),
      Say("no mirror of queue ~ts in vhost ~ts has all of its messages", [Name, Vhost], Others);
    [] -> case Critical() of
      [#{<<"readable_name">> := Name} | Others] ->
        Say("~ts would lose its majority: a member on another node is not up", [Name], Others);
      [] -> case Behind() of
        [{{Vhost, Name}, _, _, _} | Others] ->
          Say("queue ~ts in vhost ~ts would wait for a member on another node that still catches up", [Name, Vhost], Others);
        [] -> io:format("yes~n")
      end
    end
  end.' 2>&1) || case $answer in
  # There is no Erlang node, or not even what knows all of this machine.
  *'not running at all'* | *'unable to connect to epmd'*'cannot connect to host/port'*) exit 0 ;;
  *) code=69 answer="the broker does not tell: $(grep -m 1 '^Error' <<<"$answer" || tail -n 1 <<<"$answer")" ;;
esac
answer=${answer%%$'\n'*}
[[ $answer != yes ]] || exit 0
printf '%s\n' "$answer" >&2
exit "$code"

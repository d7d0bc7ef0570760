#!/bin/bash
# Gives every stream replicas on as many of NODE... as it was declared with, three where that is not said, and the coordinator of all
# streams a member on each. RabbitMQ gives a node that joins later, or has lost its disk, no replica, and the coordinator a member half a
# minute later: when another disk is lost before, no stream works any more. What has replicas elsewhere as well is whole without them
# when this ends, so that others may leave. Running it twice changes nothing.
set -euo pipefail

answer=$(LIMIT=150 /opt/brokers/bin/rabbitmq-eval '
  Nodes = [list_to_atom(Node) || Node <- string:lexemes("'"$*"'", " ")],
  Late = erlang:monotonic_time(second) + 120,
  Until = fun Again(Work) -> case Work() of
    [] -> [];
    Left -> case erlang:monotonic_time(second) < Late of true -> timer:sleep(200), Again(Work); false -> Left end end end,
  Coordinated = fun() -> case [N || N <- Nodes, is_pid(rpc:call(N, erlang, whereis, [rabbit_stream_coordinator], 5000))] of
    [] -> [];
    [Node | _] -> case ra:members({rabbit_stream_coordinator, Node}, 5000) of
      {ok, Members, Leader} ->
        Missing = Nodes -- [N || {_, N} <- Members],
        [ra:cast_aux_command(Leader, maybe_resize_coordinator_cluster) || Missing =/= []],
        Missing;
      _ -> Nodes
    end end end,
  Streams = fun() -> [{Vhost, Name, Members, Q} || Q <- rabbit_amqqueue:list_by_type(stream),
    {_, Vhost, _, Name} <- [amqqueue:get_name(Q)], [{_, Members}] <- [rabbit_amqqueue:info(Q, [members])]] end,
  Replicated = fun() -> [{Vhost, Name, rabbit_stream_queue:add_replica(Vhost, Name, Node)} || {Vhost, Name, Members, Q} <- Streams(),
    Wanted <- [case rabbit_misc:table_lookup(amqqueue:get_arguments(Q), <<"x-initial-cluster-size">>) of
      {_, N} when is_integer(N) -> N; _ -> 3 end],
    Others <- [Nodes -- Members], Short <- [min(Wanted, length(Nodes)) - length(Nodes) + length(Others)], Short > 0,
    Node <- lists:sublist(lists:sort(fun(A, B) -> erlang:phash2({Name, A}) =< erlang:phash2({Name, B}) end, Others), Short)] end,
  Offsets = fun(Vhost, Name, Key) -> [Offset || Row <- rabbit_stream_queue:status(Vhost, Name),
    Key =:= committed_offset orelse lists:member(proplists:get_value(node, Row), Nodes),
    Offset <- [proplists:get_value(Key, Row)], is_integer(Offset)] end,
  Copied = fun(Elsewhere) -> fun() -> [{Vhost, Name, incomplete} || {Vhost, Name, Committed} <- Elsewhere,
    Own <- [Offsets(Vhost, Name, offset)], length([O || O <- Own, O >= Committed]) =< length(Own) div 2] end end,
  case Until(Coordinated) of
    [] -> case Until(Replicated) ++ Until(Copied([{Vhost, Name, lists:max([-1 | Offsets(Vhost, Name, committed_offset)])} ||
        {Vhost, Name, Members, _} <- Streams(), Members -- Nodes =/= []])) of
      [] -> io:format("yes~n");
      [{Vhost, Name, Why} | _] -> io:format("stream ~ts in vhost ~ts lacks a replica yet: ~0tp~n", [Name, Vhost, Why])
    end;
    [Node | _] -> io:format("the coordinator of streams has no member on ~s: has it lost its majority?~n", [Node])
  end.')
answer=${answer%%$'\n'*}
[[ $answer == yes ]] || { printf '%s\n' "$answer" >&2 && exit 1; }

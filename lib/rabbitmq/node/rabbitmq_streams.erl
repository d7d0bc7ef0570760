%% Adds missing stream replicas.
%% RabbitMQ gives no replica to a node that joins later or has lost its disk.
%% The coordinator of all streams gets its member there only after half a minute.
%% If another disk is lost in that time, no stream works any more.
-module(rabbitmq_streams).
-export([streams/2, replicate/1, await/2, on_stream/3, missing/2, add_replica/2, grow_coordinator/1]).
-import(rabbitmq_node, [fail/3, retry/2, name_of/1, info/2]).

-spec streams([string()], rabbitmq_node:context()) -> [].
streams(Nodes, _) -> replicate([list_to_atom(Node) || Node <- Nodes]).

%% Gives the coordinator a member on each of `Nodes`, and every stream its number of replicas among them.
%% Returns when the streams are whole without their replicas on other nodes, so that these nodes may leave.
-spec replicate([node()]) -> [].
replicate(Nodes) ->
  Deadline = erlang:monotonic_time(second) + 120,
  [fail(1, "the coordinator of streams has no member on ~s: has it lost its majority?", [Node])
    || Node <- retry(Deadline, fun() -> grow_coordinator(Nodes) end)],
  await(Deadline, fun() ->
    [{Queue, add_replica(Queue, Node)}
      || Queue <- rabbit_amqqueue:list_by_type(stream), Node <- missing(Queue, Nodes)]
  end),
  Moving = [{Queue, read_committed(Queue, Members)}
    || Queue <- rabbit_amqqueue:list_by_type(stream),
       Members <- [info(Queue, members)], Members -- Nodes =/= []],
  await(Deadline, fun() ->
    [{Queue, incomplete} || {Queue, Committed} <- Moving, not is_copied(Queue, Committed, Nodes)]
  end).

%% Each new replica causes an election, and empty replicas that are a majority can win it and erase the stream.
%% So it gets one at a time, and only while a majority of its members has the messages.
-spec add_replica(rabbitmq_node:queue(), node()) -> term().
add_replica(Queue, Node) ->
  global:trans({?MODULE, self()}, fun() ->
    {ok, Known} = rabbit_stream_coordinator:members(maps:get(name, amqqueue:get_type_state(Queue))),
    %% The record may be missing the newest member, and the coordinator still lists those that it is deleting.
    Members = lists:usort(info(Queue, members) ++ [Each || {Each, {Pid, _}} <- maps:to_list(Known), is_pid(Pid)]),
    Read = fun() -> offsets(Queue, offset, Members) end,
    Last = lists:max([-1 | Read()]),
    Lags = fun() -> [lags || 2 * length([Offset || Offset <- Read(), Offset >= Last]) =< length(Members)] end,
    case retry(erlang:monotonic_time(second) + 2, Lags) of
      [] -> on_stream(add_replica, Queue, [Node]);
      _ -> out_of_sync_replica
    end
  end).

%% Repeats `Work` until it lists no stream or quorum queue. After the deadline, it watches them for two minutes.
%% If one has advanced by then, it fails with 76, and `rabbitmq-node` repeats the action with a new time limit.
-spec await(integer(), fun(() -> [{rabbitmq_node:queue(), Why :: term()}])) -> [].
await(Deadline, Work) ->
  Before = [{Queue, measure_lag(Queue)} || {Queue, _} <- retry(Deadline, Work)],
  [begin
    Code = hd([76 || {Each, Lag} <- Before, measure_lag(Each) < Lag] ++ [1]),
    Kind = case amqqueue:get_type(Queue) of rabbit_quorum_queue -> queue; _ -> stream end,
    fail(Code, "~s ~ts is still missing a replica: ~0tp", [Kind, name_of(Queue), Why])
  end || Before =/= [], {Queue, Why} <- retry(erlang:monotonic_time(second) + 120, Work)].

%% The result falls when a queue gets another replica, or its replicas catch up.
-spec measure_lag(rabbitmq_node:queue()) -> {integer(), non_neg_integer()}.
measure_lag(Queue) ->
  {_, Vhost, _, Name} = amqqueue:get_name(Queue),
  Ends = [End || Row <- (amqqueue:get_type(Queue)):status(Vhost, Name), {Key, End} <- Row,
    lists:member(Key, [offset, <<"Last Written">>]), is_integer(End)],
  {-length(Ends), lists:sum([lists:max(Ends) - End || End <- Ends])}.

%% Returns the nodes without a member. There is no coordinator before the first stream.
-spec grow_coordinator([node()]) -> [node()].
grow_coordinator(Nodes) ->
  Running =
    [Node || Node <- Nodes, is_pid(rpc:call(Node, erlang, whereis, [rabbit_stream_coordinator], 5000))],
  case Running =/= [] andalso ra:members({rabbit_stream_coordinator, hd(Running)}, 5000) of
    false -> [];
    {ok, Members, Leader} ->
      Missing = Nodes -- [Node || {_, Node} <- Members],
      Missing =:= [] orelse ra:cast_aux_command(Leader, maybe_resize_coordinator_cluster),
      Missing;
    _ -> Nodes
  end.

%% Chooses the nodes for new replicas, up to the number in its arguments or policy, or three. A hash spreads the streams.
-spec missing(rabbitmq_node:queue(), [node()]) -> [node()].
missing(Queue, Nodes) ->
  Wanted =
    case rabbit_misc:table_lookup(amqqueue:get_arguments(Queue), <<"x-initial-cluster-size">>) of
      {_, Count} when is_integer(Count) -> Count;
      _ -> hd([Count || Count <- [rabbit_policy:get(<<"initial-cluster-size">>, Queue)], is_integer(Count)] ++ [3])
    end,
  Others = Nodes -- info(Queue, members),
  Sorted = lists:sort([{erlang:phash2({name_of(Queue), Node}), Node} || Node <- Others]),
  [Node || {_, Node} <- lists:sublist(Sorted, max(0, Wanted - length(Nodes -- Others)))].

-spec read_committed(rabbitmq_node:queue(), [node()]) -> integer().
read_committed(Queue, Members) ->
  Read = fun() -> offsets(Queue, committed_offset, Members) end,
  %% A new replica causes an election.
  [fail(1, "stream ~ts does not report its offset", [name_of(Queue)])
    || _ <- retry(erlang:monotonic_time(second) + 30, fun() -> [unknown || Read() =:= []] end)],
  lists:max(Read()).

%% Returns whether a majority of the replicas on `Nodes` has reached the offset `Committed`.
-spec is_copied(rabbitmq_node:queue(), integer(), [node()]) -> boolean().
is_copied(Queue, Committed, Nodes) ->
  Offsets = offsets(Queue, offset, Nodes),
  Replicas = [Node || Node <- info(Queue, members), lists:member(Node, Nodes)],
  length([Offset || Offset <- Offsets, Offset >= Committed]) > max(length(Offsets), length(Replicas)) div 2.

-spec offsets(rabbitmq_node:queue(), offset | committed_offset, [node()]) -> [integer()].
offsets(Queue, Key, Nodes) ->
  [Offset
    || Row <- on_stream(status, Queue, []), lists:member(proplists:get_value(node, Row), Nodes),
       Offset <- [proplists:get_value(Key, Row)], is_integer(Offset)].

%% Calls a function of `rabbit_stream_queue` that takes the vhost and the name of a stream first.
-spec on_stream(status | add_replica | delete_replica, rabbitmq_node:queue(), [node()]) -> term().
on_stream(Function, Queue, Arguments) ->
  {_, Vhost, _, Name} = amqqueue:get_name(Queue),
  apply(rabbit_stream_queue, Function, [Vhost, Name | Arguments]).

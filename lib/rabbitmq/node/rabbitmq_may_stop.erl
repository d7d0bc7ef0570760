%% Decides whether this node can stop without costing clients more than their connections to it:
%%
%% 1. Every mirrored queue that this node leads has a mirror with all of its messages.
%% 2. Quorum queues, streams and the metadata keep a majority of running members.
%% 3. That majority has all that was committed when the check began, within two seconds.
%% 4. No other node is still getting its replicas back after the loss of its data.
%%
%% A queue that can never spare a member does not count: it has one or two members, or no mirrors.
%% Two members do count while a declared node is missing, since an empty node gives up its own before it starts.
-module(rabbitmq_may_stop).
-export([may_stop/2]).
-import(rabbitmq_node, [fail/3, name_of/1, info/2, host_of/1]).

-type replicated() :: {rabbitmq_node:queue(), Members :: [node()]}.
-type by_name() :: #{{Vhost :: binary(), Name :: binary()} => replicated()}.
%% The positions are integers where the member reports them.
-type progress() :: {node(), Written :: term(), Committed :: term()}.

-spec may_stop([], rabbitmq_node:context()) -> term().
may_stop([], #{nodes := Nodes}) ->
  rabbit:is_running() andalso begin
    Peers = [Node || Node <- Nodes, lists:member(Node, nodes())],
    %% Comes first, so that a node that finishes meanwhile is among the members below.
    lists:foreach(fun check_rejoined/1, Peers),
    Replicated = replicated(case Nodes -- [node() | Peers] of [] -> 3; _ -> 2 end),
    not_yet("no mirror of queue ~ts has all of its messages", unsynchronised()),
    not_yet("~ts would lose its majority: a member on another node is not up", critical(Replicated)),
    not_yet("queue ~ts would wait for a member on another node that still catches up", behind(Replicated))
  end.

%% `rabbitmq-admission` creates the marker file, and the action `rejoin` removes it.
-spec check_rejoined(node()) -> ok.
check_rejoined(Node) ->
  case rpc:call(Node, file, read_file_info, ["/var/lib/rabbitmq/rejoining"], 5000) of
    {error, enoent} -> ok;
    {ok, _} -> fail(75, "~s had lost its data, and is still getting its replicas back", [host_of(Node)]);
    _ -> fail(75, "~s does not report whether it has all its replicas", [host_of(Node)])
  end.

-spec not_yet(string(), [unicode:chardata()]) -> ok.
not_yet(_, []) -> ok;
not_yet(Format, [Name]) -> fail(75, Format, [Name]);
not_yet(Format, [Name | Others]) -> fail(75, Format ++ ", and ~b more", [Name, length(Others)]).

%% Finds the quorum queues and streams that have a member here, and at least `MinMembers` in all.
-spec replicated(pos_integer()) -> by_name().
replicated(MinMembers) ->
  maps:from_list([{{Vhost, Name}, {Queue, Members}}
    || Queue <- rabbit_amqqueue:list(),
       lists:member(amqqueue:get_type(Queue), [rabbit_quorum_queue, rabbit_stream_queue]),
       Members <- [info(Queue, members)], length(Members) >= MinMembers, lists:member(node(), Members),
       {_, Vhost, _, Name} <- [amqqueue:get_name(Queue)]]).

-spec unsynchronised() -> [unicode:chardata()].
unsynchronised() ->
  try
    [name_of(Queue)
      || Queue <- rabbit_amqqueue:list_local_mirrored_classic_without_synchronised_mirrors(),
         amqqueue:get_slave_pids(Queue) =/= []]
  catch
    %% There are no mirrors from 4.0 on.
    error:undef -> []
  end.

%% Asks as `check_if_node_is_quorum_critical` does, and drops its false alarms.
-spec critical(by_name()) -> [unicode:chardata()].
critical(Replicated) ->
  Suspects = try suspects() catch error:badarg -> all_suspects(Replicated) end,
  [maps:get(<<"readable_name">>, Suspect) || Suspect <- Suspects, is_critical(Suspect, Replicated)].

-spec suspects() -> [map()].
suspects() ->
  try rabbit_upgrade_preparation:list_with_minimum_quorum_for_cli()
  catch error:undef -> rabbit_quorum_queue:list_with_minimum_quorum_for_cli()
  end.

%% RabbitMQ's list crashes on a queue whose name is not in Latin-1.
-spec all_suspects(by_name()) -> [map()].
all_suspects(Replicated) ->
  Components = [Name
    || Name <- [rabbitmq_metadata, rabbit_stream_coordinator], is_pid(whereis(Name)),
       Members <- [case ra:members({Name, node()}) of {ok, Ids, _} -> [Node || {_, Node} <- Ids]; _ -> [] end],
       not is_majority_elsewhere([Node || Node <- Members, rabbit:is_running(Node)], Members)],
  [#{<<"name">> => Name, <<"readable_name">> => atom_to_list(Name)} || Name <- Components] ++
  [#{<<"name">> => Name, <<"virtual_host">> => Vhost, <<"readable_name">> => name_of(Queue)}
    || {{Vhost, Name}, {Queue, _}} <- maps:to_list(Replicated)].

%% An atom names the metadata store or the coordinator of streams.
%% RabbitMQ assumes that the member on this node runs, but members of quorum queues stop when a node drains.
-spec is_critical(map(), by_name()) -> boolean().
is_critical(#{<<"name">> := Name}, _) when is_atom(Name) ->
  case ra:members({Name, node()}) of
    {ok, Members, _} -> length(Members) > 2;
    _ -> true
  end;
is_critical(#{<<"name">> := Name, <<"virtual_host">> := Vhost}, Replicated) ->
  case maps:find({Vhost, Name}, Replicated) of
    {ok, {Queue, Members}} -> not is_majority_elsewhere(info(Queue, online), Members);
    error -> false
  end.

-spec is_majority_elsewhere([node()], [node()]) -> boolean().
is_majority_elsewhere(Nodes, Members) -> length(Nodes -- [node()]) > length(Members) div 2.

-spec behind(by_name()) -> [unicode:chardata()].
behind(Replicated) ->
  still_behind(4, [{Queue, Members, Committed}
    || {Queue, Members} <- maps:values(Replicated),
       Progress <- [progress(Queue)],
       Committed <- [lists:max([-1 | [Index || {_, _, Index} <- Progress, is_integer(Index)]])],
       not has_reached(Committed, Progress, Members)]).

-spec still_behind(non_neg_integer(), [{rabbitmq_node:queue(), [node()], integer()}]) -> [unicode:chardata()].
still_behind(Looks, Behind) when Looks =:= 0; Behind =:= [] -> [name_of(Queue) || {Queue, _, _} <- Behind];
still_behind(Looks, Behind) ->
  timer:sleep(500),
  still_behind(Looks - 1, [Entry
    || {Queue, Members, Committed} = Entry <- Behind, not has_reached(Committed, progress(Queue), Members)]).

-spec has_reached(integer(), [progress()], [node()]) -> boolean().
has_reached(Committed, Progress, Members) ->
  Nodes = [Node || {Node, Written, _} <- Progress, is_integer(Written), Written >= Committed],
  is_majority_elsewhere(Nodes, Members).

%% Lists how far each voting member is. The columns differ between types of queues, and between series.
-spec progress(rabbitmq_node:queue()) -> [progress()].
progress(Queue) ->
  {_, Vhost, _, Name} = amqqueue:get_name(Queue),
  Type = amqqueue:get_type(Queue),
  Rows = try Type:status(Vhost, Name) catch _:_ -> [] end,
  [{column([node, <<"Node Name">>], Row),
    written(Row),
    column([committed_offset, <<"Commit Index">>], Row)}
    || is_list(Rows), Row <- Rows,
       lists:member(column([role, <<"Raft State">>], Row), [writer, replica, leader, follower]),
       lists:member(column([<<"Membership">>], Row), [none, voter])].

%% A member that has started from a snapshot reports an older position until the next entry comes (4.3).
-spec written(proplists:proplist()) -> term().
written(Row) ->
  Written = column([offset, <<"Last Written">>, <<"Log Index">>], Row),
  case column([<<"Snapshot Index">>], Row) of
    Snapshot when is_integer(Snapshot) -> max(Written, Snapshot);
    _ -> Written
  end.

-spec column([atom() | binary()], proplists:proplist()) -> term().
column([], _) -> none;
column([Key | Others], Row) -> proplists:get_value(Key, Row, column(Others, Row)).

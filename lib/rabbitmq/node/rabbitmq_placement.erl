%% Compares the members of the cluster, of quorum queues and of streams with the declared nodes, and fixes them.
%%
%% An outage is no difference. So a queue is skipped while it has no majority, a node that is down is given
%% no member, and a member that is catching up counts as a member.
-module(rabbitmq_placement).
-export([drift/2, list_undeclared/2, list_missing/2, prune/2, grow/2, before_stop/2]).
-import(rabbitmq_node, [say/2, fail/3, retry/2, name_of/1, node_of/1, host_of/1]).
-import(rabbitmq_streams, [missing/2, add_replica/2, grow_coordinator/1, await/2]).

%% Cloud Assistant truncates long output.
-define(MAX_LINES, 20).
-define(CALL_MILLISECONDS, 5000).

-type difference() :: {rabbitmq_node:queue(), missing | non_voter | stale, node()}.

%% Prints a `members` line for each difference. A node that has lost its data adds its own members.
-spec drift([], rabbitmq_node:context()) -> term().
drift([], #{nodes := Nodes}) ->
  rabbit:is_running() andalso begin
    Cluster = rabbit_nodes:all(),
    Settled = [Node || Node <- list_running(Nodes), not is_rejoining(Node)],
    [print("the cluster", ["does not have ", host_of(Node), " as a member, but the code declares it"])
      || Node <- Nodes -- Cluster],
    [print("the cluster", ["has the member ", host_of(Node), ", which the code does not declare"])
      || Node <- Cluster -- Nodes],
    [print("the stream coordinator", describe(missing, Node)) || Node <- compare_coordinator(Settled)],
    Found = lists:sort([{label(Queue), describe(Kind, Node)}
      || {Queue, Kind, Node} <- list_wrong(Nodes) ++ list_absent(Nodes, Settled)]),
    [print(Object, Predicate) || {Object, Predicate} <- lists:sublist(Found, ?MAX_LINES)],
    length(Found) > ?MAX_LINES andalso
      print("other queues", ["differ in ", integer_to_list(length(Found) - ?MAX_LINES), " more members"])
  end.

%% Prints the hosts that are members without being declared: `all`, or only the `running` ones.
-spec list_undeclared([string()], rabbitmq_node:context()) -> [ok].
list_undeclared([Which], #{nodes := Nodes}) ->
  [say("~s", [host_of(Node)]) || Node <- rabbit_nodes:all() -- Nodes, Which =:= "all" orelse rabbit:is_running(Node)].

%% Prints those of `Hosts` that are not running members with all their replicas.
-spec list_missing([string()], rabbitmq_node:context()) -> [ok].
list_missing(Hosts, _) ->
  [say("~s", [Host]) || Host <- Hosts, list_running([node_of(Host)]) =:= [] orelse is_rejoining(node_of(Host))].

%% Removes the members on nodes that have left the cluster, and those that never vote. RabbitMQ cannot promote
%% a non-voter, so it is added again. Neither has a message that the queue's majority is missing.
-spec prune([], rabbitmq_node:context()) -> term().
prune([], #{nodes := Nodes}) ->
  retry(erlang:monotonic_time(second) + 20, fun() -> [Each || Each <- list_wrong(Nodes), fix(Each) =/= ok] end).

%% Adds the missing members. Fails as `rabbitmq_streams:await` does.
-spec grow([], rabbitmq_node:context()) -> term().
grow([], #{nodes := Nodes}) ->
  Deadline = erlang:monotonic_time(second) + 60,
  retry(Deadline, fun() -> grow_coordinator(list_running(Nodes)) end),
  await(Deadline, fun() ->
    [{Queue, Why} || {Queue, _, _} = Each <- list_absent(Nodes, list_running(Nodes)), Why <- [fix(Each)], Why =/= ok]
  end).

%% Fails with 75 if it has changed a member, so that the safety checks run again. Also fails while a queue
%% that is missing a member needs this node for its majority. With `ask`, it changes nothing.
-spec before_stop([string()], rabbitmq_node:context()) -> term().
before_stop([Mode], #{nodes := Nodes}) ->
  rabbit:is_running() andalso begin
    Running = list_running(Nodes),
    Found = list_wrong(Nodes) ++ list_absent(Nodes, Running),
    Deadline = erlang:monotonic_time(second) + 20,
    Fixed = [Each || Mode =/= "ask", Each <- Found, erlang:monotonic_time(second) < Deadline, fix(Each) =:= ok],
    Mode =:= "ask" orelse grow_coordinator(Running),
    [fail(75, "~ts is getting its member on ~s back", [label(Queue), host_of(Node)]) || {Queue, missing, Node} <- Fixed],
    [fail(75, "~ts had a member on ~s that did not vote", [label(Queue), host_of(Node)]) || {Queue, _, Node} <- Fixed],
    [fail(75, "~ts would lose its majority: it ~s", [label(Queue), describe(Kind, Node)])
      || {Queue, Kind, Node} <- Found, length(read_members(Queue)) < 3, has_running_member(Queue)]
  end.

%% Lists the members that are on no node of the cluster, or that will never vote.
-spec list_wrong([node()]) -> [difference()].
list_wrong(Nodes) ->
  Known = Nodes ++ rabbit_nodes:all(),
  NonVoters = maps:from_list([{{Name, Node}, true}
    || Node <- list_running(Nodes), Rows <- [call(Node, ets, tab2list, [ra_state])], is_list(Rows),
       {Name, _, non_voter} <- Rows]),
  [{Queue, Kind, Node}
    || Queue <- list_working(), Node <- read_members(Queue),
       Kind <- [stale || not lists:member(Node, Known)] ++
         [non_voter || {Name, _} <- [amqqueue:get_pid(Queue)], maps:is_key({Name, Node}, NonVoters)]].

%% Lists the members that are missing, and that one of the `Available` nodes could have.
-spec list_absent([node()], [node()]) -> [difference()].
list_absent(Nodes, Available) ->
  [{Queue, missing, Node} || Queue <- list_working(), Node <- choose_nodes(Queue, Nodes, Available)].

-spec choose_nodes(rabbitmq_node:queue(), [node()], [node()]) -> [node()].
choose_nodes(Queue, Nodes, Available) ->
  Members = [Node || Node <- read_members(Queue), lists:member(Node, Nodes)],
  case amqqueue:get_type(Queue) of
    rabbit_quorum_queue ->
      %% A queue with more members than it asks for has been given one on every node by a deploy.
      Wanted = case read_size(Queue) of Size when Size < length(Members) -> length(Nodes); Size -> Size end,
      lists:sublist(Available -- Members, Wanted - length(Members));
    _ -> [Node || Available -- Members =/= [], Node <- missing(Queue, lists:usort(Members ++ Available))]
  end.

%% Returns the number of members that a quorum queue's arguments, its policy or the broker's settings ask for.
-spec read_size(rabbitmq_node:queue()) -> integer().
read_size(Queue) ->
  Given = [Size || {Key, _, Size} <- amqqueue:get_arguments(Queue),
    lists:member(Key, [<<"x-quorum-initial-group-size">>, <<"x-quorum-target-group-size">>])],
  case lists:filter(fun is_integer/1, [rabbit_policy:get(<<"target-group-size">>, Queue) | Given]) of
    [] -> application:get_env(rabbit, quorum_cluster_size, 3);
    Sizes -> lists:max(Sizes)
  end.

%% Returns those of `Nodes` on which the coordinator has no member. There is none before the first stream.
-spec compare_coordinator([node()]) -> [node()].
compare_coordinator(Nodes) ->
  Hosting = [Node || Node <- Nodes, is_pid(call(Node, erlang, whereis, [rabbit_stream_coordinator]))],
  case Hosting =/= [] andalso ra:members({rabbit_stream_coordinator, hd(Hosting)}, ?CALL_MILLISECONDS) of
    {ok, Members, _} -> Nodes -- [Node || {_, Node} <- Members];
    _ -> []
  end.

%% Prints the change, or returns why it was rejected.
-spec fix(difference()) -> term().
fix({Queue, Kind, Node}) ->
  Result = try change(amqqueue:get_type(Queue), Kind, Queue, Node) catch _:Why -> {error, Why} end,
  Verb = case Kind of missing -> "added"; _ -> "removed" end,
  Result =:= ok andalso say("~ts: ~s its member on ~s", [label(Queue), Verb, host_of(Node)]),
  Result.

-spec change(module(), atom(), rabbitmq_node:queue(), node()) -> term().
change(rabbit_quorum_queue, Kind, Queue, Node) ->
  {_, Vhost, _, Name} = amqqueue:get_name(Queue),
  case Kind of
    missing -> rabbit_quorum_queue:add_member(Vhost, Name, Node, 20000);
    _ -> rabbit_quorum_queue:delete_member(Vhost, Name, Node)
  end;
change(_, missing, Queue, Node) -> add_replica(Queue, Node);
%% `rabbit_stream_queue` rejects a node that is not in the cluster.
change(_, stale, Queue, Node) ->
  case rabbit_stream_coordinator:delete_replica(maps:get(name, amqqueue:get_type_state(Queue)), Node) of
    {ok, Result, _} -> Result;
    Result -> Result
  end.

%% Lists the quorum queues and streams of which a majority of the members is on a connected node.
-spec list_working() -> [rabbitmq_node:queue()].
list_working() ->
  Connected = [node() | nodes()],
  [Queue || Type <- [quorum, stream], Queue <- rabbit_amqqueue:list_by_type(Type),
    Members <- [read_members(Queue)], 2 * length(Members -- Connected) < length(Members)].

%% Reads the record, which costs no call. Newer series keep the members of a quorum queue as a map.
-spec read_members(rabbitmq_node:queue()) -> [node()].
read_members(Queue) ->
  case amqqueue:get_type_state(Queue) of
    #{nodes := #{} = Members} -> maps:keys(Members);
    #{nodes := Members} -> Members;
    _ -> []
  end.

%% The members of quorum queues stop when their node is drained.
-spec has_running_member(rabbitmq_node:queue()) -> boolean().
has_running_member(Queue) -> lists:member(node(), rabbitmq_node:info(Queue, online)).

-spec list_running([node()]) -> [node()].
list_running(Nodes) ->
  Cluster = rabbit_nodes:all(),
  [Node || Node <- Nodes, lists:member(Node, Cluster), lists:member(Node, [node() | nodes()]),
    call(Node, rabbit, is_running, []) =:= true].

-spec is_rejoining(node()) -> boolean().
is_rejoining(Node) -> call(Node, file, read_file_info, ["/var/lib/rabbitmq/rejoining"]) =/= {error, enoent}.

-spec call(node(), module(), atom(), [term()]) -> term().
call(Node, Module, Function, Arguments) -> rpc:call(Node, Module, Function, Arguments, ?CALL_MILLISECONDS).

-spec label(rabbitmq_node:queue()) -> unicode:chardata().
label(Queue) ->
  Kind = case amqqueue:get_type(Queue) of rabbit_quorum_queue -> "queue "; _ -> "stream " end,
  re:replace([Kind, name_of(Queue)], "\\p{Cc}", "?", [global, unicode, {return, binary}]).

-spec describe(atom(), node()) -> iolist().
describe(missing, Node) -> ["has no member on ", host_of(Node)];
describe(non_voter, Node) -> ["has a non-voter on ", host_of(Node)];
describe(stale, Node) -> ["has a member on ", host_of(Node), ", which is not in the cluster"].

-spec print(unicode:chardata(), iolist()) -> ok.
print(Object, Predicate) -> say("members\t~ts\t~ts ~s", [Object, Object, Predicate]).

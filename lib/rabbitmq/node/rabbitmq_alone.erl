%% The steps of `rabbitmq-recovery` that make this node the only member of its cluster. Each may be repeated.
%% The broker may be running, waiting for its peers during a boot, or paused by Mnesia's `pause_minority`.
-module(rabbitmq_alone).
-export([alone/2]).
-import(rabbitmq_node, [say/2, fail/3, retry/2, name_of/1]).
-import(rabbitmq_survivor, [local_members/1, shrink_queue/4]).

-define(GENERATION, "/var/lib/rabbitmq/mnesia/generation").
-define(USER, <<"cdktf-brokers">>).
-define(MAX_NAMES, 10).

-spec alone([string()], rabbitmq_node:context()) -> term().
alone(["has-majority" | Reached], #{store := Store}) ->
  Members = list_members(Store),
  Members =/= [] orelse fail(1, "is still starting. Try again in a minute.", []),
  say("~s", [2 * length(Members -- [node() | [list_to_atom(Node) || Node <- Reached]]) < length(Members)]);
alone(["list-losses"], _) ->
  lists:keymember(force_shrink_member_to_current_member, 1, rabbit_quorum_queue:module_info(exports)) orelse
    fail(1, "runs RabbitMQ ~s, which cannot shrink a queue without its majority.", [rabbit:product_version()]),
  case rabbit:is_running() andalso lists:sort([name_of(Queue) || Queue <- list_lost()]) of
    false -> say("Deletes the queues that have no replica here, such as classic queues of other hosts.", []);
    [] -> ok;
    Names ->
      say("Deletes the queues that have no replica here (~b): ~ts.",
        [length(Names), lists:join(", ", lists:sublist(Names, ?MAX_NAMES))])
  end;
%% See `rabbitmq-generation`.
alone(["new-generation"], _) ->
  Previous = [binary_to_integer(string:trim(Text)) || {ok, Text} <- [file:read_file(?GENERATION)]],
  Next = lists:max([os:system_time(second) | Previous]) + 1,
  ok = file:write_file(?GENERATION ".new", integer_to_list(Next), [sync]),
  ok = file:rename(?GENERATION ".new", ?GENERATION);
alone(["metadata"], #{store := Store}) ->
  %% An error could quote a cookie.
  true = file:eval("/etc/rabbitmq/cookies") =:= ok,
  shrink_metadata(Store, list_members(Store) -- [node()]),
  await(300, fun() -> ["the broker" || not rabbit:is_running()] end);
alone(["queues"], _) ->
  shrink_group(rabbit_stream_coordinator),
  [delete(Queue) || Queue <- list_lost()],
  %% Each queue waits for its unreachable members, so all shrink at the same time.
  Replicated = [Queue || Queue <- list_queues(), amqqueue:get_type(Queue) =/= rabbit_classic_queue],
  Requests = [erpc:send_request(node(), fun() -> shrink_queue(amqqueue:get_type(Queue), Queue, node(), Others) end)
    || Queue <- Replicated, [_ | _] = Others <- [list_replicas(Queue) -- [node()]]],
  [erpc:receive_response(Request) || Request <- Requests],
  await(120, fun() -> [["queue ", name_of(Queue)] || Queue <- list_queues(), not is_led_here(Queue)] end).

-spec list_members(mnesia | khepri) -> [node()].
list_members(khepri) -> local_members(rabbitmq_metadata);
list_members(mnesia) -> rabbit_mnesia:cluster_nodes(all).

-spec shrink_metadata(mnesia | khepri, [node()]) -> term().
shrink_metadata(khepri, _) -> shrink_group(rabbitmq_metadata);
shrink_metadata(mnesia, Others) ->
  %% This process would end the pause in the middle of the change.
  [exit(Pid, kill) || Pid <- [whereis(rabbit_outside_app_process)], is_pid(Pid)],
  ok = mnesia:start(),
  [mnesia:force_load_table(Table) || Table <- mnesia:system_info(tables)],
  [ok = rabbit_mnesia:forget_cluster_node(Node, false) || Node <- Others],
  rabbit_node_monitor:write_cluster_status({[node()], [node()], [node()]}),
  rabbit:is_booting() orelse rabbit:is_running() orelse begin
    mnesia:stop(),
    spawn(fun() -> group_leader(whereis(init), self()), rabbit:start() end)
  end.

-spec shrink_group(atom()) -> term().
shrink_group(Name) ->
  length(local_members(Name)) > 1 andalso
    (ok = ra_server_proc:force_shrink_members_to_current_member({Name, node()})).

%% Mnesia lists a durable queue of a node that is down only among the durable ones.
-spec list_queues() -> [rabbitmq_node:queue()].
list_queues() ->
  Durable = try rabbit_db_queue:get_all_durable() catch error:undef -> [] end,
  maps:values(maps:from_list([{amqqueue:get_name(Queue), Queue} || Queue <- Durable ++ rabbit_amqqueue:list()])).

-spec list_lost() -> [rabbitmq_node:queue()].
list_lost() -> [Queue || Queue <- list_queues(), not lists:member(node(), list_replicas(Queue))].

%% Reads the record, since a queue without a majority does not answer.
-spec list_replicas(rabbitmq_node:queue()) -> [node()].
list_replicas(Queue) ->
  case amqqueue:get_type_state(Queue) of
    #{nodes := #{} = Members} -> maps:keys(Members);
    #{nodes := Members} -> Members;
    _ -> [amqqueue:qnode(Queue)]
  end.

-spec delete(rabbitmq_node:queue()) -> term().
delete(Queue) ->
  say("deleted the queue ~ts, which had no replica here", [name_of(Queue)]),
  rabbit_amqqueue:internal_delete(Queue, ?USER).

-spec is_led_here(rabbitmq_node:queue()) -> boolean().
is_led_here(Queue) ->
  case {amqqueue:get_type(Queue), amqqueue:get_pid(Queue)} of
    {rabbit_stream_queue, Pid} -> is_pid(Pid) andalso node(Pid) =:= node() andalso is_process_alive(Pid);
    {rabbit_quorum_queue, {Name, _}} -> ra_leaderboard:lookup_leader(Name) =:= {Name, node()};
    _ -> true
  end.

-spec await(pos_integer(), fun(() -> [unicode:chardata()])) -> [].
await(Seconds, ListPending) ->
  [fail(1, "~ts is not running after ~b s: see the log", [What, Seconds])
    || What <- retry(erlang:monotonic_time(second) + Seconds, ListPending)].

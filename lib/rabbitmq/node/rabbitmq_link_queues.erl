%% Looks after the queues and internal exchanges that federation links have in this cluster, as their upstream.
%% A downstream removes them when it ends a link; see `rabbitmq_links`. This module handles those that it has left.
-module(rabbitmq_link_queues).
-export([link_queues/2, list_served/0, assert_removable/4, await_downstreams/1, delete_abandoned/1, describe_abandoned/0]).
-import(rabbitmq_node, [say/2, fail/3, retry/2, info/2]).
-import(rabbitmq_items, [live/0, join_fields/1]).
-import(rabbitmq_links, [list_links/1, list_ending/3, assert_fetched/1, describe_backlog/4, delete_command/2]).

%% The type of the internal exchanges. Without its plugin, each exchange that is bound to one rejects all messages.
-define(TYPE, 'x-federation-upstream').
%% The same deploy may be restarting the downstream, which ends its links afterwards.
-define(DOWNSTREAM_SECONDS, 120).

%% Warns of the queues that fill without a link. It may be down, or an earlier release may have removed it.
-spec link_queues([], rabbitmq_node:context()) -> [ok].
link_queues([], _) ->
  [say("has no federation link that fetches from ~ts (~b messages). If the link was removed: ~ts",
      [label(Queue), Count, command(Queue)])
    || Queue <- list_queues() -- list_abandoned(), amqqueue:qnode(Queue) =:= node(), {Count, 0} <- [stat(Queue)], Count > 0].

%% Lists the vhost and name of the queues that need the plugin.
-spec list_served() -> [{binary(), binary()}].
list_served() -> [place_of(Queue) || Queue <- list_queues(), lists:keymember(?TYPE, 2, list_exchanges(Queue))].

%% Fails if a change ends a link whose queue has messages, here or at an upstream.
%% Only here can the messages be counted that the link has fetched, and that its destination rejects.
-spec assert_removable(rabbitmq_items:items(), [rabbitmq_items:id()], rabbitmq_items:items(), RemovesPlugin :: boolean()) -> ok.
assert_removable(Wanted, Removed, Live, RemovesPlugin) ->
  Ending = list_ending(Wanted, Removed, Live),
  Queues = [Queue || Queue <- list_queues(), Place <- [place_of(Queue)],
    lists:keymember(Place, 1, Ending) orelse RemovesPlugin andalso lists:member(Place, list_served())],
  [fail(3, "~ts", [describe_backlog(label(Queue), Count, Vhost, Name)])
    || Queue <- Queues, {Vhost, Name} <- [place_of(Queue)],
       Count <- retry(erlang:monotonic_time(second) + 5, fun() -> [Count || {Count, _} <- [stat(Queue)], Count > 0] end)],
  assert_fetched(Ending).

%% Waits for the links of users that are about to be removed, since their downstreams need them to end the links.
-spec await_downstreams([rabbitmq_items:id()]) -> term().
await_downstreams(Removed) ->
  Users = [Name || {<<"users">>, #{<<"name">> := Name}} <- Removed],
  Users =:= [] orelse await(fun(Queue) ->
    case {list_exchanges(Queue), stat(Queue)} of
      %% The downstream has unbound the queue, and deletes it next.
      {[], {Messages, Consumers}} -> Messages =:= 0 orelse Consumers > 0;
      {Exchanges, _} -> lists:any(fun({_, _, User}) -> lists:member(User, Users) end, Exchanges)
    end
  end).

-spec await(fun((rabbitmq_node:queue()) -> boolean())) -> term().
await(IsBusy) -> retry(erlang:monotonic_time(second) + ?DOWNSTREAM_SECONDS, fun() -> lists:filter(IsBusy, list_queues()) end).

%% Deletes the exchanges of the links that are gone, and their queues if they are empty. Returns a line for each.
%% If the plugin was removed from the code, so were all links.
-spec delete_abandoned(IsPluginRemoved :: boolean()) -> [unicode:chardata()].
delete_abandoned(false) -> lists:flatmap(fun delete/1, list_abandoned());
delete_abandoned(true) ->
  await(fun(Queue) -> list_exchanges(Queue) =/= [] andalso stat(Queue) =/= {0, 0} end),
  lists:flatmap(fun delete/1, [Queue || Queue <- list_queues(), {_, 0} <- [stat(Queue)]]).

-spec delete(rabbitmq_node:queue()) -> [unicode:chardata()].
delete(Queue) ->
  Exchanges = [rabbit_exchange:delete(Name, false, <<"cdktf-brokers">>) || {Name, _, _} <- list_exchanges(Queue)],
  case stat(Queue) of
    {0, 0} ->
      {ok, _} = rabbit_amqqueue:delete(Queue, false, false, <<"cdktf-brokers">>),
      [["deleted the empty ", label(Queue), ", whose federation link was removed"]];
    _ -> [["unbound ", label(Queue), ", whose federation link was removed"] || Exchanges =/= []]
  end.

%% Returns a line of the drift command for each queue whose link is gone.
-spec describe_abandoned() -> [unicode:chardata()].
describe_abandoned() ->
  [join_fields(case {list_exchanges(Queue), stat(Queue)} of
      {[], {Count, _}} when Count > 0 ->
        ["kept", label(Queue), ["holding ", integer_to_list(Count), " messages"], "no link for it",
          "the link that was removed", command(Queue)];
      {[], _} -> [[label(Queue), " is not declared"]];
      _ ->
        ["durability", label(Queue), [label(Queue), " is left from a removed federation link, and ",
          case has_plugin() of true -> "fills the disk"; false -> "makes its exchange reject all messages" end]]
    end) || Queue <- list_abandoned()].

%% Lists the queues without a consumer that no link can be about to use again.
-spec list_abandoned() -> [rabbitmq_node:queue()].
list_abandoned() ->
  Idle = [Queue || Queue <- list_queues(), {_, 0} <- [stat(Queue)]],
  Links = [Link || Idle =/= [], Link <- list_links(live())],
  [Queue || Queue <- Idle, Exchanges <- [list_exchanges(Queue)], {_, Name} = Place <- [place_of(Queue)],
    case has_plugin() of
      true -> not lists:keymember(Place, 1, Links) andalso (Exchanges =:= [] orelse is_own(Name));
      false -> Exchanges =:= [] orelse lists:keymember(?TYPE, 2, Exchanges)
    end].

%% Returns whether the link of a queue ran in this cluster.
-spec is_own(binary()) -> boolean().
is_own(Name) -> re:run(Name, [" -> \\Q", rabbit_nodes:cluster_name(), "\\E(:|$)"]) =/= nomatch.

-spec has_plugin() -> boolean().
has_plugin() -> lists:keymember(?TYPE, 1, rabbit_registry:lookup_all(exchange)).

-spec list_queues() -> [rabbitmq_node:queue()].
list_queues() ->
  [Queue || Queue <- rabbit_amqqueue:list(), {_, <<"federation: ", _/binary>>} <- [place_of(Queue)],
    lists:member({<<"x-internal-purpose">>, longstr, <<"federation">>}, amqqueue:get_arguments(Queue))].

%% Lists the name, the type and the creator of the internal exchanges of a queue.
-spec list_exchanges(rabbitmq_node:queue()) -> [{tuple(), atom(), binary()}].
list_exchanges(Queue) ->
  {Vhost, Name} = place_of(Queue),
  [list_to_tuple([Value || {_, Value} <- rabbit_exchange:info(Exchange, [name, type, user_who_performed_action])])
    || Suffix <- "AB", {ok, Exchange} <- [rabbit_exchange:lookup(rabbit_misc:r(Vhost, exchange, <<Name/binary, " ", Suffix>>))]].

%% Returns the numbers of messages, including unacknowledged ones, and of consumers.
%% Asks the leader of a quorum queue, since its metrics are seconds old, and are 0 while it has no leader.
-spec stat(rabbitmq_node:queue()) -> {non_neg_integer(), non_neg_integer()} | unknown.
stat(Queue) ->
  try
    case amqqueue:get_pid(Queue) of
      {_, _} = Server ->
        {ok, {_, Messages}, _} = ra:leader_query(Server, {rabbit_fifo, query_messages_total, []}),
        {ok, {_, Consumers}, _} = ra:leader_query(Server, {rabbit_fifo, query_consumer_count, []}),
        {Messages, Consumers};
      _ -> {0 + info(Queue, messages), 0 + info(Queue, consumers)}
    end
  catch _:_ -> unknown
  end.

-spec place_of(rabbitmq_node:queue()) -> {binary(), binary()}.
place_of(Queue) ->
  {_, Vhost, _, Name} = amqqueue:get_name(Queue),
  {Vhost, Name}.

-spec label(rabbitmq_node:queue()) -> unicode:chardata().
label(Queue) ->
  {Vhost, Name} = place_of(Queue),
  ["queue \"", Name, "\" in vhost ", Vhost].

-spec command(rabbitmq_node:queue()) -> unicode:chardata().
command(Queue) ->
  {Vhost, Name} = place_of(Queue),
  delete_command(Vhost, Name).

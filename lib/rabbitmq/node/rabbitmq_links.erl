%% Ends the links of federated exchanges from their downstream side, without losing a message.
%%
%% A link has a queue and an internal exchange at its upstream. They outlive it, since upstreams have the
%% `resource-cleanup-mode` never. This module removes them over AMQP, with the link's own credentials, so the
%% upstream may be any broker. `rabbitmq_link_queues` is the upstream's side.
-module(rabbitmq_links).
-export([list_links/1, list_ending/3, assert_fetched/1, drain_links/1, delete_queues/1, describe_backlog/4, delete_command/2]).
-export_type([link/0]).
-import(rabbitmq_node, [attempt/1, fail/3, retry/2]).
-import(rabbitmq_items, [part/2, tell/1]).
-import(rabbitmq_kept, [quote/1]).

%% A link under traffic gets this long to empty its queue once.
-define(CHECK_SECONDS, 5).
-define(PROGRESS_SECONDS, 30).

%% The vhost and name of its queue at the upstream, the name of the upstream, and its URIs.
-type link() :: {{binary(), binary()}, binary(), [binary()]}.
-type channel() :: pid().

%% Lists the links that a broker with these items runs.
-spec list_links(rabbitmq_items:items()) -> [link()].
list_links(Items) ->
  Upstreams = [Item || {{<<"parameters">>, #{<<"component">> := <<"federation-upstream">>}}, Item} <- maps:to_list(Items)],
  Policies = [Item || Upstreams =/= [], {{<<"policies">>, _}, Item} <- maps:to_list(Items)],
  lists:usort([Link
    || Policies =/= [],
       {{<<"exchanges">>, #{<<"vhost">> := Vhost, <<"name">> := <<_, _/binary>> = Name}}, Exchange} <- maps:to_list(Items),
       maps:get(<<"internal">>, Exchange, false) =:= false,
       Definition <- list_definitions(Vhost, Name, Policies),
       #{<<"vhost">> := Own, <<"name">> := Upstream} = Item <- Upstreams, Own =:= Vhost,
       Member <- list_members(Definition, Item, Items),
       Link <- to_link(Vhost, Name, Upstream, maps:merge(part(<<"value">>, Item), Member))]).

%% Lists the definitions of the policies that an exchange may follow. RabbitMQ picks any among equal priorities.
-spec list_definitions(binary(), binary(), [map()]) -> [map()].
list_definitions(Vhost, Name, Policies) ->
  Matching = [{maps:get(<<"priority">>, Policy, 0), part(<<"definition">>, Policy)}
    || #{<<"vhost">> := Own, <<"pattern">> := Pattern} = Policy <- Policies, Own =:= Vhost,
       lists:member(maps:get(<<"apply-to">>, Policy, <<"all">>), [<<"all">>, <<"exchanges">>]),
       re:run(Name, Pattern) =/= nomatch],
  [Definition || {Priority, Definition} <- Matching, Priority =:= element(1, lists:max(Matching))].

%% Lists an entry for each use of an upstream by a policy. The entry of a set overrides the upstream's settings.
-spec list_members(map(), map(), rabbitmq_items:items()) -> [map()].
list_members(Definition, #{<<"vhost">> := Vhost, <<"name">> := Name}, Items) ->
  case Definition of
    #{<<"federation-upstream">> := Name} -> [#{}];
    #{<<"federation-upstream-set">> := <<"all">>} -> [#{}];
    #{<<"federation-upstream-set">> := Set} ->
      Id = {<<"parameters">>, #{<<"component">> => <<"federation-upstream-set">>, <<"vhost">> => Vhost, <<"name">> => Set}},
      [Member || #{Id := #{<<"value">> := Members}} <- [Items], #{<<"upstream">> := Own} = Member <- Members, Own =:= Name];
    #{<<"federation-upstream-pattern">> := Pattern} -> [#{} || re:run(Name, Pattern) =/= nomatch];
    _ -> []
  end.

%% Names the queue as `upstream_queue_name` of `rabbit_federation_exchange_link` does.
-spec to_link(binary(), binary(), binary(), map()) -> [link()].
to_link(Vhost, Name, Upstream, #{<<"uri">> := Uri} = Settings) ->
  Uris = lists:flatten([Uri]),
  Source = maps:get(<<"exchange">>, Settings, Name),
  lists:usort([{{There, iolist_to_binary(["federation: ", Source, " -> ", rabbit_nodes:cluster_name(),
      [[":", Vhost] || There =/= Vhost], [[":", Name] || {There, Source} =/= {Vhost, Name}]])}, Upstream, Uris}
    || Each <- Uris, {ok, Parameters} <- [attempt(fun() -> amqp_uri:parse(binary_to_list(Each), Vhost) end)],
       There <- [element(4, Parameters)]]);
to_link(_, _, _, _) -> [].

%% Lists the links that end if `Wanted` is imported and `Removed` is deleted.
%% A new link with the same queue may be the old one under another name, so that queue stays.
-spec list_ending(rabbitmq_items:items(), [rabbitmq_items:id()], rabbitmq_items:items()) -> [link()].
list_ending(Wanted, Removed, Live) ->
  Vhosts = [Name || {<<"vhosts">>, #{<<"name">> := Name}} <- Removed],
  Before = list_links(Live),
  After = [Link || Before =/= [], Link <- list_links(maps:merge(maps:filter(
    fun({_, Names}, _) -> not lists:member(maps:get(<<"vhost">>, Names, none), Vhosts) end,
    maps:without(Removed, Live)), Wanted))],
  Ids = fun(Links) -> [{Queue, Upstream} || {Queue, Upstream, _} <- Links] end,
  Added = Ids(After) -- Ids(Before),
  [Link || {Queue, Upstream, Uris} = Link <- Before, not lists:member({Queue, Upstream}, Ids(After)),
    not lists:keymember(Queue, 1, Added), [Own || {Own, _, Others} <- After, Own =:= Queue, Uris -- Others =/= Uris] =:= []].

%% Fails if a queue has messages. An upstream that does not answer may be gone for good, and nothing is deleted there.
-spec assert_fetched([link()]) -> ok.
assert_fetched(Links) ->
  assert_empty(visit(Links, 2 * ?CHECK_SECONDS, fun(Channel, Queue) -> await_ready(Channel, Queue, ?CHECK_SECONDS) end)).

%% Lets links that are about to end get no further messages, and fetch the rest.
-spec drain_links([link()]) -> ok.
drain_links(Links) ->
  assert_empty(visit(Links, 600, fun(Channel, Queue) -> unbind(Channel, Queue), drain(Channel, Queue, infinity) end)).

%% Deletes the empty queues of links that have ended, and names the others.
-spec delete_queues([link()]) -> term().
delete_queues(Links) ->
  tell([case Result of
      deleted -> ["deleted the empty ", label(Link)];
      _ ->
        ["WARNING: ", label(Link), " is kept, since ",
          case Result of unknown -> "that upstream does not answer"; _ -> "it is not empty" end,
          ". To delete it with its messages, run there: ", delete_command(Vhost, Queue)]
    end || {{{Vhost, Queue}, _, _} = Link, Result} <- visit(Links, 2 * ?PROGRESS_SECONDS, fun delete_if_empty/2),
           Result =/= missing]).

-spec assert_empty([{link(), term()}]) -> ok.
assert_empty(Results) ->
  case [describe_backlog(label(Link), Count, Vhost, Queue) || {{{Vhost, Queue}, _, _} = Link, [Count]} <- Results] of
    [] -> ok;
    [First | _] -> fail(3, "~ts", [First])
  end.

-spec describe_backlog(unicode:chardata(), pos_integer(), binary(), binary()) -> unicode:chardata().
describe_backlog(Label, Count, Vhost, Queue) ->
  ["a federation link cannot be removed while its ", Label, " has messages (", integer_to_list(Count),
    "): let the link fetch them, and deploy again. To drop them, run at the upstream: ", delete_command(Vhost, Queue)].

-spec delete_command(binary(), binary()) -> unicode:chardata().
delete_command(Vhost, Queue) -> ["rabbitmqctl delete_queue ", quote(["--vhost=", Vhost]), " ", quote(Queue)].

-spec label(link()) -> unicode:chardata().
label({{Vhost, Queue}, Upstream, _}) -> ["queue \"", Queue, "\" in vhost ", Vhost, " of upstream ", Upstream].

%% Works on the queues of all links at once. A result is `missing` without the queue, and `unknown` after any error.
-spec visit([link()], pos_integer(), fun((channel(), binary()) -> term())) -> [{link(), term()}].
visit(Links, Seconds, Work) ->
  Deadline = erlang:monotonic_time(millisecond) + 1000 * Seconds,
  [{Link, try erpc:receive_response(Request, max(0, Deadline - erlang:monotonic_time(millisecond))) catch _:_ -> unknown end}
    || {Link, Request} <- [{Link, erpc:send_request(node(), fun() -> connect(Link, Work) end)} || Link <- Links]].

-spec connect(link(), fun((channel(), binary()) -> term())) -> term().
connect({_, _, []}, _) -> unknown;
connect({{Vhost, Queue} = Place, Upstream, [Uri | Others]}, Work) ->
  case attempt(fun() -> amqp_connection:start(element(2, amqp_uri:parse(binary_to_list(Uri), Vhost))) end) of
    {ok, Connection} ->
      try
        {ok, Channel} = amqp_connection:open_channel(Connection),
        Work(Channel, Queue)
      catch exit:{{shutdown, {server_initiated_close, 404, <<"NOT_FOUND - no queue", _/binary>>}}, _} -> missing
      after attempt(fun() -> amqp_connection:close(Connection) end)
      end;
    _ -> connect({Place, Upstream, Others}, Work)
  end.

%% A link alternates between two internal exchanges.
-spec unbind(channel(), binary()) -> term().
unbind(Channel, Queue) ->
  [amqp_channel:call(Channel, {'exchange.delete', 0, <<Queue/binary, " ", Suffix>>, false, false}) || Suffix <- "AB"].

%% Waits for as long as the link makes progress. Returns the number of messages that are left, if any.
-spec drain(channel(), binary(), non_neg_integer() | infinity) -> [pos_integer()].
drain(Channel, Queue, Before) ->
  case await_ready(Channel, Queue, ?PROGRESS_SECONDS) of
    [Count] when Count < Before -> drain(Channel, Queue, Count);
    %% The link still waits for the confirms of its last messages.
    [] -> timer:sleep(2000), [];
    Left -> Left
  end.

-spec await_ready(channel(), binary(), pos_integer()) -> [pos_integer()].
await_ready(Channel, Queue, Seconds) ->
  retry(erlang:monotonic_time(second) + Seconds, fun() -> [Count || {Count, _} <- [stat(Channel, Queue)], Count > 0] end).

%% A quorum queue has no `if-empty`, and reports no messages while it has no leader. So a `basic.get` decides.
%% A link that has restarted meanwhile has bound the queue again.
-spec delete_if_empty(channel(), binary()) -> deleted | kept.
delete_if_empty(Channel, Queue) ->
  Consumers = retry(erlang:monotonic_time(second) + ?PROGRESS_SECONDS,
    fun() -> [Count || {_, Count} <- [stat(Channel, Queue)], Count > 0] end),
  case Consumers =:= [] andalso begin unbind(Channel, Queue), amqp_channel:call(Channel, {'basic.get', 0, Queue, false}) end of
    {'basic.get_empty', _} ->
      {'queue.delete_ok', _} = amqp_channel:call(Channel, {'queue.delete', 0, Queue, false, false, false}),
      deleted;
    _ -> kept
  end.

%% Returns the numbers of ready messages and of consumers.
-spec stat(channel(), binary()) -> {non_neg_integer(), non_neg_integer()}.
stat(Channel, Queue) ->
  {'queue.declare_ok', _, Messages, Consumers} =
    amqp_channel:call(Channel, {'queue.declare', 0, Queue, true, false, false, false, false, []}),
  {Messages, Consumers}.

%% Finds the messages that cannot leave the quorum queues which this node leads, and counts dropped messages.
%% RabbitMQ exports no delivery count, so this reads the state of each queue that has messages.
-module(rabbitmq_stuck).
-export([stuck/2, find/0]).
-import(rabbitmq_node, [attempt/1, say/2, name_of/1]).

%% RabbitMQ's own default delivery limit. Restarts of consumers and brokers stay far below it.
-define(MIN_RETURNS, 20).
-define(NAMED, 5).
-define(ANSWER_MILLISECONDS, 3000).
%% A target that works confirms a dead letter within this time.
-define(CONFIRM_MILLISECONDS, 2000).
%% These keep the cost independent of a backlog. A returned message is at one of its ends, or with a consumer.
-define(MAX_DEPTH, 8).
-define(MAX_LIST_ITEMS, 100).
-define(MAX_MAP_ITEMS, 1000).

%% Queues with a number each, the highest first.
-type ranking() :: [{pos_integer(), rabbitmq_node:queue()}].
%% `oldest` identifies the first dead letter that the target has not confirmed.
-type summary() :: #{returns := non_neg_integer(), dead_letters := non_neg_integer(), oldest := term()}.

%% Prints the warnings of `status`.
-spec stuck([], rabbitmq_node:context()) -> term().
stuck([], _) ->
  #{returning := Returning, dead_letters := DeadLetters} = find(),
  warn(Returning, "queue ~ts has a message that was returned ~b times. Fix the consumer or the shovel "
    "that fails on it, or give the queue a dead letter target and a delivery limit."),
  warn(DeadLetters, "queue ~ts holds ~b dead letters that no queue accepts. Create or bind their target, "
    "or make room in it."),
  Counters = maps:to_list(rabbit_global_counters:overview()),
  warn_of_dropped([Values || {_, Values} <- Counters], messages_unroutable_dropped_total,
    "that matched no binding. Fix the routing key or the binding, or publish with mandatory."),
  warn_of_dropped([Values || {Labels, Values} <- Counters, has_no_target(Labels)],
    messages_dead_lettered_delivery_limit_total,
    "at a delivery limit. Give each queue with a limit a dead letter target, or remove the limit.").

-spec warn(ranking(), string()) -> term().
warn(Ranking, Format) ->
  [say(Format, [re:replace(name_of(Queue), "[\\x00-\\x1f\\x7f]", "?", [global, {return, binary}]), Count])
    || {Count, Queue} <- lists:sublist(Ranking, ?NAMED)],
  length(Ranking) =< ?NAMED orelse say("the same holds for ~b more queues.", [length(Ranking) - ?NAMED]).

-spec warn_of_dropped([#{atom() => integer()}], atom(), string()) -> term().
warn_of_dropped(Counters, Name, Why) ->
  Count = lists:sum([maps:get(Name, Values, 0) || Values <- Counters]),
  Count =:= 0 orelse say("since its start, it has dropped ~b messages ~s", [Count, Why]).

%% Older series have the labels as a list.
-spec has_no_target(map() | [{atom(), atom()}]) -> boolean().
has_no_target(Labels) when is_map(Labels) -> has_no_target(maps:to_list(Labels));
has_no_target(Labels) -> lists:member({dead_letter_strategy, disabled}, Labels).

%% Ranks queues by the returns of one message, and by the dead letters that wait for their target.
-spec find() -> #{returning := ranking(), dead_letters := ranking()}.
find() ->
  Found = ask([Queue || Row <- ets:tab2list(queue_coarse_metrics), element(4, Row) > 0,
    {ok, Queue} <- [rabbit_amqqueue:lookup(element(1, Row))], amqqueue:get_type(Queue) =:= rabbit_quorum_queue,
    {_, Leader} <- [amqqueue:get_pid(Queue)], Leader =:= node()]),
  Sending = maps:from_list([{Queue, Oldest}
    || {Queue, #{dead_letters := Count, oldest := Oldest}} <- Found, Count > 0]),
  map_size(Sending) =:= 0 orelse timer:sleep(?CONFIRM_MILLISECONDS),
  #{returning => rank([{Count, Queue} || {Queue, #{returns := Count}} <- Found, Count >= ?MIN_RETURNS]),
    dead_letters => rank([{Count, Queue}
      || {Queue, #{dead_letters := Count, oldest := Oldest}} <- ask(maps:keys(Sending)),
         Count > 0, Oldest =:= maps:get(Queue, Sending)])}.

-spec rank(ranking()) -> ranking().
rank(Queues) -> lists:reverse(lists:sort(Queues)).

%% Asks all queues at once, and leaves out those that do not answer. Other checks report these.
-spec ask([rabbitmq_node:queue()]) -> [{rabbitmq_node:queue(), summary()}].
ask(Queues) ->
  Query = fun(Queue) -> ra:local_query(amqqueue:get_pid(Queue), fun summarise/1, ?ANSWER_MILLISECONDS) end,
  Asked = [{Queue, spawn_monitor(fun() -> exit(attempt(fun() -> Query(Queue) end)) end)} || Queue <- Queues],
  [{Queue, Summary} || {Queue, {_, Monitor}} <- Asked,
    {ok, {_, #{} = Summary}, _} <- [receive {'DOWN', Monitor, _, _, Answer} -> Answer end]].

%% Runs in the queue's process, so it must not fail. The records of `rabbit_fifo` differ between the series,
%% but the ready messages are always their third element, and the returned ones their fifth.
-spec summarise(tuple()) -> summary() | unknown.
summarise(State) ->
  try
    Fields = tuple_to_list(State),
    Holders = [element(3, State), element(5, State) | lists:filter(fun is_map/1, Fields)],
    DeadLetters = lists:keyfind(rabbit_fifo_dlx, 1, Fields),
    Sent = case element(2, DeadLetters) of undefined -> []; Worker -> maps:keys(element(4, Worker)) end,
    #{returns => count_returns(Holders, ?MAX_DEPTH),
      dead_letters => length(Sent) + lqueue:len(element(3, DeadLetters)), oldest => lists:min([none | Sent])}
  catch _:_ -> unknown
  end.

%% Finds the highest count in the message headers within a term. From 4.0, `acquired_count` has all returns.
-spec count_returns(term(), non_neg_integer()) -> non_neg_integer().
count_returns(#{size := _} = Header, _) ->
  max(maps:get(acquired_count, Header, 0), maps:get(delivery_count, Header, 0));
count_returns(_, 0) -> 0;
count_returns(Map, Depth) when is_map(Map) -> count_in_map(maps:next(maps:iterator(Map)), ?MAX_MAP_ITEMS, Depth);
count_returns(Tuple, Depth) when is_tuple(Tuple) -> count_returns(tuple_to_list(Tuple), Depth);
count_returns(List, Depth) when is_list(List) -> count_in_list(List, ?MAX_LIST_ITEMS, Depth);
count_returns(_, _) -> 0.

-spec count_in_map(none | {term(), term(), maps:iterator()}, integer(), pos_integer()) -> non_neg_integer().
count_in_map({_, Value, Rest}, Left, Depth) when Left > 0 ->
  max(count_returns(Value, Depth - 1), count_in_map(maps:next(Rest), Left - 1, Depth));
count_in_map(_, _, _) -> 0.

%% A message is an improper list, with its header as the tail.
-spec count_in_list(term(), integer(), pos_integer()) -> non_neg_integer().
count_in_list([Item | Rest], Left, Depth) when Left > 0 ->
  max(count_returns(Item, Depth - 1), count_in_list(Rest, Left - 1, Depth));
count_in_list(Tail, _, _) when is_list(Tail) -> 0;
count_in_list(Tail, _, Depth) -> count_returns(Tail, Depth - 1).

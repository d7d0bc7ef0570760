%% Finds what blocks an upgrade. `UpgradeCondition` in upgrades.ts explains the conditions.
-module(rabbitmq_upgrade).
-export([upgrade/2]).
-import(rabbitmq_node, [say/2, fail/3, name_of/1, info/2]).

%% A message and the objects that it concerns. Nothing is printed if there are none.
-type finding() :: {string(), [atom() | unicode:chardata()]}.

-define(MOST_NAMED, 10).
-define(DELIVERY_LIMIT_OF_4, 20).
-define(MESSAGE_BYTES_OF_3, 134217728).

%% Fails at the first condition that does not hold. Otherwise prints what the release `To` does differently.
-spec upgrade([string(), ...], rabbitmq_node:context()) -> [ok].
upgrade([To, Listed], _) ->
  Conditions = [list_to_atom(Word) || Word <- string:lexemes(Listed, ",")],
  [fail(1, "~s: ~ts", [Text, listed(Names)])
    || Condition <- Conditions, {Text, [_ | _] = Names} <- [obstacle(Condition)]],
  [say("RabbitMQ ~s ~s: ~ts", [To, Text, listed(Names)])
    || Condition <- Conditions, {Text, [_ | _] = Names} <- [difference(Condition)]].

-spec obstacle(atom()) -> finding() | none.
obstacle(feature_flags) ->
  {"enable its stable feature flags first, by rabbitmqctl enable_feature_flag",
    maps:keys(rabbit_feature_flags:list(disabled, stable)) -- [khepri_db]};
obstacle(khepri) ->
  {"first enable the feature flag that migrates the metadata to Khepri, which cannot be undone",
    [khepri_db || not rabbit_feature_flags:is_enabled(khepri_db)]};
obstacle(no_khepri) ->
  {"an experimental feature flag is enabled, so move the messages to a new cluster instead",
    [khepri_db || rabbit_feature_flags:is_enabled(khepri_db)]};
obstacle(no_mirrors) ->
  {"delete the policies that mirror queues first",
    [Name
      || Policy <- rabbit_policy:list(), {name, Name} <- Policy, {definition, Keys} <- Policy,
         string:prefix(Name, "cdktf-brokers.") =:= nomatch,
         [Key || {<<"ha-", _/binary>> = Key, _} <- Keys] =/= []]};
obstacle(no_transients) ->
  {"first delete the queues that are neither durable nor exclusive",
    [short_name(Queue)
      || Queue <- rabbit_amqqueue:list(),
         not amqqueue:is_durable(Queue), amqqueue:get_exclusive_owner(Queue) =:= none]};
obstacle(no_drops) ->
  {"messages that were redelivered 20 times would be dropped at the next requeue: "
   "set delivery-limit by a policy first, for the queues",
    [short_name(Queue) || Queue <- dropping_queues(), has_worn_message(Queue)]};
obstacle(no_small_frames) ->
  {"clients whose frame_max is below 8192 could not connect any more: update them first, those of",
    lists:usort([User
      || [{user, User}, {frame_max, Size}] <- rabbit_networking:connection_info_all([user, frame_max]),
         is_integer(Size), Size > 0, Size < 8192])};
obstacle(_) -> none.

-spec difference(atom()) -> finding() | none.
difference(message_size) ->
  Limit = application:get_env(rabbit, max_message_size, ?MESSAGE_BYTES_OF_3),
  {"rejects messages above 16 MiB unless settings has another limit",
    [max_message_size || Limit =:= ?MESSAGE_BYTES_OF_3]};
difference(_) -> none.

-spec dropping_queues() -> [rabbitmq_node:queue()].
dropping_queues() ->
  [Queue
    || Queue <- rabbit_amqqueue:list_by_type(rabbit_quorum_queue),
       not is_set(<<"delivery-limit">>, Queue), not is_set(<<"dead-letter-exchange">>, Queue)].

-spec is_set(binary(), rabbitmq_node:queue()) -> boolean().
is_set(Key, Queue) ->
  rabbit_queue_type_util:args_policy_lookup(Key, fun(Value, _) -> Value end, Queue) =/= undefined.

-spec has_worn_message(rabbitmq_node:queue()) -> boolean().
has_worn_message(Queue) ->
  {Name, _} = amqqueue:get_pid(Queue),
  lists:member(node(), info(Queue, members)) andalso
    case ra:local_query({Name, node()}, fun(State) -> lists:any(fun is_worn/1, messages(State)) end) of
      {ok, {_, IsWorn}, _} when is_boolean(IsWorn) -> IsWorn;
      %% A drained node has stopped its member. The other nodes are checked too.
      _ ->
        rabbit_maintenance:status_local_read(node()) =/= draining andalso
          fail(69, "queue ~ts does not report its redeliveries", [name_of(Queue)])
    end.

%% Reads the record `rabbit_fifo` of 3.10 to 3.13.
-spec messages(tuple()) -> [term()].
messages(State) ->
  Waiting = lqueue:to_list(element(3, State)),
  Returned = lqueue:to_list(element(5, State)),
  Consumers = maps:values(element(10, State)),
  Taken = [Message || Consumer <- Consumers, Message <- maps:values(element(5, Consumer))],
  Taken ++ Returned ++ Waiting.

-spec is_worn(term()) -> boolean().
is_worn([_Index | #{delivery_count := Count}]) -> Count >= ?DELIVERY_LIMIT_OF_4;
is_worn(_) -> false.

-spec short_name(rabbitmq_node:queue()) -> unicode:chardata().
short_name(Queue) ->
  case amqqueue:get_name(Queue) of
    {_, <<"/">>, _, Name} -> Name;
    _ -> name_of(Queue)
  end.

-spec listed([atom() | unicode:chardata()]) -> unicode:chardata().
listed(Names) when length(Names) > ?MOST_NAMED ->
  io_lib:format("~ts, and ~b more", [listed(lists:sublist(Names, ?MOST_NAMED)), length(Names) - ?MOST_NAMED]);
listed(Names) -> lists:join(", ", [io_lib:format("~ts", [Name]) || Name <- Names]).

%% Rejects a new default queue type that would keep clients from redeclaring existing queues.
%%
%% The broker adds the vhost's default to a declaration without a type, and then compares it with the queue.
%% It does not record whether a client gave the type. agent/default-type.ts checks existing clusters.
-module(rabbitmq_default_type).
-export([assert_redeclarable/1, default_of/1, pin_defaults/2]).
-import(rabbitmq_node, [fail/3, name_of/1]).

-define(MAX_NAMES, 20).
%% Unlike the option, the setting leaves the type of declared queues alone.
-define(KEEP_CLASSIC, "To keep classic queues for clients, leave defaultQueueType as it was, and add this to the "
  "cluster's options: settings: { default_queue_type: 'classic' }. ").
%% The arguments of a quorum queue that the broker compares even with a relaxed check; see
%% `perform_limited_equivalence_checks_on_qq_redeclaration` in rabbitmq-server.
-define(ALWAYS_COMPARED,
  [<<"x-queue-type">>, <<"x-dead-letter-exchange">>, <<"x-dead-letter-routing-key">>, <<"x-expires">>,
    <<"x-max-length">>, <<"x-max-length-bytes">>, <<"x-single-active-consumer">>, <<"x-message-ttl">>]).

-spec assert_redeclarable(rabbitmq_items:definitions()) -> true.
assert_redeclarable(Definitions) ->
  Found = lists:sort([{[name_of(Queue), " (", Reason, ")"], Now}
    || #{<<"name">> := Vhost, <<"metadata">> := #{<<"default_queue_type">> := Declared}}
         <- maps:get(<<"vhosts">>, Definitions, []),
       rabbit_vhost:exists(Vhost), {Now, Next} <- [{default_of(Vhost), alias_of(Declared)}], Now =/= Next,
       Queue <- rabbit_amqqueue:list(Vhost) ++ rabbit_amqqueue:list_down(Vhost), gets_default(Queue),
       Reason <- reasons(Queue, Now, Next, Definitions)]),
  {Names, Defaults} = lists:unzip(Found),
  More = length(Names) - ?MAX_NAMES,
  Names =:= [] orelse
    fail(3, "defaultQueueType cannot change yet: clients that redeclare these queues without a type would get "
      "PRECONDITION_FAILED: ~ts~ts. ~tsTo convert them with their messages, see "
      "node_modules/cdktf-brokers/docs/rabbitmq.md#change-the-default-queue-type",
      [lists:join(", ", lists:sublist(Names, ?MAX_NAMES)), [[" and ", integer_to_list(More), " more"] || More > 0],
        [?KEEP_CLASSIC || lists:member(<<"classic">>, Defaults)]]).

%% Says why a declaration without a type works now, and would fail with the default `Next`.
-spec reasons(rabbitmq_node:queue(), binary(), binary(), rabbitmq_items:definitions()) -> [iodata()].
reasons(Queue, Now, Next, Definitions) ->
  Type = alias_of(amqqueue:get_type(Queue)),
  case {check_of(Type, Now), check_of(Type, Next)} of
    {fails, _} -> [];
    {_, fails} -> [Type];
    {relaxed, full} ->
      %% A client that has created a quorum queue itself already gives all of its arguments.
      {_, Vhost, _, Name} = amqqueue:get_name(Queue),
      [["unless they give ", lists:join(" and ", Keys)]
        || #{<<"vhost">> := ItsVhost, <<"name">> := ItsName, <<"arguments">> := #{} = Arguments}
             <- maps:get(<<"queues">>, Definitions, []),
           {ItsVhost, ItsName} =:= {Vhost, Name}, [_ | _] = Keys <- [maps:keys(Arguments) -- ?ALWAYS_COMPARED]];
    _ -> []
  end.

%% Returns how the broker compares a queue of `Type` with a declaration that gets the default.
-spec check_of(binary(), binary()) -> full | relaxed | fails.
check_of(Type, Type) -> full;
check_of(Type, Default) ->
  case {Type, Default, application:get_env(rabbit, quorum_relaxed_checks_on_redeclaration, false)} of
    {<<"quorum">>, <<"classic">>, true} -> relaxed;
    _ -> fails
  end.

%% Temporary queues stay classic with any default. MQTT and federation choose the type of their own queues.
-spec gets_default(rabbitmq_node:queue()) -> boolean().
gets_default(Queue) ->
  {_, _, _, Name} = amqqueue:get_name(Queue),
  amqqueue:is_durable(Queue) andalso not amqqueue:is_auto_delete(Queue) andalso
    not is_pid(amqqueue:get_exclusive_owner(Queue)) andalso
    re:run(Name, "^(mqtt-subscription-|federation: )") =:= nomatch.

%% Stores the current default in each vhost that follows the node's setting, which a restart may change.
%% The function for that comes with 3.12, and the setting later.
-spec pin_defaults([], rabbitmq_node:context()) -> term().
pin_defaults([], _) ->
  [ok = rabbit_vhost:update_metadata(Vhost, #{default_queue_type => default_of(Vhost)}, <<"cdktf-brokers">>)
    || erlang:function_exported(rabbit_vhost, update_metadata, 3), Vhost <- rabbit_vhost:list_names(),
       own_default_of(Vhost) =:= []].

-spec default_of(binary()) -> binary().
default_of(Vhost) -> alias_of(hd(own_default_of(Vhost) ++ [application:get_env(rabbit, default_queue_type, classic)])).

-spec own_default_of(binary()) -> [atom() | binary()].
own_default_of(Vhost) ->
  [Type || #{default_queue_type := Type} <- [vhost:get_metadata(rabbit_vhost:lookup(Vhost))],
    Type =/= undefined, Type =/= <<"undefined">>].

%% Turns a module such as `rabbit_quorum_queue` into `quorum`.
-spec alias_of(atom() | binary()) -> binary().
alias_of(Type) ->
  re:replace(rabbit_data_coercion:to_binary(Type), "^rabbit_|_queue$", "", [global, {return, binary}]).

%% Removes items from the broker, and closes the connections that relied on a removed permission.
-module(rabbitmq_removal).
-export([remove/1, holds_messages/1, removal_message/1, narrowed/2, disconnect/1]).
-import(rabbitmq_node, [fail/3]).
-import(rabbitmq_items, [label/1, is_fixed/1]).

-define(ACTOR, <<"cdktf-brokers">>).

%% Removes an item that may already be gone.
-spec remove({rabbitmq_items:id(), rabbitmq_items:items()}) -> term().
remove({{<<"limits">>, #{<<"user">> := User, <<"name">> := Name}}, Live}) ->
  maps:is_key({<<"users">>, #{<<"name">> => User}}, Live) andalso
    rabbit_auth_backend_internal:clear_user_limits(User, Name, ?ACTOR);
remove({{Kind, Names} = Id, Live}) ->
  %% An item goes with its user, its queue or its vhost.
  Answer = maps:is_key(Id, Live) andalso try delete(Kind, Names) catch _:Why -> {error, Why} end,
  case Answer of
    _ when Answer =:= ok; Answer =:= false; element(1, Answer) =:= ok -> disconnect(Id);
    _ -> maps:is_key(Id, rabbitmq_items:live()) andalso
      fail(2, "~ts cannot be removed: ~0tP", [label(Id), Answer, 12])
  end.

-spec delete(binary(), map()) -> term().
delete(<<"users">>, #{<<"name">> := Name}) -> rabbit_auth_backend_internal:delete_user(Name, ?ACTOR);
delete(<<"vhosts">>, #{<<"name">> := Name}) -> rabbit_vhost:delete(Name, ?ACTOR);
delete(<<"global_parameters">>, #{<<"name">> := Name}) -> rabbit_runtime_parameters:clear_global(Name, ?ACTOR);
delete(<<"permissions">>, #{<<"user">> := User, <<"vhost">> := Vhost}) ->
  rabbit_auth_backend_internal:clear_permissions(User, Vhost, ?ACTOR);
delete(<<"topic_permissions">>, #{<<"user">> := User, <<"vhost">> := Vhost, <<"exchange">> := Exchange}) ->
  rabbit_auth_backend_internal:clear_topic_permissions(User, Vhost, Exchange, ?ACTOR);
delete(<<"bindings">>, #{<<"vhost">> := Vhost, <<"source">> := Source} = Names) ->
  lists:foreach(fun(Binding) -> ok = rabbit_binding:remove(Binding, ?ACTOR) end,
    [Binding || Binding <- rabbit_binding:list_for_source(rabbit_misc:r(Vhost, exchange, Source)),
      is_named(Binding, Names)]);
delete(Kind, #{<<"vhost">> := Vhost, <<"name">> := Name} = Names) ->
  case Kind of
    <<"policies">> -> rabbit_policy:delete(Vhost, Name, ?ACTOR);
    <<"parameters">> -> rabbit_runtime_parameters:clear_any(Vhost, maps:get(<<"component">>, Names), Name, ?ACTOR);
    <<"exchanges">> -> rabbit_exchange:delete(rabbit_misc:r(Vhost, exchange, Name), false, ?ACTOR);
    <<"queues">> ->
      {ok, Queue} = rabbit_amqqueue:lookup(rabbit_misc:r(Vhost, queue, Name)),
      rabbit_amqqueue:delete(Queue, false, false, ?ACTOR)
  end.

-spec is_named(tuple(), map()) -> boolean().
is_named({binding, _, Key, {_, _, Type, To}, Arguments}, #{<<"arguments">> := Own} = Names) ->
  [Key, atom_to_binary(Type), To] =:=
    [maps:get(Each, Names) || Each <- [<<"routing_key">>, <<"destination_type">>, <<"destination">>]] andalso
    maps:from_list([{Name, Value} || {Name, _, Value} <- Arguments]) == rabbit_data_coercion:to_map(Own).

%% Closes the connections of a user, or those that the user has to one vhost. Running consumers are never
%% rechecked.
-spec disconnect(rabbitmq_items:id()) -> term().
disconnect({<<"users">>, #{<<"name">> := User}}) -> close(rabbit_connection_tracking:list_of_user(User));
disconnect({<<"permissions">>, #{<<"user">> := User, <<"vhost">> := Vhost}}) ->
  Own = rabbit_connection_tracking:list_of_user(User),
  close(Own -- (Own -- rabbit_connection_tracking:list(Vhost)));
disconnect(_) -> ok.

-spec close([tuple()]) -> term().
close(Connections) -> rabbit_connection_tracking:close_connections(Connections, "permissions were revoked", 0).

%% Lists the declared permissions that revoke a user's access to an existing queue or exchange.
-spec narrowed(rabbitmq_items:items(), rabbitmq_items:items()) -> [rabbitmq_items:id()].
narrowed(Declared, Live) ->
  [Id || {{<<"permissions">>, #{<<"vhost">> := Vhost}} = Id, Wanted} <- maps:to_list(Declared),
    #{Id := Held} <- [Live],
    lists:any(fun(Key) -> loses(maps:get(Key, Held), maps:get(Key, Wanted), Vhost, Live) end,
      [<<"configure">>, <<"write">>, <<"read">>])].

-spec loses(binary(), binary(), binary(), rabbitmq_items:items()) -> boolean().
loses(Same, Same, _, _) -> false;
loses(Before, After, Vhost, Live) ->
  Names = [case Name of <<>> -> <<"amq.default">>; _ -> Name end
    || {Kind, #{<<"vhost">> := Own, <<"name">> := Name}} <- maps:keys(Live), Own =:= Vhost, is_fixed(Kind)],
  Allows = fun(Pattern, Name) -> Pattern =/= <<>> andalso re:run(Name, Pattern) =/= nomatch end,
  lists:any(fun(Name) -> Allows(Before, Name) andalso not Allows(After, Name) end, Names).

-spec holds_messages(rabbitmq_items:id()) -> boolean().
holds_messages({Kind, _}) -> Kind =:= <<"vhosts">> orelse is_fixed(Kind).

%% Says what has become of an item that was removed from the code.
-spec removal_message({rabbitmq_items:id(), retain | delete}) -> unicode:chardata().
removal_message({Id, delete}) -> [case holds_messages(Id) of true -> "deleted "; false -> "removed " end, label(Id)];
removal_message({Id, retain}) ->
  [label(Id), " was removed from the code, but is kept: "
    "to delete it, deploy it with removalPolicy: 'delete', and remove it again"].

%% Reports and reverts a default queue type that was set to classic by hand. New queues then have one replica.
%% The other direction is left alone: the manual recommends it before a change of the code.
-module(rabbitmq_durability).
-export([drift/2, restore/2]).
-import(rabbitmq_node, [say/2]).
-import(rabbitmq_items, [join_fields/1, read/1]).
-import(rabbitmq_default_type, [assert_redeclarable/1, default_of/1]).

-spec drift([], rabbitmq_node:context()) -> [ok].
drift([], _) ->
  [say("~ts", [join_fields(["durability", label(Name),
      [label(Name), " is classic, but the code declares ", Type, ": new queues are not replicated"]])])
    || {Name, Type, _} <- list_lowered(read_definitions())].

%% Fails if clients have created classic queues meanwhile, which they then could not redeclare.
-spec restore([], rabbitmq_node:context()) -> [ok].
restore([], _) ->
  Definitions = read_definitions(),
  [begin
    assert_redeclarable(Definitions#{<<"vhosts">> := [Vhost]}),
    ok = rabbit_definitions:import_parsed(#{<<"vhosts">> => [Vhost]}),
    say("~ts is ~s again", [label(Name), Type])
  end || {Name, Type, Vhost} <- list_lowered(Definitions)].

-spec list_lowered(rabbitmq_items:definitions()) -> [{Name :: binary(), Declared :: binary(), Vhost :: map()}].
list_lowered(Definitions) ->
  [{Name, Type, Vhost}
    || #{<<"name">> := Name, <<"metadata">> := #{<<"default_queue_type">> := Type}} = Vhost
         <- maps:get(<<"vhosts">>, Definitions, []),
       Type =/= <<"classic">>, rabbit_vhost:exists(Name), default_of(Name) =:= <<"classic">>].

-spec read_definitions() -> rabbitmq_items:definitions().
read_definitions() -> element(2, read("/etc/rabbitmq/definitions.json")).

-spec label(binary()) -> unicode:chardata().
label(Vhost) -> ["the default queue type of vhost ", Vhost].

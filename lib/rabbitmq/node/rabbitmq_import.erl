%% Imports the definitions of a backup. Leaves alone all that the code declares, and deletes nothing.
-module(rabbitmq_import).
-export([import/2]).
-import(rabbitmq_node, [say/2, fail/3]).
-import(rabbitmq_items, [declared/1, live/0, may_vanish/2]).
-import(rabbitmq_declare, [import_items/2]).

-define(OF_EVERY_VHOST, [<<"amq.direct">>, <<"amq.fanout">>, <<"amq.headers">>, <<"amq.match">>, <<"amq.topic">>,
  <<"amq.rabbitmq.trace">>]).

-spec import([string()], rabbitmq_node:context()) -> term().
import(["count"], _) ->
  Kinds = [Kind || {Kind, _} <- maps:keys(lasting())],
  [say("~b ~s", [length([Own || Own <- Kinds, Own =:= atom_to_binary(Kind)]), Kind])
    || Kind <- [vhosts, users, permissions, policies, exchanges, queues]];
%% An export of some series lacks internal exchanges.
import(["complete", File], _) ->
  {_, #{<<"exchanges">> := Exchanges} = Definitions} = rabbitmq_items:read(File),
  Lacking = maps:without(maps:keys(declared(Definitions)), lasting()),
  Internal = [with_arguments(Item) || {_, #{<<"internal">> := true} = Item} <- maps:to_list(Lacking)],
  ok = file:write_file(File, rabbit_json:encode(Definitions#{<<"exchanges">> := Exchanges ++ Internal}));
import(["check", File], _) -> items_in(File);
import(["restore", File | Flags], #{nodes := Nodes}) ->
  {_, Own} = rabbitmq_items:read("/etc/rabbitmq/definitions.json"),
  IsTrial = lists:member("trial", Flags),
  IsWanted = fun(Id, _) -> not (is_of_cluster(Id) orelse (IsTrial andalso is_link(Id))) end,
  Wanted = maps:filter(IsWanted, items_in(File)),
  Known = maps:merge(live(), Wanted),
  Saved = maps:filter(fun(Id, _) -> has_ends(Id, Known) end, Wanted),
  Items = maps:without(maps:keys(declared(Own)), Saved),
  import_items(Items, Nodes),
  say("definitions imported: ~b, left as the code declares them: ~b",
    [map_size(Items), map_size(Saved) - map_size(Items)]).

%% Lists what the broker has, without what ends with its clients.
-spec lasting() -> rabbitmq_items:items().
lasting() ->
  maps:filter(fun(Id, Item) -> not (is_of_cluster(Id) orelse may_vanish(Id, #{Id => Item})) end, live()).

-spec with_arguments(map()) -> map().
with_arguments(#{<<"arguments">> := []} = Item) -> Item#{<<"arguments">> := #{}};
with_arguments(Item) -> Item.

%% An export has bindings of what it leaves out, such as the exchanges of plugins and of federation.
-spec has_ends(rabbitmq_items:id(), rabbitmq_items:items()) -> boolean().
has_ends({<<"bindings">>, #{<<"vhost">> := Vhost, <<"destination_type">> := Type} = Binding}, Known) ->
  lists:all(
    fun({Kind, Key}) ->
      Name = maps:get(Key, Binding),
      lists:member(Name, ?OF_EVERY_VHOST) orelse
        maps:is_key({Kind, #{<<"vhost">> => Vhost, <<"name">> => Name}}, Known)
    end,
    [{<<"exchanges">>, <<"source">>}, {<<Type/binary, "s">>, <<"destination">>}]);
has_ends(_, _) -> true.

%% A shovel or an upstream in a trial would take the messages of real brokers.
-spec is_link(rabbitmq_items:id()) -> boolean().
is_link({<<"parameters">>, #{<<"component">> := Component}}) ->
  not lists:member(Component, [<<"operator_policy">>, <<"vhost-limits">>]);
is_link(_) -> false.

-spec items_in(string()) -> rabbitmq_items:items().
items_in(File) ->
  Items = try declared(element(2, rabbitmq_items:read(File))) catch _:_ -> #{} end,
  map_size(Items) > 0 orelse fail(1, "it is no JSON with definitions", []),
  Placed = [<<"queues">>, <<"exchanges">>, <<"bindings">>, <<"policies">>],
  [fail(1, "it is the export of one vhost, and names none: export the whole broker", [])
    || {Kind, Names} <- maps:keys(Items), lists:member(Kind, Placed), not maps:is_key(<<"vhost">>, Names)],
  Items.

%% Tells whether an item belongs to the cluster that has made the backup. `BROKER_PARAMETERS` lists them too.
-spec is_of_cluster(rabbitmq_items:id()) -> boolean().
is_of_cluster({<<"global_parameters">>, #{<<"name">> := <<"cdktf_brokers_", _/binary>>}}) -> true;
is_of_cluster({<<"global_parameters">>, #{<<"name">> := Name}}) ->
  lists:member(Name, [<<"cluster_name">>, <<"internal_cluster_id">>, <<"imported_definition_hash_value">>]);
is_of_cluster({<<"exchanges">>, #{<<"name">> := <<"amq.", _/binary>>}}) -> true;
is_of_cluster({<<"exchanges">>, #{<<"name">> := <<>>}}) -> true;
is_of_cluster(_) -> false.

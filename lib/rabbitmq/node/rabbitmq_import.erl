%% Exports the definitions for a backup, and imports them. Leaves alone all that the code declares.
-module(rabbitmq_import).
-export([import/2]).
-import(rabbitmq_node, [say/2, fail/3]).
-import(rabbitmq_items, [declared/1, live/0, plain/1, is_generated/2]).
-import(rabbitmq_backup_plan, [preview/1, summary/1, counts/1, lasting/1]).
-import(rabbitmq_declare, [import_items/2]).
-import(rabbitmq_removal, [remove/1, narrowed/2, disconnect/1]).
-import(rabbitmq_owners, [others/1]).
-import(rabbitmq_user_record, [owner_of/1]).

-spec import([string()], rabbitmq_node:context()) -> term().
import(["count"], _) -> [say("~b ~s", [Count, Things]) || {Count, Things} <- counts(present())];
%% `rabbitmqctl export_definitions` writes a list of small numbers as a string.
import(["export", File], _) ->
  #{exchanges := Exchanges} = Definitions = maps:map(
    fun
      (Kind, [#{} | _] = Items) ->
        [Item || Item <- Items, is_json(Item), not is_generated(plain(Kind), plain(Item))];
      (_, Other) -> Other
    end,
    json(rabbit_definitions:all_definitions())),
  %% An export of some series has no internal exchanges.
  Missing = maps:without(maps:keys(declared(#{<<"exchanges">> => Exchanges})), lasting(present())),
  Internal = [with_arguments(Item) || {_, #{<<"internal">> := true} = Item} <- maps:to_list(Missing)],
  ok = file:write_file(File, rabbit_json:encode(Definitions#{exchanges := Exchanges ++ Internal}));
import(["check", File | _], _) -> items_in(File);
import(["preview", File | Flags], _) -> [say("~ts", [Line]) || Line <- preview(plan(File, present(), Flags))];
import(["restore", File, _Minute | Flags], #{nodes := Nodes}) ->
  Live = present(),
  #{import := Import, remove := Surplus} = Plan = plan(File, Live, Flags),
  Items = maps:filter(fun({Kind, _}, _) -> Kind =/= <<"limits">> end, Import),
  import_items(Items, Nodes),
  [ok = rabbit_auth_backend_internal:set_user_limits(User, #{Name => Value}, <<"cdktf-brokers">>)
    || {{<<"limits">>, #{<<"user">> := User, <<"name">> := Name}}, #{<<"value">> := Value}} <- maps:to_list(Import)],
  [disconnect(Id) || Id <- narrowed(Items, Live)],
  [remove({Id, Live}) || Id <- Surplus],
  [say("~ts", [Line]) || Line <- summary(Plan)].

-spec plan(string(), rabbitmq_items:items(), [string()]) -> map().
plan(File, Live, Flags) ->
  {_, Own} = rabbitmq_items:read("/etc/rabbitmq/definitions.json"),
  %% The objects of other stacks are restored only if they are missing.
  Declared = maps:merge(maps:with(maps:keys(others(Own)), Live), declared(Own)),
  %% A declared user that was deleted stays deleted, and a broker rejects permissions without their user.
  Deleted = [Name || {<<"users">>, #{<<"name">> := Name}} = Id <- maps:keys(Declared), not maps:is_key(Id, Live)],
  Saved = maps:filter(fun(Id, _) -> not lists:member(owner_of(Id), Deleted) end, items_in(File)),
  rabbitmq_backup_plan:plan(Saved, Live, Declared, Flags).

-spec present() -> rabbitmq_items:items().
present() -> maps:filter(fun(_, Item) -> is_json(Item) end, live()).

%% AMQP allows any bytes in a routing key or an argument, and definitions allow only UTF-8.
-spec is_json(map()) -> boolean().
is_json(Item) -> try rabbit_json:encode(Item) of _ -> true catch _:_ -> false end.

%% The broker keeps an object as a map or as a list of pairs.
-spec json(term()) -> term().
json(Map) when is_map(Map) -> maps:map(fun(_, Value) -> json(Value) end, Map);
json([{_, _} | _] = Pairs) -> json(maps:from_list(Pairs));
json(List) when is_list(List) -> [json(Each) || Each <- List];
json(Other) -> Other.

-spec with_arguments(map()) -> map().
with_arguments(#{<<"arguments">> := []} = Item) -> Item#{<<"arguments">> := #{}};
with_arguments(Item) -> Item.

-spec items_in(string()) -> rabbitmq_items:items().
items_in(File) ->
  Items = try declared(element(2, rabbitmq_items:read(File))) catch _:_ -> #{} end,
  map_size(Items) > 0 orelse fail(1, "it is no JSON with definitions", []),
  Placed = [<<"queues">>, <<"exchanges">>, <<"bindings">>, <<"policies">>],
  [fail(1, "it is the export of one vhost, and names none: export the whole broker", [])
    || {Kind, Names} <- maps:keys(Items), lists:member(Kind, Placed), not maps:is_key(<<"vhost">>, Names)],
  Items.

%% Decides what a restore changes, and describes that. Compares items, without querying the broker.
-module(rabbitmq_backup_plan).
-export([plan/4, preview/1, summary/1, counts/1, lasting/1]).
-import(rabbitmq_items, [differing/2, is_fixed/1, may_vanish/2, label/1]).

-define(OF_EVERY_VHOST, [<<"amq.direct">>, <<"amq.fanout">>, <<"amq.headers">>, <<"amq.match">>, <<"amq.topic">>,
  <<"amq.rabbitmq.trace">>]).
%% The order of the sections: access comes first.
-define(KINDS, [<<"users">>, <<"permissions">>, <<"topic_permissions">>, <<"limits">>, <<"policies">>,
  <<"parameters">>, <<"global_parameters">>, <<"vhosts">>, <<"exchanges">>, <<"queues">>, <<"bindings">>]).
%% Cloud Assistant truncates long output. Each section has its own limit, so that none hides another.
-define(MOST_ITEMS, 25).
-define(MOST_CHARACTERS, 200).

-type verb() :: add | replace | remove | leave.
-type change() :: {verb(), rabbitmq_items:id(), unicode:chardata()}.
-type plan() :: #{import := rabbitmq_items:items(), remove := [rabbitmq_items:id()], changes := [change()]}.

%% Takes the items of the backup, of the broker and of the code. A user's limits count as items of their own.
-spec plan(rabbitmq_items:items(), rabbitmq_items:items(), rabbitmq_items:items(), [string()]) -> plan().
plan(SavedItems, LiveItems, DeclaredItems, Flags) ->
  [Saved, Live, Declared] = [with_limits(Each) || Each <- [SavedItems, LiveItems, DeclaredItems]],
  IsTrial = lists:member("trial", Flags),
  Wanted = maps:filter(fun(Id, _) -> not (is_of_cluster(Id) orelse (IsTrial andalso is_link(Id))) end, Saved),
  Known = maps:merge(Live, Wanted),
  Free = maps:filter(fun(Id, _) -> has_ends(Id, Known) end, maps:without(maps:keys(Declared), Wanted)),
  Import = maps:merge(Free, vhosts_beside_code(Wanted, Declared)),
  Surplus = [Id || lists:member("undo", Flags), Id <- lists:sort(maps:keys(lasting(Live))),
    not maps:is_key(Id, Saved), not maps:is_key(Id, Declared)],
  {Staying, Remove} = lists:partition(fun(Id) -> stays(Id, maps:merge(Declared, Saved)) end, Surplus),
  %% The code has a password where the backup has a hash.
  OfCode = maps:map(fun(_, Item) -> maps:without([<<"password">>, <<"password_hash">>], Item) end,
    maps:with(maps:keys(Declared), Wanted)),
  #{import => Import, remove => Remove, changes =>
    [change(Id, How, maps:get(Id, Import)) || {Id, How} <- differing(Import, Live) ++ other_vhosts(Import, Live)] ++
    [{remove, Id, name(Id)} || Id <- Remove] ++
    [{leave, Id, [name(Id), ": the backup does not have it"]} || Id <- Staying] ++
    [{leave, Id, [name(Id), ": the code declares it, and the backup has other ", keys(How)]}
      || {Id, [_ | _] = How} <- differing(OfCode, Live)]}.

-spec with_limits(rabbitmq_items:items()) -> rabbitmq_items:items().
with_limits(Items) ->
  Limits = [{{<<"limits">>, #{<<"user">> => User, <<"name">> => Name}}, #{<<"value">> => Value}}
    || {{<<"users">>, #{<<"name">> := User}}, #{<<"limits">> := #{} = Own}} <- maps:to_list(Items),
       {Name, Value} <- maps:to_list(Own)],
  Users = [{Id, (maps:remove(<<"limits">>, User))#{<<"tags">> => tags(maps:get(<<"tags">>, User, []))}}
    || {{<<"users">>, _} = Id, User} <- maps:to_list(Items)],
  maps:merge(Items, maps:from_list(Limits ++ Users)).

%% Exports of old series have a single string.
-spec tags(binary() | [binary()]) -> [binary()].
tags(Text) when is_binary(Text) -> string:lexemes(Text, ", ");
tags(List) -> List.

%% Gives each declared vhost the saved metadata that the code does not set.
-spec vhosts_beside_code(rabbitmq_items:items(), rabbitmq_items:items()) -> rabbitmq_items:items().
vhosts_beside_code(Saved, Declared) ->
  maps:from_list([{Id, Names#{<<"metadata">> => maps:merge(metadata(Vhost), metadata(Own))}}
    || {{<<"vhosts">>, Names} = Id, Own} <- maps:to_list(Declared),
       #{Id := #{<<"metadata">> := #{}} = Vhost} <- [Saved]]).

-spec metadata(map()) -> map().
metadata(#{<<"metadata">> := #{} = Metadata}) ->
  maps:filter(fun(_, Value) -> not lists:member(Value, [<<>>, [], <<"undefined">>, null]) end, Metadata);
metadata(_) -> #{}.

%% Lists the vhosts with other metadata, which `differing` ignores. An import unsets no default queue type.
-spec other_vhosts(rabbitmq_items:items(), rabbitmq_items:items()) -> [{rabbitmq_items:id(), list()}].
other_vhosts(Import, Live) ->
  [{Id, How} || {{<<"vhosts">>, _} = Id, Vhost} <- lists:sort(maps:to_list(Import)), #{Id := Own} <- [Live],
    {Wanted, Held} <- [{metadata(Vhost), metadata(Own)}],
    [_ | _] = How <- [[{Key, none, none} || Key <- lists:usort([<<"description">>, <<"tags">> | maps:keys(Wanted)]),
      maps:find(Key, Wanted) =/= maps:find(Key, Held)]]].

%% An undo deletes nothing that may hold messages, and no binding of such an item.
-spec stays(rabbitmq_items:id(), rabbitmq_items:items()) -> boolean().
stays({Kind, _} = Id, Known) -> Kind =:= <<"vhosts">> orelse is_fixed(Kind) orelse not has_ends(Id, Known).

-spec change(rabbitmq_items:id(), missing | list(), map()) -> change().
change(Id, missing, Item) -> {add, Id, [name(Id) | values(Id, Item)]};
change({Kind, _} = Id, How, Item) ->
  case is_fixed(Kind) of
    true -> {leave, Id, [name(Id), ": it exists, and the backup has other ", keys(How)]};
    false -> {replace, Id, [name(Id), " (differs in ", keys(How), ")" | values(Id, Item)]}
  end.

-spec keys([{binary(), term(), term()}]) -> unicode:chardata().
keys(How) -> lists:join(", ", [case Key of <<"password_hash">> -> "password"; _ -> Key end || {Key, _, _} <- How]).

-spec name(rabbitmq_items:id()) -> unicode:chardata().
name(Id) -> re:replace(label(Id), "^permission of ", "", [unicode]).

%% Shows only members that hold no secret. The value of a parameter may have a password.
-spec values(rabbitmq_items:id(), map()) -> unicode:chardata().
values({Kind, _}, Item) ->
  Keys = case Kind of
    <<"users">> -> [<<"tags">>];
    <<"limits">> -> [<<"value">>];
    <<"policies">> -> [<<"pattern">>, <<"definition">>];
    _ -> [<<"configure">>, <<"write">>, <<"read">>]
  end,
  case [[Key, " ", rabbit_json:encode(Value)] || Key <- Keys, #{Key := Value} <- [Item]] of
    [] -> [];
    Shown -> [": " | lists:join(", ", Shown)]
  end.

-spec sections(plan()) -> [{binary(), verb(), [unicode:chardata()]}].
sections(#{changes := Changes}) ->
  [{plural(Kind), Verb, Texts} || Kind <- ?KINDS, Verb <- [add, replace, remove, leave],
    [_ | _] = Texts <- [[Text || {Own, {OwnKind, _}, Text} <- Changes, {Own, OwnKind} =:= {Verb, Kind}]]].

-spec plural(binary()) -> binary().
plural(Kind) -> binary:replace(Kind, <<"_">>, <<" ">>).

%% Has the form of `restore_report.py`.
-spec preview(plan()) -> [unicode:chardata()].
preview(#{changes := Changes} = Plan) ->
  lists:append([
    [[Things, " to ", atom_to_list(Verb), [" as they are" || Verb =:= leave], ": ", count(Texts)]] ++
    [["  ", printable(Text)] || Text <- lists:sublist(Texts, ?MOST_ITEMS)] ++
    [["  and ", count(lists:nthtail(?MOST_ITEMS, Texts)), " more"] || length(Texts) > ?MOST_ITEMS]
    || {Things, Verb, Texts} <- sections(Plan)]) ++
  ["nothing to change" || lists:all(fun({Verb, _, _}) -> Verb =:= leave end, Changes)].

-spec summary(plan()) -> [unicode:chardata()].
summary(#{changes := []}) -> ["nothing changed"];
summary(Plan) ->
  Done = #{add => "added", replace => "replaced", remove => "removed", leave => "left as they are"},
  [[Things, " ", maps:get(Verb, Done), ": ", count(Texts)] || {Things, Verb, Texts} <- sections(Plan)].

-spec count(list()) -> string().
count(List) -> integer_to_list(length(List)).

%% Escapes control characters, since clients choose the names.
-spec printable(unicode:chardata()) -> unicode:chardata().
printable(Text) ->
  Shown = lists:flatten([if C < 32; C >= 127, C < 160 -> io_lib:format("\\x~2.16.0b", [C]); true -> C end
    || C <- unicode:characters_to_list(Text)]),
  case length(Shown) > ?MOST_CHARACTERS of
    true -> [lists:sublist(Shown, ?MOST_CHARACTERS - 3), "..."];
    false -> Shown
  end.

%% Counts what each restore brings back. A test restore starts no link, so links do not count.
-spec counts(rabbitmq_items:items()) -> [{non_neg_integer(), binary()}].
counts(Live) ->
  Kinds = [Kind || {Kind, _} = Id <- maps:keys(lasting(with_limits(Live))), not is_link(Id)],
  [{length([Own || Own <- Kinds, Own =:= Kind]), plural(Kind)} || Kind <- ?KINDS].

%% Leaves out what belongs to the cluster, and what ends with its clients.
-spec lasting(rabbitmq_items:items()) -> rabbitmq_items:items().
lasting(Live) ->
  Items = maps:filter(fun(Id, _) -> not (is_of_cluster(Id) orelse may_vanish(Id, Live)) end, Live),
  maps:filter(fun(Id, _) -> has_ends(Id, Items) end, Items).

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

%% A shovel or an upstream in a test restore would take the messages of real brokers.
-spec is_link(rabbitmq_items:id()) -> boolean().
is_link({<<"parameters">>, #{<<"component">> := Component}}) ->
  not lists:member(Component, [<<"operator_policy">>, <<"vhost-limits">>]);
is_link(_) -> false.

%% Returns whether an item belongs to the cluster that was backed up. `BROKER_PARAMETERS` lists them too.
-spec is_of_cluster(rabbitmq_items:id()) -> boolean().
is_of_cluster({<<"global_parameters">>, #{<<"name">> := <<"cdktf_brokers_", _/binary>>}}) -> true;
is_of_cluster({<<"global_parameters">>, #{<<"name">> := Name}}) ->
  lists:member(Name, [<<"cluster_name">>, <<"internal_cluster_id">>, <<"imported_definition_hash_value">>]);
is_of_cluster({<<"exchanges">>, #{<<"name">> := <<"amq.", _/binary>>}}) -> true;
is_of_cluster({<<"exchanges">>, #{<<"name">> := <<>>}}) -> true;
is_of_cluster(_) -> false.

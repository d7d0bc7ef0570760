%% Reads definitions and the running broker into one form, and compares them.
-module(rabbitmq_items).
-export([read/1, declared/1, live/0, plain/1, part/2, differing/2, is_fixed/1, is_generated/1, is_generated/2,
  may_vanish/2, label/1, show/1, join_fields/1, tell/1]).
-export_type([id/0, items/0, definitions/0]).
-import(rabbitmq_node, [say/2, fail/3]).

-define(IDENTITY,
  [<<"name">>, <<"user">>, <<"component">>, <<"exchange">>, <<"source">>, <<"destination">>,
    <<"destination_type">>, <<"routing_key">>, <<"vhost">>]).
-define(MOST_LINES, 40).

%% Items by the name of their list, as in the file.
-type definitions() :: #{binary() => [map()]}.
%% The name of a list, and the members that identify its items.
-type id() :: {binary(), map()}.
-type items() :: #{id() => map()}.

%% Returns the text of a file and its definitions.
-spec read(file:name_all()) -> {binary(), definitions()}.
read(Path) ->
  {ok, Text} = file:read_file(Path),
  %% The parser's error would quote the text, which has passwords.
  {Text, try rabbit_json:decode(Text) catch _:_ -> fail(1, "not_json", []) end}.

-spec declared(definitions()) -> items().
declared(Definitions) ->
  maps:from_list([{id(Kind, plain(Item)), Item}
    || {Kind, Items} <- maps:to_list(Definitions), is_list(Items), Item <- Items, is_map(Item),
       not is_generated(Kind, Item)]).

%% Returns whether `rabbitmq_safe_policies` maintains the policy of this name. No comparison or backup sees those.
-spec is_generated(term()) -> boolean().
is_generated(<<"cdktf-brokers.", _/binary>>) -> true;
is_generated(_) -> false.

-spec is_generated(binary(), map()) -> boolean().
is_generated(Kind, Item) ->
  (Kind =:= <<"policies">> orelse maps:get(<<"component">>, Item, none) =:= <<"operator_policy">>) andalso
    is_generated(maps:get(<<"name">>, Item, none)).

-spec live() -> items().
live() ->
  %% An export does not have internal exchanges.
  Exchanges = [
    (maps:from_list(Info))#{name => Name, vhost => Vhost, arguments => rabbit_misc:amqp_table(Arguments)}
    || Exchange <- rabbit_exchange:list(),
       [{name, {_, Vhost, _, Name}}, {arguments, Arguments} | Info] <-
         [rabbit_exchange:info(Exchange, [name, arguments, type, durable, auto_delete, internal])]],
  declared(plain((export(50))#{exchanges => Exchanges})).

%% In 3.10 and 4.0, an export crashes while an exchange is being deleted, as a federation link does when it starts.
-spec export(Retries :: non_neg_integer()) -> map().
export(Retries) ->
  try rabbit_definitions:all_definitions()
  catch error:_ when Retries > 0 -> timer:sleep(100), export(Retries - 1)
  end.

-spec id(binary(), map()) -> id().
id(<<"bindings">> = Kind, Item) ->
  {Kind, maps:merge(#{<<"arguments">> => []}, maps:with([<<"arguments">> | ?IDENTITY], Item))};
id(Kind, Item) -> {Kind, maps:with(?IDENTITY, Item)}.

%% An export has maps and lists of pairs, with atoms and strings. An empty one becomes a list.
-spec plain(term()) -> term().
plain(Map) when is_map(Map) -> plain(maps:to_list(Map));
plain([{_, _} | _] = Pairs) -> maps:from_list([{plain(Key), plain(Value)} || {Key, Value} <- Pairs]);
plain(List) when is_list(List) -> [plain(Each) || Each <- List];
plain(Atom) when is_atom(Atom), not is_boolean(Atom) -> atom_to_binary(Atom);
plain(Other) -> Other.

%% Lists the declared items that the broker does not have, and those that it has with other values.
%% A shovel that deletes itself after its work is never missing.
-spec differing(items(), items()) -> [{id(), missing | [{binary(), term(), term()}]}].
differing(Declared, Live) ->
  [{Id, How} || {{Kind, _} = Id, Item} <- lists:sort(maps:to_list(Declared)),
    How <- [case Live of #{Id := Own} -> changes(Kind, plain(Item), Own); _ -> missing end],
    How =/= [], not (How =:= missing andalso ends_itself(Item))].

%% Lists each differing member with the broker's value and the declared one.
-spec changes(binary(), map(), map()) -> [{binary(), term(), term()}].
changes(Kind, Item, Own) ->
  {Wanted, Held} = {compared(Kind, Item), compared(Kind, Own)},
  Keys = case is_fixed(Kind) of
    true -> maps:keys(maps:merge(Wanted, Held));
    false -> maps:keys(Wanted)
  end,
  [{Key, Has, Wants} || Key <- lists:sort(Keys),
    {Has, Wants} <- [{maps:get(Key, Held, none), maps:get(Key, Wanted, none)}], Has /= Wants] ++
  [{<<"password">>, none, none} || #{<<"name">> := Name, <<"password">> := Password} <- [Item],
    element(1, rabbit_auth_backend_internal:user_login_authentication(Name, [{password, Password}])) =/= ok].

-spec compared(binary(), map()) -> map().
compared(<<"users">>, #{<<"tags">> := Tags} = User) ->
  (maps:merge(maps:with([<<"password_hash">>], User), part(<<"limits">>, User)))#{
    <<"tags">> => lists:usort(Tags)};
compared(<<"queues">>, Queue) ->
  Members = maps:with([<<"durable">>, <<"auto_delete">>], Queue),
  maps:merge(Members#{<<"x-queue-type">> => <<"classic">>}, part(<<"arguments">>, Queue));
compared(<<"exchanges">>, Exchange) ->
  Members = maps:with([<<"type">>, <<"durable">>, <<"auto_delete">>, <<"internal">>], Exchange),
  %% An export omits `internal`.
  maps:merge(maps:merge(#{<<"internal">> => false}, Members), part(<<"arguments">>, Exchange));
compared(Kind, _) when Kind =:= <<"vhosts">>; Kind =:= <<"bindings">> -> #{};
compared(_, Item) -> Item.

-spec part(term(), map()) -> map().
part(Key, Item) -> case Item of #{Key := #{} = Part} -> Part; _ -> #{} end.

%% Returns whether items of a kind keep the values that they were created with.
-spec is_fixed(binary()) -> boolean().
is_fixed(Kind) -> Kind =:= <<"queues">> orelse Kind =:= <<"exchanges">>.

-spec ends_itself(map()) -> boolean().
ends_itself(#{<<"component">> := <<"shovel">>, <<"value">> := #{} = Value}) ->
  maps:values(maps:with([<<"src-delete-after">>, <<"delete-after">>], Value)) -- [<<"never">>] =/= [];
ends_itself(_) -> false.

%% Returns whether the declaration itself lets the broker delete an item.
-spec may_vanish(id(), items()) -> boolean().
may_vanish({<<"bindings">>, #{<<"vhost">> := Vhost, <<"destination_type">> := Type} = Binding}, Declared) ->
  Ends = [{<<"exchanges">>, <<"source">>}, {<<Type/binary, "s">>, <<"destination">>}],
  lists:any(fun(End) -> may_vanish(End, Declared) end,
    [{Kind, #{<<"vhost">> => Vhost, <<"name">> => maps:get(Key, Binding)}} || {Kind, Key} <- Ends]);
may_vanish(Id, Declared) ->
  case maps:get(Id, Declared, #{}) of
    #{<<"auto_delete">> := true} -> true;
    #{<<"durable">> := false} -> true;
    #{<<"arguments">> := #{<<"x-expires">> := _}} -> true;
    _ -> false
  end.

%% Names an item in messages.
-spec label(id()) -> unicode:chardata().
label({Kind, #{<<"vhost">> := Vhost} = Names}) ->
  [label({Kind, maps:remove(<<"vhost">>, Names)}), " in vhost ", Vhost];
label({<<"bindings">>, #{<<"source">> := Source, <<"destination">> := To, <<"routing_key">> := Key}}) ->
  ["binding of ", To, " to ", Source, " by ", rabbit_json:encode(Key)];
label({<<"permissions">>, #{<<"user">> := User}}) -> ["permission of user ", User];
label({<<"topic_permissions">>, #{<<"user">> := User, <<"exchange">> := Exchange}}) ->
  ["permission of user ", User, " on exchange ", Exchange];
label({<<"limits">>, #{<<"user">> := User, <<"name">> := Name}}) -> [Name, " of user ", User];
label({_, #{<<"component">> := Component, <<"name">> := Name}}) -> [Component, " ", Name];
label({<<"policies">>, #{<<"name">> := Name}}) -> ["policy ", Name];
label({<<"global_parameters">>, #{<<"name">> := Name}}) -> ["global parameter ", Name];
label({Kind, #{<<"name">> := Name}}) -> [binary:part(Kind, 0, byte_size(Kind) - 1), " ", Name].

%% Writes a value for a message.
-spec show(term()) -> binary().
show(none) -> <<"unset">>;
show(Value) -> iolist_to_binary(rabbit_json:encode(Value)).

%% Writes a line with fields; see `GroupSpec.driftCommand`.
-spec join_fields([unicode:chardata()]) -> unicode:chardata().
join_fields(Fields) ->
  lists:join("\t", [re:replace(Field, "\\p{Cc}", "?", [global, unicode, {return, binary}]) || Field <- Fields]).

%% Prints the first lines, because Cloud Assistant truncates long output.
-spec tell([unicode:chardata()]) -> term().
tell(Lines) ->
  [say("~ts", [Line]) || Line <- lists:sublist(Lines, ?MOST_LINES)],
  length(Lines) > ?MOST_LINES andalso say("and ~b more", [length(Lines) - ?MOST_LINES]).

%% Reads the records of managed objects. Each stack writes only its own, so no update is lost.
%% agent/records.ts reads the same global parameters:
%%
%%   cdktf_brokers_declared        the cluster's stack
%%   cdktf_brokers_declared_OWNER  a stack with `declareIn`
%%   cdktf_brokers_managed_OWNER   a stack with `fromAttributes`
%%   cdktf_brokers_managed         all such stacks that an earlier release has deployed last
-module(rabbitmq_owners).
-export([parameter/1, decode/1, all/0, others/1, with_other_stacks/2, planned/1, staying/1, list_unreadable/0]).
-import(rabbitmq_items, [declared/1]).

%% Names the record of the stack that has these definitions.
-spec parameter(rabbitmq_items:definitions()) -> atom().
parameter(#{<<"owner">> := #{<<"id">> := Id}}) -> binary_to_atom(<<"cdktf_brokers_declared_", Id/binary>>);
parameter(_) -> cdktf_brokers_declared.

%% Ignores the record of another cluster, which an import of its export brings along.
-spec decode(term()) -> {unicode:chardata(), rabbitmq_ledger:ledger() | none}.
decode(Value) ->
  Own = rabbit_nodes:persistent_cluster_id(),
  try binary_to_term(base64:decode(Value)) of
    {Own, Ledger} -> {"the cluster's stack", Ledger};
    {Own, Ledger, Stack} -> {["stack ", Stack], Ledger};
    _ -> {"", none}
  catch _:_ -> {"", none}
  end.

%% Maps each object that another stack declares to a description of that stack.
-spec others(rabbitmq_items:definitions()) -> #{rabbitmq_items:id() => unicode:chardata()}.
others(Definitions) -> owners(recorded(Definitions)).

%% Like `others`, but for every stack. No stack has an empty id.
-spec all() -> #{rabbitmq_items:id() => unicode:chardata()}.
all() -> others(#{<<"owner">> => #{<<"id">> => <<>>}}).

%% Adds what the app's other stacks declare in the code. The file of a stack with `declareIn` has that already.
-spec with_other_stacks(rabbitmq_items:definitions(), rabbitmq_node:context()) -> rabbitmq_items:definitions().
with_other_stacks(Definitions, #{other_stacks := [_ | _] = Path}) ->
  Definitions#{<<"otherStacks">> => element(2, rabbitmq_items:read(Path))};
with_other_stacks(Definitions, _) -> Definitions.

%% Like `others`, but for the code of the app's other stacks, which may not be deployed.
-spec planned(rabbitmq_items:definitions()) -> #{rabbitmq_items:id() => unicode:chardata()}.
planned(Definitions) -> owners(in_code(Definitions)).

%% Like `others`, but without the objects that a stack of the app has removed from its code since its last deploy.
-spec staying(rabbitmq_items:definitions()) -> #{rabbitmq_items:id() => unicode:chardata()}.
staying(Definitions) ->
  InCode = in_code(Definitions),
  owners([{Who, Ids -- (Ids -- proplists:get_value(hd(Who), InCode, Ids))} || {Who, Ids} <- recorded(Definitions)]).

%% Includes the vhosts of the objects, since deleting a vhost would delete them.
-spec owners([{unicode:chardata(), [rabbitmq_items:id()]}]) -> #{rabbitmq_items:id() => unicode:chardata()}.
owners(Stacks) ->
  maps:from_list([{Claimed, Who} || {Who, Ids} <- Stacks, {_, Names} = Id <- Ids,
    Claimed <- [Id | [{<<"vhosts">>, #{<<"name">> => Vhost}} || #{<<"vhost">> := Vhost} <- [Names]]]]).

-spec in_code(rabbitmq_items:definitions()) -> [{unicode:chardata(), [rabbitmq_items:id()]}].
in_code(Definitions) ->
  [{["stack ", Stack], ids(Entries)}
    || {Stack, Entries} <- maps:to_list(maps:get(<<"otherStacks">>, Definitions, #{}))].

-spec recorded(rabbitmq_items:definitions()) -> [{unicode:chardata(), [rabbitmq_items:id()]}].
recorded(Definitions) ->
  All = read_parameters(),
  [{[Who, [[" (record ", Name, ")"] || Name =/= <<"cdktf_brokers_declared">>]], Ids}
    || {Name, Value} <- maps:to_list(maps:remove(atom_to_binary(parameter(Definitions)), All)),
       {Who, Ids} <- records(Name, Value, All)].

-spec read_parameters() -> #{binary() => term()}.
read_parameters() ->
  maps:from_list([{rabbit_data_coercion:to_binary(proplists:get_value(name, Each)), proplists:get_value(value, Each)}
    || Each <- rabbit_runtime_parameters:list_global()]).

%% Names the records that cannot be read. Their stacks may declare any object.
-spec list_unreadable() -> [binary()].
list_unreadable() ->
  maps:keys(maps:filter(fun
    (<<"cdktf_brokers_declared", _/binary>>, Value) ->
      try not is_map(element(2, binary_to_term(base64:decode(Value)))) catch _:_ -> true end;
    (<<"cdktf_brokers_managed", _/binary>>, Value) -> not is_map(parse_json(Value));
    (_, _) -> false
  end, read_parameters())).

-spec records(binary(), term(), map()) -> [{unicode:chardata(), [rabbitmq_items:id()]}].
records(<<"cdktf_brokers_declared", _/binary>>, Value, _) ->
  [{Who, [Id || {Id, {_, Digest}} <- maps:to_list(Ledger), Digest =/= pending]}
    || {Who, #{} = Ledger} <- [decode(Value)]];
records(<<"cdktf_brokers_managed">>, Value, All) ->
  [{"another stack", ids(Entries)} || #{} = ByOwner <- [parse_json(Value)],
    {Owner, Entries} <- maps:to_list(ByOwner), not maps:is_key(<<"cdktf_brokers_managed_", Owner/binary>>, All)];
records(<<"cdktf_brokers_managed_", _/binary>>, Value, _) ->
  [{["stack ", Stack], ids(Entries)}
    || #{<<"stack">> := Stack, <<"entries">> := Entries} <- [parse_json(Value)]];
records(_, _, _) -> [].

-spec parse_json(term()) -> term().
parse_json(Value) -> try rabbit_json:decode(Value) catch _:_ -> invalid end.

-spec ids([map()]) -> [rabbitmq_items:id()].
ids(Entries) ->
  [Id || #{<<"path">> := [Collection | Path]} = Entry <- Entries, not maps:is_key(<<"isRemoved">>, Entry),
    {Kind, Names} <- [names(Collection, Path)],
    Id <- maps:keys(declared(#{Kind => [maps:merge(Names, maps:get(<<"binding">>, Entry, #{}))]}))].

%% Reads a path of the management API.
-spec names(binary(), [binary()]) -> {binary(), map()}.
names(<<"bindings">> = Kind, [Vhost, _, Source, Type, To]) ->
  {Kind, #{vhost => Vhost, source => Source, destination => To,
    destination_type => case Type of <<"q">> -> queue; _ -> exchange end}};
names(<<"parameters">> = Kind, [Component, Vhost, Name]) ->
  {Kind, #{component => Component, vhost => Vhost, name => Name}};
names(<<"topic-permissions">>, [Vhost, User, Exchange]) ->
  {<<"topic_permissions">>, #{vhost => Vhost, user => User, exchange => Exchange}};
names(<<"permissions">> = Kind, [Vhost, User]) -> {Kind, #{vhost => Vhost, user => User}};
names(<<"user-limits">>, [User, Name]) -> {<<"limits">>, #{user => User, name => Name}};
names(<<"global-parameters">>, [Name]) -> {<<"global_parameters">>, #{name => Name}};
names(Kind, [Vhost, Name]) -> {Kind, #{vhost => Vhost, name => Name}};
names(Kind, [Name]) -> {Kind, #{name => Name}}.

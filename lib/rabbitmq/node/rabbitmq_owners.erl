%% Reads the records of managed objects. Each stack writes only its own, so no update is lost.
%% agent/records.ts reads the same global parameters:
%%
%%   cdktf_brokers_declared        the cluster's stack
%%   cdktf_brokers_declared_OWNER  a stack with `declareIn`
%%   cdktf_brokers_managed_OWNER   a stack with `fromAttributes`
%%   cdktf_brokers_managed         all such stacks that an earlier release has deployed last
-module(rabbitmq_owners).
-export([parameter/1, decode/1, others/1]).
-import(rabbitmq_items, [declared/1]).

%% Names the record of the stack that has these definitions.
-spec parameter(rabbitmq_items:definitions()) -> atom().
parameter(#{<<"owner">> := #{<<"id">> := Id}}) -> binary_to_atom(<<"cdktf_brokers_declared_", Id/binary>>);
parameter(_) -> cdktf_brokers_declared.

%% Ignores the record of another cluster, which an import of its export brings along.
-spec decode(term()) -> {unicode:chardata(), rabbitmq_ledger:ledger() | none}.
decode(Value) ->
  Own = rabbit_nodes:persistent_cluster_id(),
  case catch binary_to_term(base64:decode(Value)) of
    {Own, Ledger} -> {"the cluster's stack", Ledger};
    {Own, Ledger, Stack} -> {["stack ", Stack], Ledger};
    _ -> {"", none}
  end.

%% Maps each object that another stack declares to a description of that stack.
%% Includes the vhosts of these objects, since deleting a vhost would delete them.
-spec others(rabbitmq_items:definitions()) -> #{rabbitmq_items:id() => unicode:chardata()}.
others(Definitions) ->
  All = maps:from_list([{rabbit_data_coercion:to_binary(proplists:get_value(name, Each)),
    proplists:get_value(value, Each)} || Each <- rabbit_runtime_parameters:list_global()]),
  maps:from_list([{Claimed, [Who, [[" (record ", Name, ")"] || Name =/= <<"cdktf_brokers_declared">>]]}
    || {Name, Value} <- maps:to_list(maps:remove(atom_to_binary(parameter(Definitions)), All)),
       {Who, Ids} <- records(Name, Value, All), {_, Names} = Id <- Ids,
       Claimed <- [Id | [{<<"vhosts">>, #{<<"name">> => Vhost}} || #{<<"vhost">> := Vhost} <- [Names]]]]).

-spec records(binary(), term(), map()) -> [{unicode:chardata(), [rabbitmq_items:id()]}].
records(<<"cdktf_brokers_declared", _/binary>>, Value, _) ->
  [{Who, maps:keys(Ledger)} || {Who, #{} = Ledger} <- [decode(Value)]];
records(<<"cdktf_brokers_managed">>, Value, All) ->
  [{"another stack", ids(Entries)} || #{} = ByOwner <- [catch rabbit_json:decode(Value)],
    {Owner, Entries} <- maps:to_list(ByOwner), not maps:is_key(<<"cdktf_brokers_managed_", Owner/binary>>, All)];
records(<<"cdktf_brokers_managed_", _/binary>>, Value, _) ->
  [{["stack ", Stack], ids(Entries)}
    || #{<<"stack">> := Stack, <<"entries">> := Entries} <- [catch rabbit_json:decode(Value)]];
records(_, _, _) -> [].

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

%% Records in the cluster which objects the stack manages, so that a deploy finds those that were removed from
%% the code.
%%
%% An object is recorded before it is created. Its record is removed only once all hosts are healthy. A deploy
%% that is interrupted, or that misses a host, therefore loses track of nothing.
-module(rabbitmq_ledger).
-export([ledger/2, read/0, write/1, entries/1, left/2]).
-export_type([ledger/0]).
-import(rabbitmq_items, [declared/1, is_fixed/1]).

%% `BROKER_PARAMETERS` reserves the name.
-define(PARAMETER, cdktf_brokers_declared).
%% Holds the definitions of a release that kept no record; see `rabbitmq-remember`.
-define(PREVIOUS, "/var/lib/rabbitmq/former-definitions.json").

%% Holds for each item its removal policy, and a digest of what cannot change.
-type ledger() :: #{rabbitmq_items:id() => {retain | delete, non_neg_integer()}}.

%% Starts the record of a cluster that has none.
-spec ledger([], rabbitmq_node:context()) -> term().
ledger([], _) -> stored() =:= none andalso write(read()).

-spec read() -> ledger().
read() ->
  case {stored(), filelib:file_size(?PREVIOUS)} of
    {none, 0} -> #{};
    {none, _} ->
      Previous = entries(declared(element(2, rabbitmq_items:read(?PREVIOUS)))),
      maps:map(fun({Kind, _}, {_, Digest}) -> {policy(Kind, #{}), Digest} end, Previous);
    {Ledger, _} -> Ledger
  end.

%% Ignores the record of another cluster, which an import of its export brings along.
-spec stored() -> ledger() | none.
stored() ->
  Own = rabbit_nodes:persistent_cluster_id(),
  try binary_to_term(base64:decode(rabbit_runtime_parameters:value_global(?PARAMETER))) of
    {Own, Ledger} -> Ledger;
    _ -> none
  catch error:_ -> none
  end.

-spec write(ledger()) -> term().
write(Ledger) ->
  Text = base64:encode(term_to_binary({rabbit_nodes:persistent_cluster_id(), Ledger}, [compressed])),
  stored() =:= Ledger orelse (ok = rabbit_runtime_parameters:set_global(?PARAMETER, Text, <<"cdktf-brokers">>)).

-spec entries(rabbitmq_items:items()) -> ledger().
entries(Declared) ->
  Limits = [{{<<"limits">>, #{<<"user">> => User, <<"name">> => Name}}, {delete, 0}}
    || #{<<"name">> := User, <<"limits">> := #{} = Own} <- maps:values(Declared), Name <- maps:keys(Own)],
  maps:merge(maps:from_list(Limits),
    maps:map(fun({Kind, _}, Item) -> {policy(Kind, Item), digest(Kind, Item)} end, Declared)).

-spec policy(binary(), map()) -> retain | delete.
policy(_, #{<<"removalPolicy">> := <<"delete">>}) -> delete;
policy(Kind, _) -> case Kind =:= <<"vhosts">> orelse is_fixed(Kind) of true -> retain; false -> delete end.

-spec digest(binary(), map()) -> non_neg_integer().
digest(Kind, Item) ->
  case is_fixed(Kind) of true -> erlang:phash2(maps:remove(<<"removalPolicy">>, Item)); false -> 0 end.

%% Lists what was removed from the code, each with its policy. The administrator keeps access to a retained
%% vhost.
-spec left(ledger(), rabbitmq_items:definitions()) -> [{rabbitmq_items:id(), retain | delete}].
left(Ledger, Definitions) ->
  Administrator = [Name || #{<<"users">> := [#{<<"name">> := Name} | _]} <- [Definitions]],
  Gone = maps:without(maps:keys(entries(declared(Definitions))), Ledger),
  [{Id, Policy} || {{Kind, Names} = Id, {Policy, _}} <- lists:sort(maps:to_list(Gone)),
    Kind =/= <<"permissions">> orelse [maps:get(<<"user">>, Names)] =/= Administrator].

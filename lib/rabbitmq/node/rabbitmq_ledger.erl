%% Keeps a list in the cluster of what the stack has declared, so that a deploy finds what has left the code.
%%
%% A deploy writes new entries before it makes their items, and strikes entries only once all hosts serve.
%% A deploy that is killed, or that misses a host, thus forgets nothing.
-module(rabbitmq_ledger).
-export([ledger/2, read/0, write/1, entries/1, left/2]).
-export_type([ledger/0]).
-import(rabbitmq_items, [declared/1, is_fixed/1]).

%% `BROKER_PARAMETERS` reserves the name.
-define(PARAMETER, cdktf_brokers_declared).
%% Has the definitions of a release without a ledger; see `rabbitmq-remember`.
-define(FORMER, "/var/lib/rabbitmq/former-definitions.json").

%% Has for each item what becomes of it when it leaves the code, and a digest of what cannot change.
-type ledger() :: #{rabbitmq_items:id() => {retain | delete, non_neg_integer()}}.

%% Starts the ledger of a cluster that has none.
-spec ledger([], rabbitmq_node:context()) -> term().
ledger([], _) -> stored() =:= none andalso write(read()).

-spec read() -> ledger().
read() ->
  case {stored(), filelib:file_size(?FORMER)} of
    {none, 0} -> #{};
    {none, _} ->
      Former = entries(declared(element(2, rabbitmq_items:read(?FORMER)))),
      maps:map(fun({Kind, _}, {_, Digest}) -> {policy(Kind, #{}), Digest} end, Former);
    {Ledger, _} -> Ledger
  end.

%% Ignores the ledger of another cluster, which an import of its export brings along.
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

%% Lists what has left the code, each with its policy. The administrator keeps the way into a kept vhost.
-spec left(ledger(), rabbitmq_items:definitions()) -> [{rabbitmq_items:id(), retain | delete}].
left(Ledger, Definitions) ->
  Administrator = [Name || #{<<"users">> := [#{<<"name">> := Name} | _]} <- [Definitions]],
  Gone = maps:without(maps:keys(entries(declared(Definitions))), Ledger),
  [{Id, Policy} || {{Kind, Names} = Id, {Policy, _}} <- lists:sort(maps:to_list(Gone)),
    Kind =/= <<"permissions">> orelse [maps:get(<<"user">>, Names)] =/= Administrator].

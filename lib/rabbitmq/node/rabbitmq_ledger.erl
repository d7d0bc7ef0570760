%% Records in the cluster which objects the stack manages, so that a deploy finds those that were removed from
%% the code.
%%
%% An object is recorded before it is created. Its record is removed only once all hosts are healthy. A deploy
%% that is interrupted, or that misses a host, therefore loses track of nothing.
-module(rabbitmq_ledger).
-export([read/1, stored/1, write/2, extend/2, entries/1, digest/2, left/2, handed_over/2, pending/2]).
-export_type([ledger/0]).
-import(rabbitmq_items, [declared/1, is_fixed/1]).
-import(rabbitmq_owners, [parameter/1, decode/1, others/1, planned/1]).

-define(ACTOR, <<"cdktf-brokers">>).
%% Holds the definitions of a release that kept no record; see `rabbitmq-migrate`.
-define(PREVIOUS, "/var/lib/rabbitmq/former-definitions.json").

%% Holds for each item its removal policy, and a digest of what cannot change or of a password; see also `pending`.
-type ledger() :: #{rabbitmq_items:id() => {retain | delete, non_neg_integer() | pending}}.

%% Reads the record of the stack that has these definitions.
-spec read(rabbitmq_items:definitions()) -> ledger().
read(Definitions) ->
  case {stored(Definitions), filelib:file_size(?PREVIOUS)} of
    {none, Size} when Size =:= 0; is_map_key(<<"owner">>, Definitions) -> #{};
    {none, _} ->
      Previous = entries(declared(element(2, rabbitmq_items:read(?PREVIOUS)))),
      maps:map(fun({Kind, _}, {_, Digest}) -> {policy(Kind, #{}), Digest} end, Previous);
    {Ledger, _} -> Ledger
  end.

-spec stored(rabbitmq_items:definitions()) -> ledger() | none.
stored(Definitions) -> element(2, decode(rabbit_runtime_parameters:value_global(parameter(Definitions)))).

-spec write(rabbitmq_items:definitions(), ledger()) -> term().
write(#{<<"owner">> := _} = Definitions, Ledger) when map_size(Ledger) =:= 0 ->
  stored(Definitions) =:= none orelse rabbit_runtime_parameters:clear_global(parameter(Definitions), ?ACTOR);
write(Definitions, Ledger) ->
  Stack = [Name || #{<<"owner">> := #{<<"stack">> := Name}} <- [Definitions]],
  Record = list_to_tuple([rabbit_nodes:persistent_cluster_id(), Ledger | Stack]),
  Text = base64:encode(term_to_binary(Record, [compressed])),
  stored(Definitions) =:= Ledger orelse
    (ok = rabbit_runtime_parameters:set_global(parameter(Definitions), Text, ?ACTOR)).

%% Records the declared items before an import. A password is recorded only once it applies.
-spec extend(rabbitmq_items:definitions(), ledger()) -> term().
extend(Definitions, Ledger) ->
  write(Definitions, maps:merge(Ledger, maps:map(
    fun({<<"users">>, _} = Id, {Policy, _}) -> {Policy, read_digest(Id, Ledger)}; (_, Entry) -> Entry end,
    entries(declared(Definitions))))).

-spec read_digest(rabbitmq_items:id(), ledger()) -> non_neg_integer().
read_digest(Id, Ledger) -> case Ledger of #{Id := {_, Digest}} when is_integer(Digest) -> Digest; _ -> 0 end.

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
digest(<<"users">>, User) ->
  %% A policymaker can read the record, but cannot test guesses against it without the cookie.
  Login = [[maps:get(Key, User, <<>>), 0] || Key <- [<<"name">>, <<"password">>, <<"password_hash">>]],
  erlang:phash2(crypto:mac(hmac, sha256, atom_to_binary(erlang:get_cookie()), Login));
digest(Kind, Item) ->
  case is_fixed(Kind) of true -> erlang:phash2(maps:remove(<<"removalPolicy">>, Item)); false -> 0 end.

%% Lists what was removed from the code and is declared by no other stack, each with its policy.
-spec left(ledger(), rabbitmq_items:definitions()) -> [{rabbitmq_items:id(), retain | delete}].
left(Ledger, Definitions) ->
  Others = maps:merge(planned(Definitions), others(Definitions)),
  [Each || {Id, _} = Each <- removed(Ledger, Definitions), not maps:is_key(Id, Others)].

%% Lists the rest of what was removed from the code, each with a stack that declares it.
-spec handed_over(ledger(), rabbitmq_items:definitions()) -> [{rabbitmq_items:id(), unicode:chardata()}].
handed_over(Ledger, Definitions) ->
  Others = maps:merge(planned(Definitions), others(Definitions)),
  [{Id, Who} || {Id, _} <- removed(Ledger, Definitions), #{Id := Who} <- [Others]].

%% Returns the entries of the objects that are kept for a stack which has not deployed them. They let this stack
%% remove the access if that never happens. Other stacks ignore them.
%% Data is retained: the other stack may deploy and remove it meanwhile, with another removal policy.
-spec pending(ledger(), rabbitmq_items:definitions()) -> ledger().
pending(Ledger, Definitions) ->
  Others = others(Definitions),
  maps:from_list([{Id, {policy(Kind, #{}), pending}}
    || {{Kind, _} = Id, _} <- handed_over(Ledger, Definitions), not maps:is_key(Id, Others)]).

%% The administrator keeps access to a retained vhost.
-spec removed(ledger(), rabbitmq_items:definitions()) -> [{rabbitmq_items:id(), retain | delete}].
removed(Ledger, Definitions) ->
  Administrator = administrator(Definitions),
  Gone = maps:without(maps:keys(entries(declared(Definitions))), Ledger),
  [{Id, Policy} || {{Kind, Names} = Id, {Policy, _}} <- lists:sort(maps:to_list(Gone)),
    Kind =/= <<"permissions">> orelse [maps:get(<<"user">>, Names)] =/= Administrator].

-spec administrator(rabbitmq_items:definitions()) -> [binary()].
administrator(#{<<"owner">> := _}) ->
  administrator(element(2, rabbitmq_items:read("/etc/rabbitmq/definitions.json")));
administrator(Definitions) -> [Name || #{<<"users">> := [#{<<"name">> := Name} | _]} <- [Definitions]].

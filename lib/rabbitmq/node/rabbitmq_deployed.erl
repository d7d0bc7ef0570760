%% Records what was last deployed, which tells a change in the code from a change by hand.
%%
%% Each policy has a global parameter of its own. So it can move between stacks, and parallel deploys lose no
%% update. agent/deployed-policies.ts uses the same parameters.
-module(rabbitmq_deployed).
-export([is_taken/1, has_imported/0, is_unfinished/0, mark_import/1, is_policy/1, list_policies/1,
  read_policy/1, read_policies/3, write_policies/1, forget_policies/1]).
-export_type([fields/0, policies/0]).
-import(rabbitmq_items, [plain/1, part/2]).

-define(ACTOR, <<"cdktf-brokers">>).
%% The global parameter with the digest of the last whole import. `BROKER_PARAMETERS` reserves the name.
-define(IMPORTED, cdktf_brokers_imported).

%% The keys of a policy's definition, together with `pattern`, `apply-to` and `priority`.
-type fields() :: #{binary() => term()}.
%% Policies and operator policies.
-type policies() :: #{rabbitmq_items:id() => fields()}.

%% Returns whether the last import has applied this file.
-spec is_taken(binary()) -> boolean().
is_taken(Text) -> rabbit_runtime_parameters:value_global(?IMPORTED) =:= digest(Text).

-spec has_imported() -> boolean().
has_imported() -> is_binary(rabbit_runtime_parameters:value_global(?IMPORTED)).

-spec is_unfinished() -> boolean().
is_unfinished() -> rabbit_runtime_parameters:value_global(?IMPORTED) =:= <<"unfinished">>.

-spec mark_import(unfinished | binary()) -> ok.
mark_import(unfinished) -> set(?IMPORTED, <<"unfinished">>);
mark_import(Text) -> set(?IMPORTED, digest(Text)).

-spec digest(binary()) -> binary().
digest(Text) -> base64:encode(crypto:hash(sha256, Text)).

-spec is_policy(rabbitmq_items:id()) -> boolean().
is_policy({_, #{<<"component">> := Component}}) -> Component =:= <<"operator_policy">>;
is_policy({Kind, _}) -> Kind =:= <<"policies">>.

-spec list_policies(rabbitmq_items:items()) -> policies().
list_policies(Items) ->
  maps:from_list([{Id, (part(<<"definition">>, Policy))#{<<"pattern">> => Pattern,
      <<"apply-to">> => maps:get(<<"apply-to">>, Policy, <<"all">>),
      <<"priority">> => maps:get(<<"priority">>, Policy, 0)}}
    || {Id, Item} <- maps:to_list(Items), is_policy(Id),
       #{<<"pattern">> := Pattern} = Policy <- [plain(maps:get(<<"value">>, Item, Item))]]).

%% Returns the last deployed fields of the declared policies. A new policy has none.
%% One that an earlier release has deployed without a record counts as unchanged.
-spec read_policies(rabbitmq_items:items(), rabbitmq_items:items(), rabbitmq_ledger:ledger()) -> policies().
read_policies(Declared, Live, Ledger) ->
  maps:map(fun(Id, InCode) ->
    case read_policy(Id) of
      #{} = Fields when is_map_key(Id, Ledger); is_map_key(Id, Live) -> Fields;
      none when is_map_key(Id, Ledger) -> InCode;
      _ -> #{}
    end
  end, list_policies(Declared)).

-spec write_policies(policies()) -> term().
write_policies(Policies) ->
  [set(parameter(Id), iolist_to_binary(rabbit_json:encode(Fields)))
    || {Id, Fields} <- maps:to_list(Policies), read_policy(Id) /= Fields].

-spec forget_policies([rabbitmq_items:id()]) -> term().
forget_policies(Ids) ->
  [rabbit_runtime_parameters:clear_global(parameter(Id), ?ACTOR) || Id <- Ids, is_policy(Id), read_policy(Id) =/= none].

-spec read_policy(rabbitmq_items:id()) -> fields() | none.
read_policy(Id) ->
  Value = rabbit_runtime_parameters:value_global(parameter(Id)),
  try #{} = rabbit_json:decode(Value) catch error:_ -> none end.

-spec set(atom(), binary()) -> ok.
set(Name, Value) -> ok = rabbit_runtime_parameters:set_global(Name, Value, ?ACTOR).

-spec parameter(rabbitmq_items:id()) -> atom().
parameter({Kind, #{<<"vhost">> := Vhost, <<"name">> := Name}}) ->
  <<Number:64, _/binary>> = crypto:hash(sha256, [Kind, 0, Vhost, 0, Name]),
  list_to_atom("cdktf_brokers_policy_" ++ integer_to_list(Number)).

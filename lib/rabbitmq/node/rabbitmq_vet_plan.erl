%% Runs the checks of `rabbitmq_vet` for a plan, which knows no new secret and no Terraform expression.
-module(rabbitmq_vet_plan).
-export([vet_plan/2, assert_known_possible/3, has_unknown/1]).
-import(rabbitmq_items, [declared/1]).
-import(rabbitmq_owners, [with_other_stacks/2]).
-import(rabbitmq_deployed, [is_policy/1]).
-import(rabbitmq_vet, [assert_possible/3, assert_links_removable/3]).

%% See `UNKNOWN` in rollout/agent/request.ts. The second form is that of a password in a URI.
-define(UNKNOWN, [<<"(known after apply)">>, <<"%28known%20after%20apply%29">>]).

%% Checks the definitions in the file `Path`.
-spec vet_plan([string()], rabbitmq_node:context()) -> term().
vet_plan([Path], Context) ->
  Definitions = with_other_stacks(element(2, rabbitmq_items:read(Path)), Context),
  rabbit:is_running() andalso begin
    Live = rabbitmq_items:live(),
    assert_known_possible(Definitions, Live, rabbitmq_ledger:read(Definitions)),
    has_unknown(maps:with([<<"parameters">>, <<"policies">>], Definitions)) orelse
      assert_links_removable(Definitions, Live, Path)
  end.

%% Leaves out the items with unknown values. One such policy may apply to any queue, so no policy is checked then.
-spec assert_known_possible(rabbitmq_items:definitions(), rabbitmq_items:items(), rabbitmq_ledger:ledger()) -> term().
assert_known_possible(Definitions, Live, Ledger) ->
  SkipsPolicies = has_unknown(maps:filter(fun(Id, _) -> is_policy(Id) end, declared(Definitions))),
  IsSkipped = fun(Id) -> SkipsPolicies andalso is_policy(Id) end,
  Known = maps:map(fun
    (Kind, Items) when is_list(Items) ->
      [Item || Item <- Items, not has_unknown(Item), not lists:any(IsSkipped, maps:keys(declared(#{Kind => [Item]})))];
    (_, Other) -> Other
  end, Definitions),
  assert_possible(Known, Live, maps:filter(fun(Id, _) -> not IsSkipped(Id) end, Ledger)).

-spec has_unknown(term()) -> boolean().
has_unknown(Term) -> binary:match(term_to_binary(Term), ?UNKNOWN) =/= nomatch.

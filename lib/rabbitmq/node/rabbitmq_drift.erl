%% Reports how the broker differs from its definitions.
-module(rabbitmq_drift).
-export([drift/2, report/1, surplus/2, told/1]).
-import(rabbitmq_items, [declared/1, differing/2, is_fixed/1, may_vanish/2, label/1, tell/1]).
-import(rabbitmq_vet, [stuck/2]).
-import(rabbitmq_ledger, [left/2]).
-import(rabbitmq_owners, [others/1, planned/1, with_other_stacks/2]).

-spec drift([], rabbitmq_node:context()) -> term().
drift([], Context) ->
  report(with_other_stacks(element(2, rabbitmq_items:read("/etc/rabbitmq/definitions.json")), Context)).

-spec report(rabbitmq_items:definitions()) -> term().
report(Definitions) ->
  {Declared, Live} = {declared(Definitions), rabbitmq_items:live()},
  Left = [Id || {Id, delete} <- left(rabbitmq_ledger:read(Definitions), Definitions), maps:is_key(Id, Live)],
  tell([told(Each) || {Id, How} = Each <- differing(Declared, Live),
      How =/= missing orelse not may_vanish(Id, Declared)] ++
    [[label(Id), " is not declared"] || Id <- lists:usort(Left ++ surplus(Definitions, Live))]).

%% Lists the permissions that a declared user was given by hand in a declared vhost.
-spec surplus(rabbitmq_items:definitions(), rabbitmq_items:items()) -> [rabbitmq_items:id()].
surplus(Definitions, Live) ->
  Declared = declared(Definitions),
  Known = maps:merge(others(Definitions), Declared),
  %% Other stacks use the vhosts of the cluster without declaring them.
  Vhosts = case Definitions of #{<<"owner">> := _} -> Known; _ -> Declared end,
  Unplanned = maps:without(maps:keys(planned(Definitions)), Live),
  Has = fun(Kind, Name, Items) -> maps:is_key({Kind, #{<<"name">> => Name}}, Items) end,
  [Id || {<<"permissions">>, #{<<"user">> := User, <<"vhost">> := Vhost}} = Id <- lists:sort(maps:keys(Unplanned)),
    not maps:is_key(Id, Known), Has(<<"users">>, User, Declared), Has(<<"vhosts">>, Vhost, Vhosts)].

%% Names only the members that differ, since the values of a user or a link may be secret.
-spec told({rabbitmq_items:id(), missing | [{binary(), term(), term()}]}) -> unicode:chardata().
told({Id, missing}) -> [label(Id), " is missing"];
told({{Kind, _} = Id, Changes}) ->
  case is_fixed(Kind) of
    true -> stuck(Id, Changes);
    false -> [label(Id), " differs in ", lists:join(", ", [Key || {Key, _, _} <- Changes])]
  end.

%% Rejects definitions that would implicitly make a queue drop messages sooner.
%%
%% A queue follows one policy, and an import replaces a policy whole. So the queue may lose a key that kept
%% its messages, or fall to a policy with limits that nobody declared.
%% agent/unset-options.ts has the same rules.
-module(rabbitmq_omissions).
-export([check/2, drops_sooner/3]).
-import(rabbitmq_node, [fail/3, name_of/1]).
-import(rabbitmq_items, [is_generated/1]).

-define(LIMITS, [<<"message-ttl">>, <<"expires">>, <<"max-length">>, <<"max-length-bytes">>, <<"max-age">>]).
-define(MOST_TOLD, 5).

-type policy() :: proplists:proplist().
-type settings() :: #{binary() => term()}.

%% `Leaving` has the policies that the deploy removes.
-spec check(map(), [rabbitmq_items:id()]) -> true.
check(Definitions, Leaving) ->
  Declared = [policy(Item) || Item <- maps:get(<<"policies">>, Definitions, [])],
  Operators = [policy(maps:merge(Item, Value))
    || #{<<"component">> := <<"operator_policy">>, <<"value">> := Value} = Item
         <- maps:get(<<"parameters">>, Definitions, [])],
  Before = [marked(rabbit_policy:list(), <<"policies">>, Leaving),
    marked(rabbit_policy:list_op(), <<"parameters">>, Leaving)],
  After = lists:zipwith(fun imported/2, Before, [Declared, Operators]),
  Found = [{Problem, name_of(Queue)}
    || After =/= Before, Vhost <- rabbit_vhost:list_names(),
       Queue <- rabbit_amqqueue:list(Vhost) ++ rabbit_amqqueue:list_down(Vhost),
       Problem <- problems(Queue, followed(Queue, Before), followed(Queue, After))],
  Told = [told(Problem, proplists:get_all_values(Problem, Found))
    || Problem <- lists:sublist(lists:usort([Each || {Each, _} <- Found]), ?MOST_TOLD)],
  Told =:= [] orelse
    fail(3, "the policy change would drop messages sooner: ~ts", [lists:join("; ", Told)]).

%% Returns whether other policies would make a queue drop messages sooner, implicitly or by their own values.
%% A lower length counts with `reject-publish` too: dead letters and unconfirmed messages would be lost.
-spec drops_sooner(rabbitmq_node:queue(), [[policy()]], [[policy()]]) -> boolean().
drops_sooner(Queue, LevelsBefore, LevelsAfter) ->
  {Before, After} = {followed(Queue, LevelsBefore), followed(Queue, LevelsAfter)},
  Loses = fun(Key) ->
    [Had, Has] = [keeps(Key, hd(list_values(Key, Queue, Each) ++ [<<"drop-head">>]),
      maps:merge(arguments(Queue), settings(After))) || Each <- [Before, After]],
    Had andalso not Has
  end,
  Falls = fun(Key) -> find_limit(Key, Queue, After) < find_limit(Key, Queue, Before) end,
  lists:any(Falls, [<<"delivery-limit">> | ?LIMITS]) orelse
    lists:any(Loses, [<<"overflow">>, <<"dead-letter-strategy">>]) orelse problems(Queue, Before, After) =/= [].

%% Lists the values that a queue gets for a key, by precedence; see `lifetimeOf` in declarations/lifetime.ts.
-spec list_values(binary(), rabbitmq_node:queue(), [policy()]) -> [term()].
list_values(Key, Queue, [Policy, Operator]) ->
  OfPolicies = [settings([Operator]), settings([Policy])],
  Sources = case {Key, amqqueue:get_type(Queue)} of
    {<<"overflow">>, rabbit_quorum_queue} -> OfPolicies ++ [arguments(Queue)];
    _ -> [arguments(Queue) | OfPolicies]
  end,
  [Value || #{Key := Value} <- Sources].

%% The lowest value counts. An atom is greater than any number.
-spec find_limit(binary(), rabbitmq_node:queue(), [policy()]) -> number() | unlimited.
find_limit(Key, Queue, Policies) ->
  Values = case {list_values(Key, Queue, Policies), Key} of
    {Given, <<"max-age">>} -> [rabbit_amqqueue:check_max_age(Age) || Age <- Given];
    {Given, _} -> Given
  end,
  lists:min([unlimited | [Value || Value <- Values, Value >= 0]]).

-spec arguments(rabbitmq_node:queue()) -> settings().
arguments(Queue) -> maps:from_list([{Key, Value} || {<<"x-", Key/binary>>, _, Value} <- amqqueue:get_arguments(Queue)]).

-spec policy(map()) -> policy().
policy(Item) ->
  [{declared, true}, {definition, maps:to_list(maps:get(<<"definition">>, Item))},
    {'apply-to', maps:get(<<"apply-to">>, Item, <<"all">>)}, {priority, maps:get(<<"priority">>, Item, 0)}
    | [{Key, maps:get(atom_to_binary(Key), Item)} || Key <- [vhost, name, pattern]]].

-spec marked([policy()], binary(), [rabbitmq_items:id()]) -> [policy()].
marked(Live, Kind, Leaving) ->
  Ids = [{Vhost, Name} || {Own, #{<<"vhost">> := Vhost, <<"name">> := Name}} <- Leaving, Own =:= Kind],
  [[{leaving, lists:member({proplists:get_value(vhost, Policy), name(Policy)}, Ids)} | Policy]
    || Policy <- Live, not is_generated(name(Policy))].

-spec leaves(policy()) -> boolean().
leaves(Policy) -> proplists:get_bool(leaving, Policy).

%% Keeps the order, which decides between policies with the same priority.
-spec imported([policy()], [policy()]) -> [policy()].
imported(Live, Declared) ->
  Id = fun(Policy) -> {proplists:get_value(vhost, Policy), name(Policy)} end,
  ById = maps:from_list([{Id(Policy), Policy} || Policy <- Declared]),
  [maps:get(Id(Policy), ById, Policy) || Policy <- Live, not leaves(Policy)] ++
    maps:values(maps:without([Id(Policy) || Policy <- Live], ById)).

%% Finds the policy and the operator policy of a queue. A missing one is empty.
-spec followed(rabbitmq_node:queue(), [[policy()]]) -> [policy()].
followed(Queue, Levels) -> [hd(rabbit_policy:match_all(Queue, Policies) ++ [[]]) || Policies <- Levels].

-spec name(policy()) -> binary() | undefined.
name(Policy) -> proplists:get_value(name, Policy).

-spec settings([policy()]) -> settings().
settings(Policies) ->
  %% The broker keeps the definition of an imported operator policy as a map.
  maps:from_list([Pair
    || Policy <- Policies,
       Pair <- rabbit_data_coercion:to_proplist(proplists:get_value(definition, Policy, []))]).

-spec problems(rabbitmq_node:queue(), [policy()], [policy()]) -> [tuple()].
problems(Queue, Before, After) ->
  Next = maps:merge(arguments(Queue), settings(After)),
  Pairs = lists:zip(Before, After),
  IsLimited = maps:with(?LIMITS, Next) =/= #{},
  [case leaves(Old) of
      true -> {removed, Key, Value, name(Old)};
      false -> {lost, Key, Value, name(case proplists:is_defined(declared, New) of true -> New; false -> Old end)}
    end
    || {Old, New} <- Pairs, {Key, Value} <- maps:to_list(settings([Old])),
       not maps:is_key(Key, Next), keeps(Key, Value, Next),
       %% Removing a whole policy says that its dead letters are no longer wanted, unless a limit makes them.
       IsLimited orelse not leaves(Old)] ++
  [case leaves(Old) of
      true -> {exposed, Key, Value, name(Old)};
      false -> {inherited, Key, Value, name(New)}
    end
    || {Old, New} <- Pairs, name(New) =/= name(Old), leaves(Old) orelse not proplists:is_defined(declared, New),
       {Key, Value} <- maps:to_list(maps:with(?LIMITS, settings([New]))),
       is_shorter(Value, maps:get(Key, settings(Before), none))].

%% Returns whether the default of a key would drop messages that `Value` keeps.
-spec keeps(binary(), term(), settings()) -> boolean().
keeps(<<"overflow">>, Value, Next) ->
  Value =/= <<"drop-head">> andalso
    maps:with([<<"max-length">>, <<"max-length-bytes">>, <<"dead-letter-strategy">>], Next) =/= #{};
keeps(<<"dead-letter-strategy">>, Value, _) -> Value =:= <<"at-least-once">>;
keeps(Key, _, _) -> lists:member(Key, [<<"dead-letter-exchange">>, <<"dead-letter-routing-key">>]).

-spec is_shorter(term(), term()) -> boolean().
is_shorter(_, none) -> true;
is_shorter(Age, Previous) when is_binary(Age) ->
  rabbit_amqqueue:check_max_age(Age) < rabbit_amqqueue:check_max_age(Previous);
is_shorter(Limit, Previous) -> Limit < Previous.

-spec told(tuple(), [unicode:chardata(), ...]) -> unicode:chardata().
told({Kind, Key, Value, Policy}, [Queue | Others]) ->
  Line = [$', Key, "': ", rabbit_json:encode(Value)],
  Queues = ["queue ", Queue | [[" and ", integer_to_list(length(Others)), " more"] || Others =/= []]],
  case Kind of
    lost ->
      [Queues, " would lose a key: add ", Line, " to policy ", Policy,
        ", or remove the key with rabbitmqctl set_policy first"];
    removed ->
      [Queues, " would lose ", Line, " with policy ", Policy,
        ": keep the policy, or remove it with rabbitmqctl clear_policy first"];
    exposed ->
      [Queues, " would get ", Line, " from another policy without policy ", Policy,
        ": keep the policy, or remove it with rabbitmqctl clear_policy first"];
    inherited ->
      [Queues, " would get ", Line, " from policy ", Policy,
        ", which is not declared: declare it, or keep the pattern and priority that shield the queue"]
  end.

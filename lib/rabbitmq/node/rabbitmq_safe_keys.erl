%% Decides which policies a vhost needs so that its queues drop no message unless a user has asked for that.
%% A key that an argument, a policy or an operator policy sets is never changed.
%% agent/safe-policies.ts has the same rules for declared queues.
-module(rabbitmq_safe_keys).
-export([list_wanted/4]).
-export_type([policy/0, queue/0]).

%% Above the priorities of users' policies, which synth limits to 32 bits.
-define(PRIORITY, 10000000000).
%% RabbitMQ 4.3 rejects a longer pattern.
-define(MAX_PATTERN_BYTES, 1024).
%% RabbitMQ's own default.
-define(DELIVERY_LIMIT, 20).
-define(REJECT, <<"reject-publish">>).

-type keys() :: #{binary() => term()}.
-type group() :: deliveries | declared | clients.
-type policy() :: #{level := policy | operator, vhost := binary(), name := binary(), pattern := binary(),
  'apply-to' := binary(), priority := number(), definition := keys(), group => group()}.
%% `follow` returns the keys of the policy that the queue would follow. The arguments have no `x-`.
-type queue() :: #{name := binary(), type := module(), arguments := keys(), is_recorded := boolean(),
  policy_name := binary() | none, follow := fun((policy | operator) -> keys())}.

-spec list_wanted(binary(), [queue()], [policy()], HasDefaultLimit :: boolean()) -> [policy()].
list_wanted(Vhost, Queues, Policies, HasDefaultLimit) ->
  Groups = lists:foldl(fun(#{name := Name} = Queue, Found) ->
    lists:foldl(fun(Key, Map) -> Map#{Key => [Name | maps:get(Key, Map, [])]} end, Found,
      choose_policy(Queue, HasDefaultLimit))
  end, #{}, Queues),
  Named = [name(#{level => policy, group => Group, pattern => Pattern, 'apply-to' => <<"queues">>,
      priority => ?PRIORITY, definition => Keys})
    || {{Group, Keys}, Names} <- lists:sort(maps:to_list(Groups)), Pattern <- list_patterns(lists:sort(Names), 0)],
  [Policy#{vhost => Vhost} || Policy <- Named ++ [Each || HasDefaultLimit, Each <- lift_delivery_limit(Policies)]].

%% Of the limits of an operator policy, a policy and an argument, the broker takes the lowest that is not -1.
%% The one for all queues comes last, since it hides the users' operator policies until they are repeated.
-spec lift_delivery_limit([policy()]) -> [policy()].
lift_delivery_limit(Policies) ->
  Repeated = [Policy#{priority := 2 * ?PRIORITY + Priority}
    || #{level := operator, 'apply-to' := Scope, priority := Priority} = Policy <- Policies,
       lists:member(Scope, [<<"all">>, <<"queues">>, <<"quorum_queues">>])],
  All = #{level => operator, pattern => <<".*">>, priority => ?PRIORITY, definition => #{}},
  [name(Policy#{group => deliveries, 'apply-to' => <<"quorum_queues">>,
      definition := maps:merge(#{<<"delivery-limit">> => -1}, Keys)})
    || #{definition := Keys} = Policy <- Repeated ++ [All]].

%% Returns the definition that a queue needs, if any. A queue that was removed from the code keeps its keys.
-spec choose_policy(queue(), boolean()) -> [{group(), keys()}].
choose_policy(#{type := Type, arguments := Arguments, follow := Follow} = Queue, HasDefaultLimit) ->
  IsDeclared = case Queue of
    #{policy_name := <<"cdktf-brokers.declared.", _/binary>>} -> true;
    #{is_recorded := IsRecorded} -> IsRecorded
  end,
  IsQuorum = Type =:= rabbit_quorum_queue,
  [{case IsDeclared of true -> declared; false -> clients end, maps:merge(Keys, Added)}
    || IsQuorum orelse (IsDeclared andalso Type =:= rabbit_classic_queue), Keys <- [Follow(policy)],
       Settings <- [maps:merge(maps:merge(Arguments, Keys), Follow(operator))],
       Added <- [maps:without(maps:keys(Settings), list_defaults(Settings, IsQuorum, IsDeclared, HasDefaultLimit))],
       Added =/= #{}].

%% The author of a client expects `x-max-length` to drop the oldest messages, which at-least-once rules out.
%% A client's queue gets no delivery limit: frameworks keep delayed jobs unacknowledged across many restarts.
-spec list_defaults(keys(), boolean(), boolean(), boolean()) -> keys().
list_defaults(Settings, IsQuorum, IsDeclared, HasDefaultLimit) ->
  IsBounded = maps:with([<<"max-length">>, <<"max-length-bytes">>], Settings) =/= #{},
  HasTarget = IsQuorum andalso maps:is_key(<<"dead-letter-exchange">>, Settings),
  Rejects = case Settings of
    #{<<"overflow">> := Overflow} -> Overflow =:= ?REJECT;
    #{<<"dead-letter-strategy">> := <<"at-least-once">>} -> true;
    _ -> IsDeclared orelse not IsBounded
  end,
  IsAtLeastOnce = HasTarget andalso Rejects andalso
    maps:get(<<"dead-letter-strategy">>, Settings, none) =/= <<"at-most-once">>,
  maps:from_list([{<<"overflow">>, ?REJECT} || Rejects andalso (IsBounded orelse IsAtLeastOnce)] ++
    [{<<"dead-letter-strategy">>, <<"at-least-once">>} || IsAtLeastOnce] ++
    [{<<"delivery-limit">>, ?DELIVERY_LIMIT} || HasTarget, IsDeclared, HasDefaultLimit]).

%% Splits the names by their digests, so that one more queue changes only one of the patterns.
-spec list_patterns([binary()], non_neg_integer()) -> [binary()].
list_patterns([], _) -> [];
list_patterns(Names, Depth) ->
  case iolist_size(Names) < ?MAX_PATTERN_BYTES andalso to_pattern(Names) of
    Pattern when byte_size(Pattern) =< ?MAX_PATTERN_BYTES -> [Pattern];
    _ ->
      {Even, Odd} = lists:partition(fun(Name) -> erlang:phash2({Depth, Name}, 2) =:= 0 end, Names),
      list_patterns(Even, Depth + 1) ++ list_patterns(Odd, Depth + 1)
  end.

%% A name has at most 255 bytes, so the pattern of one name always fits.
-spec to_pattern([binary()]) -> binary().
to_pattern(Names) ->
  iolist_to_binary(["^(?:", lists:join("|", [[escape(Byte) || <<Byte>> <= Name] || Name <- Names]), ")$"]).

-spec escape(byte()) -> iodata().
escape(0) -> "\\c@";
escape(Byte) -> [["\\" || lists:member(Byte, "\\^$.|?*+()[]{}")], Byte].

%% A changed policy has a new name, so it is set before the previous one is deleted.
-spec name(map()) -> map().
name(#{group := Group, pattern := Pattern, priority := Priority, definition := Keys} = Policy) ->
  Text = io_lib:format("~w", [{Pattern, Priority, lists:sort(maps:to_list(Keys))}]),
  <<Digest:48, _/binary>> = crypto:hash(sha256, Text),
  Policy#{name => iolist_to_binary(io_lib:format("cdktf-brokers.~s.~12.16.0b", [Group, Digest]))}.

%% Maintains the policies that replace RabbitMQ's lossy defaults; `rabbitmq_safe_keys` chooses their keys.
%%
%% A queue follows only one policy and one operator policy. So a generated policy repeats the one that the queue
%% would follow, adds its keys, and has a higher priority than any other. Users' changes then reach the queue
%% through it, and the added keys are never missing in between.
%% Clients and operators create queues, vhosts and policies while no deploy runs, so every node has a process
%% that repeats the comparison.
-module(rabbitmq_safe_policies).
-export([safe_policies/2, watch/0, update/0, around_import/2, describe_missing/0]).
-import(rabbitmq_node, [attempt/1, fail/3, retry/2]).
-import(rabbitmq_items, [declared/1, is_generated/1]).
-import(rabbitmq_owners, [all/0]).
-import(rabbitmq_safe_keys, [list_wanted/4]).

-define(ACTOR, <<"cdktf-brokers">>).
-define(LOCK, {?MODULE, self()}).
%% A comparison of many queues is repeated less often, so that it takes a fiftieth of a CPU.
-define(PAUSE_FACTOR, 50).

%% `store` and `erase` change only the database, and not yet the queues.
-type change() :: {set | delete | store | erase, rabbitmq_safe_keys:policy()}.

%% Starts the process on this node, or with `everywhere` on all connected nodes.
-spec safe_policies([string()], rabbitmq_node:context()) -> term().
safe_policies(Scope, #{nodes := Nodes, load := Load}) ->
  [attempt(fun() -> Load(Node, ?MODULE_STRING), spawn(Node, ?MODULE, watch, []) end)
    || Node <- [node() | [Other || Scope =:= ["everywhere"], Other <- nodes(), lists:member(Other, Nodes)]]].

-spec watch() -> false.
watch() ->
  group_leader(whereis(init), self()),
  (whereis(?MODULE) =:= self() orelse attempt(fun() -> register(?MODULE, self()) end) =:= true) andalso begin
    {Microseconds, Changes} = timer:tc(fun() -> try list_changes([]) catch _:_ -> [] end end),
    %% Whoever holds the lock makes the same changes.
    Changes =:= [] orelse global:trans(?LOCK, fun() -> try_changes([]) end, [node() | nodes()], 0),
    receive after min(60000, max(1000, ?PAUSE_FACTOR * Microseconds div 1000)) -> ?MODULE:watch() end
  end.

-spec update() -> term().
update() -> list_changes([]) =:= [] orelse global:trans(?LOCK, fun() -> apply_changes([]) end).

%% Applies the policies of an import to the generated ones first. A new `max-length` would otherwise drop a backlog.
-spec around_import(rabbitmq_items:definitions(), fun(() -> Result)) -> Result.
around_import(Definitions, Import) ->
  Planned = [to_policy(policy, Item) || Item <- maps:get(<<"policies">>, Definitions, [])] ++
    [to_policy(operator, maps:merge(Item, Value))
      || #{<<"component">> := <<"operator_policy">>, <<"value">> := Value} = Item
           <- maps:get(<<"parameters">>, Definitions, [])],
  global:trans(?LOCK, fun() ->
    %% The import names a policy that the broker rejects. A failure of another policy ends the deploy in `update`.
    try_changes(Planned),
    try Import() after try_changes([]) end
  end).

%% Names the vhosts that the process has not brought up to date within five seconds.
-spec describe_missing() -> [unicode:chardata()].
describe_missing() ->
  Vhosts = retry(erlang:monotonic_time(second) + 5,
    fun() -> lists:usort([Vhost || {set, #{vhost := Vhost, group := Group}} <- list_changes([]), Group =/= clients]) end),
  [["a generated policy of vhost ", Vhost, " is missing"] || Vhost <- Vhosts].

-spec try_changes([rabbitmq_safe_keys:policy()]) -> term().
try_changes(Planned) -> attempt(fun() -> apply_changes(Planned) end).

%% Deletes nothing in a vhost before all of its new policies are set, and goes on with the other vhosts.
-spec apply_changes([rabbitmq_safe_keys:policy()]) -> true.
apply_changes(Planned) ->
  Failed = lists:foldl(fun({_, #{vhost := Vhost}} = Change, Errors) ->
    case maps:is_key(Vhost, Errors) orelse attempt(fun() -> apply_change(Change) end) of
      Done when Done =:= true; Done =:= ok -> Errors;
      Error -> Errors#{Vhost => Error}
    end
  end, #{}, batch(list_changes(Planned), none)),
  [fail(2, "the generated policies of vhost ~ts cannot be set: ~0tP", [Vhost, Error, 20])
    || {Vhost, Error} <- maps:to_list(Failed), rabbit_vhost:exists(Vhost)],
  true.

%% The broker compares every queue with every policy after each change, which takes minutes for some dozens of
%% long patterns. So it gets only the first of each definition, which it validates, and the last of a series.
-spec batch([change()], change() | none) -> [change()].
batch([{Action, #{level := policy, vhost := Vhost, definition := Keys} = Policy} = Change,
    {Action, #{level := policy, vhost := Vhost}} = Next | Rest], Previous) ->
  Quiet = case {erlang:function_exported(rabbit_db_rtparams, set, 4), Action, Previous} of
    {true, delete, _} -> erase;
    {true, set, {set, #{level := policy, vhost := Vhost, definition := Keys}}} -> store;
    _ -> Action
  end,
  [{Quiet, Policy} | batch([Next | Rest], Change)];
batch([Change | Rest], _) -> [Change | batch(Rest, Change)];
batch([], _) -> [].

-spec apply_change(change()) -> ok | term().
apply_change({erase, #{vhost := Vhost, name := Name}}) -> rabbit_db_rtparams:delete(Vhost, <<"policy">>, Name);
apply_change({store, #{vhost := Vhost, name := Name, definition := Keys} = Policy}) ->
  Fields = [{atom_to_binary(Key), maps:get(Key, Policy)} || Key <- [pattern, priority, 'apply-to']],
  rabbit_db_rtparams:set(Vhost, <<"policy">>, Name, [{<<"definition">>, maps:to_list(Keys)} | Fields]),
  ok;
apply_change({delete, #{level := policy, vhost := Vhost, name := Name}}) -> rabbit_policy:delete(Vhost, Name, ?ACTOR);
apply_change({delete, #{vhost := Vhost, name := Name}}) -> rabbit_policy:delete_op(Vhost, Name, ?ACTOR);
apply_change({set, #{level := Level, vhost := Vhost, name := Name, definition := Definition} = Policy}) ->
  #{pattern := Pattern, priority := Priority, 'apply-to' := Scope} = Policy,
  Function = case Level of policy -> set; operator -> set_op end,
  rabbit_policy:Function(Vhost, Name, Pattern, maps:to_list(Definition), Priority, Scope, ?ACTOR).

%% Lists the policies to set, and then those to delete.
-spec list_changes([rabbitmq_safe_keys:policy()]) -> [change()].
list_changes(Planned) ->
  Vhosts = [Vhost || rabbit:is_running(), Vhost <- rabbit_vhost:list_names()],
  Declared = read_declared(),
  %% Before 4.0 there is no default limit, and a node would take -1 for a limit that every message has reached.
  HasDefaultLimit = rabbit_feature_flags:is_enabled('rabbitmq_4.0.0'),
  lists:flatmap(fun(Vhost) ->
    Live = [from_broker(policy, Each) || Each <- rabbit_policy:list(Vhost)] ++
      [from_broker(operator, Each) || Each <- rabbit_policy:list_op(Vhost)],
    {Generated, Others} = lists:partition(fun(#{name := Name}) -> is_generated(Name) end, Live),
    Imported = [Policy || #{vhost := Own} = Policy <- Planned, Own =:= Vhost],
    Written = Imported ++ [Policy || Policy <- Others, not lists:member(id(Policy), lists:map(fun id/1, Imported))],
    Queues = [describe_queue(Queue, Declared, Written) || Queue <- rabbit_amqqueue:list(Vhost)],
    Wanted = list_wanted(Vhost, Queues, Written, HasDefaultLimit),
    Unchanged = maps:from_list([{Policy, true} || Policy <- Generated]),
    Ids = maps:from_list([{id(Policy), true} || Policy <- Wanted]),
    [{set, Policy} || Policy <- Wanted, not maps:is_key(maps:remove(group, Policy), Unchanged)] ++
      [{delete, Policy} || Policy <- Generated, not maps:is_key(id(Policy), Ids)]
  end, Vhosts).

%% Adds the file's queues until a deploy has recorded them.
-spec read_declared() -> #{rabbitmq_items:id() => term()}.
read_declared() ->
  case rabbit_runtime_parameters:value_global(cdktf_brokers_declared) of
    not_found -> maps:merge(all(), declared(element(2, rabbitmq_items:read("/etc/rabbitmq/definitions.json"))));
    _ -> all()
  end.

-spec describe_queue(rabbitmq_node:queue(), map(), [rabbitmq_safe_keys:policy()]) -> rabbitmq_safe_keys:queue().
describe_queue(Queue, Declared, Policies) ->
  {_, Vhost, _, Name} = amqqueue:get_name(Queue),
  Follow = fun(Level) ->
    Candidates = [[{definition, maps:to_list(Keys)} | maps:to_list(maps:remove(definition, Policy))]
      || #{level := Own, definition := Keys} = Policy <- Policies, Own =:= Level],
    case rabbit_policy:match_all(Queue, Candidates) of
      [Winner | _] -> maps:from_list(proplists:get_value(definition, Winner));
      [] -> #{}
    end
  end,
  #{name => Name, type => amqqueue:get_type(Queue), follow => Follow,
    arguments => maps:from_list([{Key, Value} || {<<"x-", Key/binary>>, _, Value} <- amqqueue:get_arguments(Queue)]),
    is_recorded => maps:is_key({<<"queues">>, #{<<"vhost">> => Vhost, <<"name">> => Name}}, Declared),
    policy_name => rabbit_policy:name(Queue)}.

-spec from_broker(policy | operator, proplists:proplist()) -> rabbitmq_safe_keys:policy().
from_broker(Level, Fields) ->
  #{definition := Keys} = Policy = maps:from_list(Fields),
  Policy#{level => Level, definition := maps:from_list(rabbit_data_coercion:to_proplist(Keys))}.

-spec to_policy(policy | operator, map()) -> rabbitmq_safe_keys:policy().
to_policy(Level, Item) ->
  maps:from_list([{level, Level}, {'apply-to', <<"all">>}, {priority, 0}] ++
    [{Key, Value} || Key <- [vhost, name, pattern, 'apply-to', priority, definition],
      {ok, Value} <- [maps:find(atom_to_binary(Key), Item)]]).

-spec id(rabbitmq_safe_keys:policy()) -> {policy | operator, binary()}.
id(#{level := Level, name := Name}) -> {Level, Name}.

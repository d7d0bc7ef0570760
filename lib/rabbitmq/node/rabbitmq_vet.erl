%% Rejects definitions that the broker would take without doing what they say, or that would lose messages.
-module(rabbitmq_vet).
-export([vet/2, assert_possible/3, assert_links_removable/3, overwritten/2, stuck/2]).
-import(rabbitmq_node, [fail/3]).
-import(rabbitmq_items, [declared/1, differing/2, is_fixed/1, label/1, show/1]).
-import(rabbitmq_ledger, [entries/1, left/2]).
-import(rabbitmq_owners, [staying/1, with_other_stacks/2]).
-import(rabbitmq_deployed, [is_policy/1]).
-import(rabbitmq_kept, [keep/3]).
-import(rabbitmq_kept_plugins, [removes_federation/1]).
-import(rabbitmq_link_queues, [assert_removable/4]).
-import(rabbitmq_default_type, [assert_redeclarable/1]).

-define(MOST_TOLD, 5).
%% Arguments that a policy can set too; see "Queues" in RabbitMQ's documentation.
-define(OF_POLICIES,
  [<<"message-ttl">>, <<"expires">>, <<"max-length">>, <<"max-length-bytes">>, <<"max-age">>, <<"overflow">>,
    <<"delivery-limit">>, <<"dead-letter-exchange">>, <<"dead-letter-routing-key">>,
    <<"dead-letter-strategy">>, <<"consumer-timeout">>, <<"alternate-exchange">>]).

%% Checks the definitions in the file `Path`.
-spec vet([string()], rabbitmq_node:context()) -> term().
vet([Path], Context) ->
  Definitions = with_other_stacks(element(2, rabbitmq_items:read(Path)), Context),
  rabbit:is_running() andalso begin
    Live = rabbitmq_items:live(),
    assert_possible(Definitions, Live, rabbitmq_ledger:read(Definitions)),
    assert_links_removable(Definitions, Live, Path)
  end.

%% Runs only before a roll-out. Its restarts fill the queues of links for a while.
-spec assert_links_removable(rabbitmq_items:definitions(), rabbitmq_items:items(), Path :: string()) -> ok.
assert_links_removable(Definitions, Live, Path) ->
  Ledger = rabbitmq_ledger:read(Definitions),
  assert_removable(declared(element(1, keep(Definitions, Live, Ledger))), [Id || {Id, delete} <- left(Ledger, Definitions)],
    Live, removes_federation(filename:dirname(Path))).

%% Lets a difference pass that an earlier deploy has left, so that it blocks no other change.
-spec assert_possible(rabbitmq_items:definitions(), rabbitmq_items:items(), rabbitmq_ledger:ledger()) -> term().
assert_possible(Definitions, Live, Ledger) ->
  {Applied, _} = keep(Definitions, Live, Ledger),
  Declared = declared(Definitions),
  Entries = entries(Declared),
  Changed = maps:filter(
    fun({Kind, _} = Id, _) ->
      is_fixed(Kind) andalso element(2, maps:get(Id, Entries)) =/= element(2, maps:get(Id, Ledger, {none, none}))
    end, Declared),
  Rejected = [stuck(Id, Changes) || {Id, [_ | _] = Changes} <- differing(Changed, Live)],
  Rejected =:= [] orelse fail(3, "~ts", [lists:join("; ", lists:sublist(Rejected, ?MOST_TOLD))]),
  %% A stack that already has the object may change it. Otherwise no stack could be the first to do so.
  Taken = [Text || {Id, Text} <- conflicts(Applied, Live),
    element(2, maps:get(Id, Ledger, {none, pending})) =:= pending],
  Taken =:= [] orelse
    fail(3, "~ts: declare the same values, choose another name, or first remove it from that stack "
      "and deploy that stack. See node_modules/cdktf-brokers/docs/composition.md#share-a-rabbitmq-cluster",
      [lists:join("; ", lists:sublist(Taken, ?MOST_TOLD))]),
  assert_redeclarable(Definitions),
  Leaving = [Id || {Id, _} <- left(Ledger, Definitions), is_policy(Id)],
  lists:any(fun(Id) -> is_policy(Id) end, Leaving ++ maps:keys(Declared)) andalso
    rabbitmq_omissions:check(Applied, Leaving).

%% Warns of the values that an import changes in objects that another stack declares too.
-spec overwritten(rabbitmq_items:definitions(), rabbitmq_items:items()) -> [unicode:chardata()].
overwritten(Definitions, Live) ->
  [["WARNING: ", Text, ": this stack's values now apply"] || {_, Text} <- conflicts(Definitions, Live)].

-spec conflicts(rabbitmq_items:definitions(), rabbitmq_items:items()) -> [{rabbitmq_items:id(), unicode:chardata()}].
conflicts(Definitions, Live) ->
  Others = staying(Definitions),
  [{Id, [label(Id), " is also declared by ", maps:get(Id, Others), ", and differs in ",
      lists:join(", ", [Key || {Key, _, _} <- Changes])]}
    || {{Kind, _} = Id, [_ | _] = Changes} <- differing(maps:with(maps:keys(Others), declared(Definitions)), Live),
       not is_fixed(Kind)].

%% Says how a queue or an exchange differs, and what can be done instead.
-spec stuck(rabbitmq_items:id(), [{binary(), term(), term()}]) -> unicode:chardata().
stuck(Id, Changes) ->
  Told = [[Key, " ", show(Has), " in the broker and ", show(Wants), " in the code"]
    || {Key, Has, Wants} <- Changes],
  %% An argument beats a policy, or the lower of two limits counts.
  IsOfPolicy = fun({Key, Has, Wants}) ->
    lists:member(string:prefix(Key, "x-"), ?OF_POLICIES) andalso
      (Has =:= none orelse (is_number(Has) andalso is_number(Wants) andalso Wants < Has)) orelse
      Key =:= <<"alternate-exchange">> andalso Has =:= none
  end,
  [label(Id), " has ", lists:join(", ", Told), ", which cannot change in place: declare it as it is",
    [" (if it is imported, with classicToQuorum: false)"
      || lists:member({<<"x-queue-type">>, <<"classic">>, <<"quorum">>}, Changes)],
    [" and set that by a policy" || lists:all(IsOfPolicy, Changes)], ", or give it a new name"].

%% Applies the declarations to the broker. The import of a boot cannot be trusted with that: it hides its
%% errors.
%%
%% An import adds and updates, and never deletes. A queue or exchange that exists keeps its arguments.
%% The management API is not used: extra lines may move, close or encrypt it, or change who may log in.
-module(rabbitmq_declare).
-export([declare/2, repair/2, restore/2, apply_file/2, rotate/2, apply_users/4, import_items/2, begin_import/4,
  end_import/5, conclude/3, prepare_import/3]).
-import(rabbitmq_node, [fail/3, retry/2]).
-import(rabbitmq_items, [declared/1, live/0, differing/2, is_fixed/1, label/1, tell/1]).
-import(rabbitmq_ledger, [entries/1, left/2, handed_over/2, pending/2]).
-import(rabbitmq_owners, [with_other_stacks/2, list_unreadable/0]).
-import(rabbitmq_vet, [assert_possible/3, overwritten/2]).
-import(rabbitmq_removal, [remove/1, holds_messages/1, removal_message/1, narrowed/2, disconnect/1]).
-import(rabbitmq_drift, [surplus/2, split_passwords/4, told/1]).
-import(rabbitmq_deployed,
  [is_taken/1, is_unfinished/0, mark_import/1, is_policy/1, list_policies/1, read_policies/3, write_policies/1,
    forget_policies/1]).
-import(rabbitmq_kept, [keep/3]).
-import(rabbitmq_safe_policies, [update/0, around_import/2]).
-import(rabbitmq_kept_plugins, [disable_unused/1]).
-import(rabbitmq_links, [list_ending/3, drain_links/1, delete_queues/1]).
-import(rabbitmq_link_queues, [await_downstreams/1]).
-import(rabbitmq_user_record, [list_users/1, list_renewed/3, mark_changing/3, owner_of/1]).
-import(rabbitmq_locked, [find_locks/3, with_locks/2, list_retired/3, list_disabling/3]).
-import(rabbitmq_only_users, [select_access/3, select_links/3]).

-define(DEFINITIONS, "/etc/rabbitmq/definitions.json").

%% Ends a deploy: all hosts are healthy with this file. Reports and keeps permissions that were given by hand.
%% The arguments are the users of `ONLY_USERS`.
-spec declare([string()], rabbitmq_node:context()) -> term().
declare(Users, Context) -> run(declare, Users, Context).

-spec repair([string()], rabbitmq_node:context()) -> term().
repair(Users, Context) -> run(repair, Users, Context).

-spec run(declare | repair, [string()], rabbitmq_node:context()) -> term().
run(Action, [], #{nodes := Nodes} = Context) ->
  {Definitions, Found} = apply_file(differing, Context),
  conclude(Action, Definitions, Found),
  tell(disable_unused(Nodes));
run(declare, Users, Context) -> rotate(Users, Context);
run(repair, Users, #{nodes := Nodes} = Context) ->
  Definitions = with_other_stacks(element(2, rabbitmq_items:read(?DEFINITIONS)), Context),
  apply_users(lists:map(fun list_to_binary/1, Users), Definitions, false, Nodes).

%% Recreates what a node lost with its disk. Its file is ignored if it is older than the cluster's.
-spec restore([], rabbitmq_node:context()) -> term().
restore([], #{nodes := Nodes}) ->
  {Text, Definitions} = rabbitmq_items:read(?DEFINITIONS),
  Live = live(),
  Locks = find_locks(Definitions, Live, rabbitmq_user_record:read(Definitions, Live)),
  Wanted = declared(with_locks(element(1, keep(Definitions, Live, rabbitmq_ledger:read(Definitions))), Locks)),
  is_taken(Text) andalso import(definitions_of(missing(Wanted), Wanted), Nodes).

%% Imports items that are not declared, and fails unless the broker has created them.
-spec import_items(rabbitmq_items:items(), [node()]) -> ok.
import_items(Items, Nodes) ->
  import(definitions_of(maps:keys(Items), Items), Nodes),
  assert_made(missing(Items)).

%% Only now deletes objects that hold messages, and drops all removed objects from the record.
%% A repair also revokes the permissions that were given by hand.
-spec conclude(declare | repair, rabbitmq_items:definitions(), {rabbitmq_items:items(), list()}) -> term().
conclude(Action, Definitions, {Live, Left}) ->
  [fail(2, "~ts is not deleted, because the record ~ts of another stack cannot be read: deploy that stack, "
      "or remove the record with rabbitmqctl clear_global_parameter", [label(Id), Record])
    || Record <- list_unreadable(), {Id, delete} <- Left, holds_messages(Id)],
  Deleted = [Id || {Id, delete} <- Left, holds_messages(Id)],
  Links = [Link || Deleted =/= [], Link <- list_ending(#{}, Deleted, live())],
  drain_links(Links),
  [remove({Id, Live}) || Id <- Deleted],
  delete_queues(Links),
  tell([removal_message(Each) || {Id, Policy} = Each <- Left, Policy =:= delete orelse maps:is_key(Id, Live)]),
  Ledger = rabbitmq_ledger:read(Definitions),
  tell([[label(Id), " is kept for ", Who] || {Id, Who} <- handed_over(Ledger, Definitions)]),
  rabbitmq_ledger:write(Definitions, maps:merge(pending(Ledger, Definitions), entries(declared(Definitions)))),
  forget_policies([Id || {Id, _} <- Left]),
  tell([case Action of
      declare -> [label(Id), " is not declared, but is kept: npx cdktf-brokers repair removes it"];
      repair -> remove({Id, Live}), removal_message({Id, delete})
    end || Id <- surplus(Definitions, Live) -- [Id || {Id, _} <- Left]]).

%% Records the declared items. New policies come first, or a failed import would make them look deleted by hand.
-spec begin_import(rabbitmq_items:definitions(), rabbitmq_items:items(), rabbitmq_ledger:ledger(),
  rabbitmq_user_record:deployed()) -> term().
begin_import(Definitions, Live, Ledger, Record) ->
  Changing = maps:with(maps:keys(list_users(Definitions)), mark_changing(Definitions, Live, Record)),
  rabbitmq_user_record:write(Definitions, maps:merge(Changing, keep_locked(Definitions, Live, Record))),
  write_policies(read_policies(declared(Definitions), Live, Ledger)),
  rabbitmq_ledger:extend(Definitions, Ledger).

%% Returns the entries of the locked-out users.
-spec keep_locked(rabbitmq_items:definitions(), rabbitmq_items:items(), rabbitmq_user_record:deployed()) ->
  rabbitmq_user_record:deployed().
keep_locked(Definitions, Live, Record) ->
  Locks = find_locks(Definitions, Live, Record),
  maps:map(fun
    (Name, Entry) when map_get(Name, Locks) =:= "was left without any permission" -> Entry#{is_stripped => true};
    (_, Entry) -> Entry
  end, maps:with(maps:keys(Locks) ++ list_retired(Definitions, Live, Record), Record)).

%% Records the policies and users as deployed. A new password closes the user's connections, and enables it.
%% Removes what was removed from the code and holds no messages, and closes connections that lose access.
-spec end_import(rabbitmq_items:definitions(), rabbitmq_items:items(), rabbitmq_items:items(), list(),
  rabbitmq_user_record:deployed()) -> term().
end_import(Definitions, Wanted, Live, Left, Record) ->
  {Declared, Locked} = {declared(Definitions), keep_locked(Definitions, Live, Record)},
  Renewed = list_renewed(Definitions, Live, Record),
  [disconnect({<<"users">>, #{<<"name">> => Name}}) || Name <- Renewed],
  revoke(list_disabling(Renewed, Declared, Live), Live),
  rabbitmq_user_record:record(Definitions, maps:keys(maps:without(maps:keys(Locked), list_users(Definitions))), Locked),
  write_policies(maps:merge(list_policies(Declared), maps:from_list([{Id, #{}} || {Id, _} <- Left, is_policy(Id)]))),
  [disconnect(Id) || Id <- narrowed(Wanted, Live)],
  %% A removed policy may have done what the generated ones do, so they must exist before it goes.
  update(),
  %% The links of other clusters need their users to end, and may wait for ours in turn.
  {Access, Others} = lists:partition(fun({Kind, _}) -> Kind =:= <<"users">> orelse Kind =:= <<"permissions">> end,
    list_revoked(Left)),
  [remove({Id, Live}) || Id <- Others],
  update(),
  delete_queues(list_ending(Wanted, Others, Live)),
  await_downstreams(Access),
  [remove({Id, Live}) || Id <- Access].

%% Empties the queues of the federation links that an import and `end_import` will end.
%% Lifts the removed limits of vhosts, which would reject the new queues.
-spec prepare_import(rabbitmq_items:items(), rabbitmq_items:items(), list()) -> term().
prepare_import(Wanted, Live, Left) ->
  drain_links(list_ending(Wanted, list_revoked(Left), Live)),
  [remove({Id, Live}) || {{_, #{<<"component">> := <<"vhost-limits">>}} = Id, delete} <- Left].

-spec list_revoked(list()) -> [rabbitmq_items:id()].
list_revoked(Left) -> [Id || {Id, delete} <- Left, not holds_messages(Id)].

%% Imports a file that the cluster has not applied yet. Otherwise imports only what differs, and prints that.
%% Then removes what was removed from the code and holds no messages.
%% Returns the definitions, the items that the broker had before, and those that were removed from the code.
-spec apply_file(all | differing, rabbitmq_node:context()) -> tuple().
apply_file(Scope, #{nodes := Nodes} = Context) ->
  {Text, Own} = rabbitmq_items:read(?DEFINITIONS),
  Definitions = with_other_stacks(Own, Context),
  {Live, Ledger} = {live(), rabbitmq_ledger:read(Definitions)},
  Record = rabbitmq_user_record:read(Definitions, Live),
  Applied = with_locks(element(1, keep(Definitions, Live, Ledger)), find_locks(Definitions, Live, Record)),
  Wanted = declared(Applied),
  {Stuck, Due} = lists:partition(fun({{Kind, _}, How}) -> is_fixed(Kind) andalso How =/= missing end,
    differing(Wanted, Live)),
  {Passwords, Reverted} = split_passwords(Due, Definitions, Live, Record),
  IsTaken = Scope =:= differing andalso is_taken(Text),
  Left = left(Ledger, Definitions),
  (IsTaken andalso Due ++ Left =:= []) orelse assert_possible(Definitions, Live, Ledger),
  Due =:= [] orelse tell(overwritten(Applied, Live)),
  prepare_import(Wanted, Live, Left),
  begin_import(Definitions, Live, Ledger, Record),
  (IsTaken andalso Due =:= []) orelse begin
    mark_import(unfinished),
    import(case IsTaken of
      true -> definitions_of([Id || {Id, _} <- Due], Wanted);
      false -> maps:with(maps:keys(Own), Applied)
    end, Nodes),
    assert_made(missing(Wanted)),
    mark_import(Text)
  end,
  end_import(Definitions, Wanted, Live, Left, Record),
  tell(Passwords ++ [[told(Each), ": declared again"] || IsTaken, Each <- Reverted] ++
    [told(Each) || Each <- Stuck]),
  {Definitions, {Live, Left}}.

%% Applies a file that differs from the last import only by the passwords of these users.
%% With an unchanged file, the rotation is finished, or is for a user of another cluster that has the same name.
-spec rotate([string()], rabbitmq_node:context()) -> term().
rotate(Users, #{nodes := Nodes} = Context) ->
  {Text, Own} = rabbitmq_items:read(?DEFINITIONS),
  is_taken(Text) orelse begin
    apply_users(lists:map(fun list_to_binary/1, Users), with_other_stacks(Own, Context), true, Nodes),
    is_unfinished() orelse mark_import(Text)
  end.

%% Gives users their declared passwords and permissions, even if they are locked, and leaves all other drift.
-spec apply_users([binary()], rabbitmq_items:definitions(), IsRotation :: boolean(), [node()]) -> term().
apply_users(Users, Definitions, IsRotation, Nodes) ->
  {Declared, Live} = {declared(Definitions), live()},
  Record = rabbitmq_user_record:read(Definitions, Live),
  Wanted = maps:merge(select_access(Users, Declared, Live),
    case IsRotation of true -> select_links(Users, Declared, Live); false -> #{} end),
  Due = [Id || {Id, _} <- differing(Wanted, Live)],
  Renewed = [Name || Name <- list_renewed(Definitions, Live, Record), lists:member(Name, Users)],
  rabbitmq_user_record:write(Definitions,
    maps:merge(Record, maps:with(Renewed, mark_changing(Definitions, Live, Record)))),
  Due =:= [] orelse import_items(maps:with(Due, Wanted), Nodes),
  [disconnect(Id) || Id <- narrowed(Wanted, Live)],
  [disconnect({<<"users">>, #{<<"name">> => Name}}) || Name <- Renewed],
  revoke([Id || Id <- surplus(Definitions, Live), lists:member(owner_of(Id), Users)] ++
    list_disabling(Users, Declared, Live), Live),
  rabbitmq_user_record:record(Definitions, Users, Record),
  tell([[label(Id), ": declared again"] || Id <- Due]).

-spec revoke([rabbitmq_items:id()], rabbitmq_items:items()) -> term().
revoke(Ids, Live) -> tell([begin remove({Id, Live}), removal_message({Id, delete}) end || Id <- Ids]).

-spec missing(rabbitmq_items:items()) -> [rabbitmq_items:id()].
missing(Declared) -> [Id || {Id, missing} <- differing(Declared, live())].

-spec assert_made([rabbitmq_items:id()]) -> ok.
assert_made([]) -> ok;
assert_made([First | Others]) ->
  fail(1, "the broker has not created ~ts~ts: see its log, and limits such as max-queues",
    [label(First), [[" and ", integer_to_list(length(Others)), " more"] || Others =/= []]]).

-spec definitions_of([rabbitmq_items:id()], rabbitmq_items:items()) -> rabbitmq_items:definitions().
definitions_of(Ids, Declared) ->
  lists:foldl(
    fun({Kind, _} = Id, Lists) -> Lists#{Kind => [maps:get(Id, Declared) | maps:get(Kind, Lists, [])]} end,
    #{}, Ids).

%% A broker silently leaves queues out while fewer nodes run than its target size.
%% A node that never came must not hold queues back, so a majority suffices, three nodes at most.
%% A recovered cluster may have fewer members than that. The action `joined` adds the missing members later.
-spec import(rabbitmq_items:definitions(), [node()]) -> ok.
import(Definitions, Nodes) ->
  Recovered = [length(rabbit_nodes:all()) || filelib:is_file("/var/lib/rabbitmq/mnesia/generation")],
  Least = lists:min([3, length(Nodes) div 2 + 1 | Recovered]),
  set_target_size(Least),
  Deadline = erlang:monotonic_time(second) + 120,
  retry(Deadline, fun() -> [too_few || not rabbit_nodes:reached_target_cluster_size()] end),
  Imported = try around_import(Definitions, fun() -> import_in_order(Definitions) end) catch _:Why -> Why end,
  Reached = rabbit_nodes:reached_target_cluster_size(),
  set_target_size(length(Nodes)),
  case Imported of
    ok when Reached -> ok;
    ok -> fail(1, "queues are left out while fewer than ~b nodes run", [Least]);
    _ -> fail(1, "~ts", [reason(Imported)])
  end.

%% A broker checks new queues against the previous limit of their vhost, so limits come first.
%% It imports parameters before queues. A shovel would create its queues with the default type, so it comes last.
-spec import_in_order(rabbitmq_items:definitions()) -> term().
import_in_order(Definitions) ->
  Parameters = maps:get(<<"parameters">>, Definitions, []),
  Select = fun(Wanted) -> [Each || #{<<"component">> := Component} = Each <- Parameters, Component =:= Wanted] end,
  {Limits, Shovels} = {Select(<<"vhost-limits">>), Select(<<"shovel">>)},
  Parts = [(maps:with([<<"vhosts">>], Definitions))#{<<"parameters">> => Limits} || Limits =/= []] ++
    [Definitions#{<<"parameters">> => Parameters -- Shovels}] ++ [#{<<"parameters">> => Shovels} || Shovels =/= []],
  lists:foldl(fun(Part, ok) -> rabbit_definitions:import_parsed(Part); (_, Error) -> Error end, ok, Parts).

-spec set_target_size(pos_integer()) -> ok.
set_target_size(Size) ->
  Formation = application:get_env(rabbit, cluster_formation, []),
  application:set_env(rabbit, cluster_formation,
    lists:keystore(target_cluster_size_hint, 1, Formation, {target_cluster_size_hint, Size})).

-spec reason(term()) -> unicode:chardata().
reason({error, Why}) -> reason(Why);
reason({amqp_error, _, Why, _}) -> reason(Why);
reason(Why) -> try io_lib:format("~ts", [Why]) catch error:_ -> io_lib:format("~0tp", [Why]) end.

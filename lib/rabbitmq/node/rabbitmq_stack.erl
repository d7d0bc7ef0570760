%% Applies the declarations of another stack; see `declareIn`. Their file names that stack as `owner`.
-module(rabbitmq_stack).
-export([stack/2]).
-import(rabbitmq_node, [say/2, fail/3]).
-import(rabbitmq_items, [declared/1, live/0, differing/2, is_fixed/1, tell/1]).
-import(rabbitmq_ledger, [left/2]).
-import(rabbitmq_vet, [assert_possible/3]).
-import(rabbitmq_deployed, [is_policy/1]).
-import(rabbitmq_kept, [keep/3]).
-import(rabbitmq_declare, [apply_users/4, import_items/2, begin_import/4, end_import/5, conclude/3, prepare_import/3]).
-import(rabbitmq_link_queues, [assert_removable/4]).
-import(rabbitmq_locked, [find_locks/3, with_locks/2, describe_locks/1]).
-import(rabbitmq_secret_times, [record_times/1]).
-import(rabbitmq_drift, [report/1, split_passwords/4, told/1]).

-spec stack([string()], rabbitmq_node:context()) -> term().
stack([Action, Path], Context) ->
  rabbit:is_running() orelse fail(1, "the broker is not running: try again when the cluster is healthy", []),
  {_, Definitions} = rabbitmq_items:read(Path),
  Action =:= "drift" orelse record_times(Definitions),
  run(list_to_atom(Action), Definitions, Context).

-spec run(drift | destroy | declare | repair, rabbitmq_items:definitions(), rabbitmq_node:context()) -> term().
run(drift, Definitions, _) -> report(Definitions);
run(destroy, Nothing, Context) ->
  Ledger = rabbitmq_ledger:read(Nothing),
  try assert_possible(Nothing, live(), Ledger)
  catch {failed, 3, _} ->
    say("the policies of this stack are kept, since queues would drop messages sooner without them: "
      "remove them with rabbitmqctl clear_policy", []),
    rabbitmq_ledger:write(Nothing, maps:filter(fun(Id, _) -> not is_policy(Id) end, Ledger))
  end,
  run(declare, Nothing, Context);
run(_, #{<<"only">> := #{<<"names">> := Users, <<"isRotation">> := IsRotation}} = Definitions, #{nodes := Nodes}) ->
  apply_users(Users, Definitions, IsRotation, Nodes);
run(Action, Definitions, #{nodes := Nodes}) ->
  {Live, Ledger} = {live(), rabbitmq_ledger:read(Definitions)},
  assert_possible(Definitions, Live, Ledger),
  Record = rabbitmq_user_record:read(Definitions, Live),
  {WithKept, Kept} = keep(Definitions, Live, Ledger),
  Locks = find_locks(Definitions, Live, Record),
  Applied = with_locks(WithKept, Locks),
  Wanted = declared(Applied),
  {Passwords, Found} = split_passwords(differing(Wanted, Live), Definitions, Live, Record),
  tell(rabbitmq_vet:overwritten(Applied, Live) ++ [told(Each) || {{Kind, _}, [_ | _]} = Each <- Found, is_fixed(Kind)]),
  Left = left(Ledger, Definitions),
  assert_removable(Wanted, [Id || {Id, delete} <- Left], Live, false),
  prepare_import(Wanted, Live, Left),
  begin_import(Definitions, Live, Ledger, Record),
  map_size(Wanted) > 0 andalso import_items(Wanted, Nodes),
  end_import(Definitions, Wanted, Live, Left, Record),
  [say("~ts", [Line]) || Line <- Passwords ++ Kept ++ describe_locks(Locks)],
  conclude(Action, Definitions, {Live, Left}).

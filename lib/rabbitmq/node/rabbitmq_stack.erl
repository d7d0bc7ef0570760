%% Applies the declarations of another stack; see `declareIn`. Their file names that stack as `owner`.
-module(rabbitmq_stack).
-export([stack/2]).
-import(rabbitmq_node, [say/2, fail/3]).
-import(rabbitmq_items, [declared/1, live/0, differing/2, is_fixed/1, tell/1]).
-import(rabbitmq_ledger, [entries/1, left/2]).
-import(rabbitmq_vet, [assert_possible/4, is_policy/1]).
-import(rabbitmq_declare, [import_items/2, revoke/3, conclude/3]).
-import(rabbitmq_drift, [report/1, told/1]).

-spec stack([string()], rabbitmq_node:context()) -> term().
stack([Action, Path], Context) ->
  rabbit:is_running() orelse fail(1, "the broker is not running: try again when the cluster is healthy", []),
  {_, Definitions} = rabbitmq_items:read(Path),
  run(list_to_atom(Action), Definitions, Context).

-spec run(drift | destroy | declare | repair, rabbitmq_items:definitions(), rabbitmq_node:context()) -> term().
run(drift, Definitions, _) -> report(Definitions);
run(destroy, Nothing, Context) ->
  Ledger = rabbitmq_ledger:read(Nothing),
  try assert_possible(Nothing, live(), Ledger, Context)
  catch {failed, 3, _} ->
    say("the policies of this stack are kept, since queues would drop messages sooner without them: "
      "remove them with rabbitmqctl clear_policy", []),
    rabbitmq_ledger:write(Nothing, maps:filter(fun(Id, _) -> not is_policy(Id) end, Ledger))
  end,
  run(declare, Nothing, Context);
run(Action, Definitions, #{nodes := Nodes} = Context) ->
  {Declared, Live, Ledger} = {declared(Definitions), live(), rabbitmq_ledger:read(Definitions)},
  assert_possible(Definitions, Live, Ledger, Context),
  tell(rabbitmq_vet:overwritten(Definitions, Live) ++
    [told(Each) || {{Kind, _}, [_ | _]} = Each <- differing(Declared, Live), is_fixed(Kind)]),
  rabbitmq_ledger:write(Definitions, maps:merge(Ledger, entries(Declared))),
  map_size(Declared) > 0 andalso import_items(Declared, Nodes),
  Left = left(Ledger, Definitions),
  revoke(Declared, Live, Left),
  conclude(Action, Definitions, {Live, Left}).

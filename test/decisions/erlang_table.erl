%% Runs actions of `rabbitmq-node` against `fake_broker`. Reads the sources and the rows as one line of JSON,
%% and prints the outcome of each row; see erlang-table.ts.
-module(erlang_table).
-export([main/0]).

-spec main() -> no_return().
main() ->
  #{<<"modules">> := Modules, <<"rows">> := Rows} = json:decode(list_to_binary(io:get_line(""))),
  lists:foreach(fun load/1, Modules),
  io:put_chars(json:encode(lists:map(fun run/1, Rows))),
  halt().

%% Compiles a module so that all its calls of other modules go through `fake_broker`.
-spec load(binary()) -> {module, module()}.
load(Source) ->
  ok = file:write_file("source", Source),
  {ok, Forms} = epp:parse_file("source", []),
  {ok, Module, Code} = compile:forms(redirect(Forms), [no_copt, no_ssa_opt]),
  {module, Module} = code:load_binary(Module, "source", Code).

-spec redirect(term()) -> term().
redirect({call, At, {remote, _, Module, Function}, Arguments}) ->
  List = lists:foldr(fun(Head, Tail) -> {cons, At, Head, Tail} end, {nil, At}, Arguments),
  {call, At, {remote, At, {atom, At, fake_broker}, {atom, At, call}}, redirect([Module, Function, List])};
redirect({call, At, {atom, _, Name} = Function, Arguments})
    when Name =:= node; Name =:= nodes; Name =:= whereis; Name =:= apply; Name =:= spawn; Name =:= is_process_alive ->
  redirect({call, At, {remote, At, {atom, At, erlang}, Function}, Arguments});
redirect(Tuple) when is_tuple(Tuple) -> list_to_tuple(redirect(tuple_to_list(Tuple)));
redirect(List) when is_list(List) -> lists:map(fun redirect/1, List);
redirect(Other) -> Other.

-spec run(map()) -> map().
run(#{<<"command">> := Command, <<"facts">> := Facts}) ->
  erase(),
  fake_broker:set_facts(Facts),
  Deploys = maps:get(<<"deploys">>, Facts, [#{}]),
  [#{code := 0} = run_action(deploy_command(Earlier), Earlier, Facts) || Earlier <- lists:droplast(Deploys)],
  run_action(binary_to_list(Command), lists:last(Deploys), Facts).

-spec deploy_command(map()) -> string().
deploy_command(#{<<"owner">> := _}) -> "rabbitmq_stack:stack declare file";
deploy_command(_) -> "rabbitmq_declare:declare".

-spec run_action(string(), map(), map()) -> map().
run_action(Command, Definitions, Facts) ->
  [Module | Words] = string:lexemes(Command, ": "),
  Store = binary_to_list(maps:get(<<"store">>, Facts, <<"khepri">>)),
  Request = [Module, "", Store, "rabbit@a rabbit@b rabbit@c", "" | Words],
  fake_broker:observe(Definitions, fun() -> rabbitmq_node:run(Request, fun(_, _) -> ok end) end).

%% Keeps the changes by hand to a policy if reverting them would make a queue drop messages sooner.
%% agent/kept-values.ts has the same rules, and agent/kept-line.ts prints the same line.
-module(rabbitmq_kept).
-export([keep/3, with_policies/2, quote/1]).
-import(rabbitmq_items, [declared/1, label/1, show/1, join_fields/1]).
-import(rabbitmq_ledger, [left/2]).
-import(rabbitmq_deployed, [list_policies/1, read_policies/3]).
-import(rabbitmq_omissions, [drops_sooner/3]).

%% The fields that select the queues of a policy.
-define(SELECTORS, [<<"pattern">>, <<"apply-to">>, <<"priority">>]).

-type fields() :: rabbitmq_deployed:fields().
-type policies() :: rabbitmq_deployed:policies().

%% Returns the definitions to apply, and a `kept` line for each policy in which they differ from the code.
-spec keep(rabbitmq_items:definitions(), rabbitmq_items:items(), rabbitmq_ledger:ledger()) ->
  {rabbitmq_items:definitions(), [unicode:chardata()]}.
keep(Definitions, Live, Ledger) ->
  Declared = declared(Definitions),
  InCode = list_policies(Declared),
  Running = maps:without([Id || {Id, _} <- left(Ledger, Definitions)], list_policies(Live)),
  Kept = decide(InCode, read_policies(Declared, Live, Ledger), Running,
    fun(Id, Before, After) -> could_delete(Id, Before, After, InCode) end),
  {with_policies(Definitions, Kept),
    [describe(Id, Fields, maps:get(Id, InCode)) || {Id, Fields} <- lists:sort(maps:to_list(Kept))]}.

%% Applies the changes in the code to the running policies, and then reverts as much of the rest as is safe.
%% Returns the policies that still differ from the code. One without a definition stays deleted.
-spec decide(policies(), policies(), policies(), fun((rabbitmq_items:id(), policies(), policies()) -> boolean())) ->
  policies().
decide(InCode, Deployed, Running, CouldDelete) ->
  %% A broker rejects an empty definition.
  IsValid = fun(Id, Fields) -> has_definition(Fields) orelse not maps:is_key(Id, Running) end,
  Start = maps:merge(Running, maps:map(fun(Id, Code) ->
    copy(list_changes(Code, maps:get(Id, Deployed)), Code, maps:get(Id, Running, maps:with(?SELECTORS, Code)))
  end, InCode)),
  End = lists:foldl(fun({Id, Code}, Policies) ->
    %% A broker imports policies in any order, so a revert must be safe with and without the earlier ones.
    IsSafe = fun(Fields) ->
      IsValid(Id, Fields) andalso
        not lists:any(fun(Others) -> CouldDelete(Id, Others, Others#{Id := Fields}) end, lists:usort([Start, Policies]))
    end,
    Next = revert(maps:get(Id, Start), Code, IsSafe),
    Policies#{Id := case Next == Code orelse IsValid(Id, Next) of true -> Next; false -> maps:get(Id, Running) end}
  end, Start, lists:sort(maps:to_list(InCode))),
  maps:filter(fun(Id, Fields) -> Fields /= maps:get(Id, InCode, Fields) end, End).

-spec revert(fields(), fields(), fun((fields()) -> boolean())) -> fields().
revert(Fields, Code, IsSafe) ->
  Changes = list_changes(Fields, Code),
  %% The keys for mirroring are valid only together, and those for federation exclude each other.
  Coupled = [Key || Key <- Changes, re:run(Key, "^(ha|federation)-") =/= nomatch],
  Steps = [Changes, Coupled | [[Key] || Key <- Changes -- Coupled]],
  case lists:search(IsSafe, [copy(Keys, Code, Fields) || Keys <- Steps, Keys =/= []]) of
    {value, Next} -> revert(Next, Code, IsSafe);
    false -> Fields
  end.

-spec list_changes(fields(), fields()) -> [binary()].
list_changes(One, Other) ->
  [Key || Key <- lists:sort(maps:keys(maps:merge(One, Other))), maps:find(Key, One) /= maps:find(Key, Other)].

-spec copy([binary()], fields(), fields()) -> fields().
copy(Keys, From, To) -> maps:merge(maps:without(Keys, To), maps:with(Keys, From)).

-spec definition(fields()) -> map().
definition(Fields) -> maps:without(?SELECTORS, Fields).

-spec has_definition(fields()) -> boolean().
has_definition(Fields) -> definition(Fields) =/= #{}.

%% Tries both orders, since either of two policies with the same priority may apply.
-spec could_delete(rabbitmq_items:id(), policies(), policies(), policies()) -> boolean().
could_delete({_, #{<<"vhost">> := Vhost}} = Id, Before, After, InCode) ->
  Patterns = [Pattern || #{Id := #{<<"pattern">> := Pattern}} <- [Before, After]],
  Queues = [Queue || Queue <- rabbit_amqqueue:list(Vhost) ++ rabbit_amqqueue:list_down(Vhost),
    lists:any(fun(Pattern) -> re:run(element(4, amqqueue:get_name(Queue)), Pattern) =/= nomatch end, Patterns)],
  lists:any(fun(Order) ->
    [Old, New] = [lists:map(Order, to_levels(Policies, Vhost, InCode)) || Policies <- [Before, After]],
    lists:any(fun(Queue) -> drops_sooner(Queue, Old, New) end, Queues)
  end, [fun(Level) -> Level end, fun lists:reverse/1]).

%% Lists the policies and the operator policies of a vhost in the form of `rabbit_policy`.
-spec to_levels(policies(), binary(), policies()) -> [[proplists:proplist()]].
to_levels(Policies, Vhost, InCode) ->
  [[[{vhost, Vhost}, {name, Name}, {definition, maps:to_list(definition(Fields))}] ++
        [{binary_to_atom(Key), maps:get(Key, Fields)} || Key <- ?SELECTORS] ++
        [{declared, true} || maps:is_key(Id, InCode)]
      || {{Kind, #{<<"vhost">> := Own, <<"name">> := Name}} = Id, Fields} <- lists:sort(maps:to_list(Policies)),
         Kind =:= Level, Own =:= Vhost, has_definition(Fields)]
    || Level <- [<<"policies">>, <<"parameters">>]].

%% Replaces declared policies. Leaves out those without a definition.
-spec with_policies(rabbitmq_items:definitions(), policies()) -> rabbitmq_items:definitions().
with_policies(Definitions, Policies) ->
  maps:fold(fun({Kind, Names}, Fields, Lists) ->
    Body = case Kind of <<"policies">> -> to_body(Fields); _ -> #{<<"value">> => to_body(Fields)} end,
    Others = [Item || Item <- maps:get(Kind, Lists), maps:with(maps:keys(Names), Item) =/= Names],
    Lists#{Kind := Others ++ [maps:merge(Names, Body) || has_definition(Fields)]}
  end, Definitions, Policies).

-spec to_body(fields()) -> map().
to_body(Fields) -> (maps:with(?SELECTORS, Fields))#{<<"definition">> => definition(Fields)}.

%% One line covers all kept values of a policy, since the command replaces the whole policy.
-spec describe(rabbitmq_items:id(), fields(), fields()) -> unicode:chardata().
describe(Id, Fields, Code) ->
  Values = case {has_definition(Fields), list_changes(Fields, Code)} of
    {false, _} -> [label(Id), "deleted", show(definition(Code))];
    {_, [Key]} -> [[Key, " of ", label(Id)] | [show(maps:get(Key, Each, none)) || Each <- [Fields, Code]]];
    _ ->
      Unchanged = [Key || Key <- ?SELECTORS, maps:get(Key, Fields) == maps:get(Key, Code)],
      [label(Id) | [show(maps:without(Unchanged, Each)) || Each <- [Fields, Code]]]
  end,
  join_fields(["kept" | Values] ++ [format_code(Id, Fields, Code), format_command(Id, Code)]).

-spec format_code(rabbitmq_items:id(), fields(), fields()) -> unicode:chardata().
format_code({Kind, #{<<"name">> := Name}}, Fields, Code) ->
  Place = [["operator " || Kind =/= <<"policies">>], "policy ", Name],
  Option = fun(<<"apply-to">>) -> "applyTo"; (Key) -> Key end,
  Body = to_body(Fields),
  Options = [[Option(Key), ": ", show(maps:get(Key, Body))] || Key <- list_changes(Body, to_body(Code))],
  case has_definition(Fields) of
    true -> [lists:join(", ", Options), " (in ", Place, ")"];
    false -> ["nothing (remove ", Place, ")"]
  end.

-spec format_command(rabbitmq_items:id(), fields()) -> unicode:chardata().
format_command({Kind, #{<<"vhost">> := Vhost, <<"name">> := Name}}, Code) ->
  [Pattern, ApplyTo, Priority] = [maps:get(Key, Code) || Key <- ?SELECTORS],
  Arguments = [["--vhost=", Vhost], ["--apply-to=", ApplyTo], ["--priority=", show(Priority)]] ++
    lists:usort(["--" || <<"-", _/binary>> <- [Name, Pattern]]) ++ [Name, Pattern, show(definition(Code))],
  ["rabbitmqctl set_", ["operator_" || Kind =/= <<"policies">>], "policy" | [[" ", quote(Each)] || Each <- Arguments]].

%% Quotes an argument for a shell.
-spec quote(iodata()) -> unicode:chardata().
quote(Argument) ->
  case re:run(Argument, "^[A-Za-z0-9_=/.-]+\\z") of
    nomatch -> ["'", binary:replace(iolist_to_binary(Argument), <<"'">>, <<"'\\''">>, [global]), "'"];
    _ -> Argument
  end.

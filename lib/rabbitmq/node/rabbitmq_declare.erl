%% Makes all that is declared exist. The import of a boot cannot be trusted with that: it hides its errors.
%%
%% An import adds and updates, and never deletes. A queue or exchange that exists keeps its arguments.
%% The management API is not used: extra lines may move, close or encrypt it, or change who may log in.
-module(rabbitmq_declare).
-export([declare/2, apply_file/2]).
-import(rabbitmq_node, [say/2, fail/3, retry/2]).

%% The global parameter with the digest of the last whole import. `BROKER_PARAMETERS` reserves the name.
-define(IMPORTED, cdktf_brokers_imported).
-define(IDENTITY,
  [<<"name">>, <<"user">>, <<"component">>, <<"exchange">>, <<"source">>, <<"destination">>,
    <<"routing_key">>, <<"vhost">>]).

%% Items by the name of their list, as in the file.
-type definitions() :: #{binary() => [map()]}.

%% Imports a file that the cluster has not taken yet. Otherwise imports only what is missing, and prints that.
-spec declare([], rabbitmq_node:context()) -> term().
declare([], Context) -> apply_file(missing, Context).

-spec apply_file(all | missing, rabbitmq_node:context()) -> term().
apply_file(Scope, #{nodes := Nodes, load := Load}) ->
  {ok, Text} = file:read_file("/etc/rabbitmq/definitions.json"),
  Digest = base64:encode(crypto:hash(sha256, Text)),
  %% The parser's error would quote the text, which has passwords.
  All = try rabbit_json:decode(Text) catch _:_ -> fail(1, "not_json", []) end,
  IsTaken = Scope =:= missing andalso rabbit_runtime_parameters:value_global(?IMPORTED) =:= Digest,
  Due = case IsTaken of true -> missing(All); false -> All end,
  Due =:= #{} orelse begin
    %% Both kinds of policies have a pattern. Other stacks are spared the compiler.
    binary:match(Text, <<"\"pattern\"">>) =:= nomatch orelse begin
      Load(node(), "rabbitmq_omissions"),
      rabbitmq_omissions:check(Due)
    end,
    note(<<"unfinished">>),
    import(Due, Nodes),
    Left = missing(Due),
    Left =:= #{} orelse
      fail(1, "the broker has not made ~ts: see its log, and limits such as max-queues", [listed(Left)]),
    note(Digest),
    IsTaken andalso say("declared again, since it was missing: ~ts", [listed(Due)])
  end.

-spec note(binary()) -> ok.
note(State) -> ok = rabbit_runtime_parameters:set_global(?IMPORTED, State, <<"cdktf-brokers">>).

%% Keeps the items that the broker lacks. A shovel that deletes itself after its work is never missing.
-spec missing(definitions()) -> definitions().
missing(Definitions) ->
  %% An export lacks internal exchanges.
  Exchanges = [#{name => Name, vhost => Vhost} || {_, Vhost, _, Name} <- rabbit_exchange:list_names()],
  Live = maps:from_list([{{atom_to_binary(Kind), identity(Item)}, true}
    || {Kind, Items} <- maps:to_list((rabbit_definitions:all_definitions())#{exchanges => Exchanges}),
       is_list(Items), Item <- Items]),
  maps:from_list([{Kind, Missing}
    || {Kind, Items} <- maps:to_list(Definitions),
       [_ | _] = Missing <-
         [[Item || Item <- Items, not maps:is_key({Kind, identity(Item)}, Live), not ends_itself(Item)]]]).

-spec ends_itself(map()) -> boolean().
ends_itself(#{<<"component">> := <<"shovel">>, <<"value">> := #{} = Value}) ->
  maps:values(maps:with([<<"src-delete-after">>, <<"delete-after">>], Value)) -- [<<"never">>] =/= [];
ends_itself(_) -> false.

%% Lists the names that tell an item apart. Exports have maps and lists, with atoms and texts.
-spec identity(map() | proplists:proplist()) -> [{binary(), binary()}].
identity(Item) when is_map(Item) -> identity(maps:to_list(Item));
identity(Item) ->
  Named = [{rabbit_data_coercion:to_binary(Key), Value} || {Key, Value} <- Item],
  [{Key, rabbit_data_coercion:to_binary(Value)} || Key <- ?IDENTITY, {Own, Value} <- Named, Own =:= Key].

-spec listed(definitions()) -> unicode:chardata().
listed(Definitions) ->
  lists:join("; ", [
    [Kind, " (", lists:join(", ", [[Key, " ", Value] || {Key, Value} <- identity(First)]), ")"
      | [[" and ", integer_to_list(length(Others)), " more"] || Others =/= []]]
    || {Kind, [First | Others]} <- maps:to_list(Definitions)]).

%% A broker silently leaves queues out while fewer nodes run than its target size.
%% A node that never came must not hold queues back, so a majority suffices, three nodes at most.
%% The action `joined` adds the missing members later.
-spec import(definitions(), [node()]) -> ok.
import(Definitions, Nodes) ->
  Least = min(3, length(Nodes) div 2 + 1),
  set_target_size(Least),
  Deadline = erlang:monotonic_time(second) + 120,
  retry(Deadline, fun() -> [too_few || not rabbit_nodes:reached_target_cluster_size()] end),
  Imported = try rabbit_definitions:import_parsed(Definitions) catch _:Why -> Why end,
  Reached = rabbit_nodes:reached_target_cluster_size(),
  set_target_size(length(Nodes)),
  case Imported of
    ok when Reached -> ok;
    ok -> fail(1, "queues are left out while fewer than ~b nodes run", [Least]);
    _ -> fail(1, "~ts", [reason(Imported)])
  end.

-spec set_target_size(pos_integer()) -> ok.
set_target_size(Size) ->
  Formation = application:get_env(rabbit, cluster_formation, []),
  application:set_env(rabbit, cluster_formation,
    lists:keystore(target_cluster_size_hint, 1, Formation, {target_cluster_size_hint, Size})).

-spec reason(term()) -> unicode:chardata().
reason({error, Why}) -> reason(Why);
reason({amqp_error, _, Why, _}) -> reason(Why);
reason(Why) -> try io_lib:format("~ts", [Why]) catch error:_ -> io_lib:format("~0tp", [Why]) end.

%% Imports the definitions again. An import adds and updates, and never deletes.
%% A queue or exchange that exists keeps its arguments.
%% The management API is not used: extra lines may move, close or encrypt it, or change who may log in.
-module(rabbitmq_reload).
-export([reload/2]).
-import(rabbitmq_node, [fail/3, retry/2]).

%% Returns when everything is there.
%% A broker silently leaves queues out while fewer nodes run than its target size.
%% A node that never came must not hold queues back, so a majority suffices, three nodes at most.
%% The action `joined` adds the missing members later.
-spec reload([], rabbitmq_node:context()) -> ok.
reload([], #{nodes := Nodes}) ->
  {ok, Definitions} = file:read_file("/etc/rabbitmq/definitions.json"),
  Least = min(3, length(Nodes) div 2 + 1),
  set_target_size(Least),
  Deadline = erlang:monotonic_time(second) + 120,
  retry(Deadline, fun() -> [too_few || not rabbit_nodes:reached_target_cluster_size()] end),
  Imported = try rabbit_definitions:import_raw(Definitions) catch _:Why -> Why end,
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

%% Completes a change of members, or an upgrade. Runs on one node once all are ready.
-module(rabbitmq_joined).
-export([release_undeclared/2, joined/2]).
-import(rabbitmq_node, [say/2, host_of/1]).
-import(rabbitmq_internals, [warn_of_missing/0]).
-import(rabbitmq_members, [change/2]).
-import(rabbitmq_streams, [replicate/1]).

%% Takes quorum queues off members that are not declared. Prints their hosts, for `rabbitmq-node` to forget.
-spec release_undeclared([], rabbitmq_node:context()) -> [ok].
release_undeclared([], #{nodes := Nodes}) ->
  Undeclared = rabbit_nodes:all() -- Nodes,
  change(shrink, Undeclared),
  [say("~s", [host_of(Node)]) || Node <- Undeclared].

-spec joined([], rabbitmq_node:context()) -> term().
joined([], #{store := Store, nodes := Nodes}) ->
  warn_of_missing(),
  enable_flags(maps:keys(rabbit_feature_flags:list(disabled, stable)) -- [khepri_db]),
  Store =:= khepri andalso is_on_mnesia() andalso move_to_khepri(),
  %% RabbitMQ gives no members to a node that joins later.
  change(grow, Nodes),
  %% A stream takes no further replica while another has stalled. The next deploy adds it.
  try replicate(Nodes)
  catch
    {failed, 76, _} = Advancing -> throw(Advancing);
    {failed, _, Why} -> say("~ts", [Why]);
    _:Why -> say("Error: ~0tp", [Why])
  end.

-spec enable_flags([atom()]) -> ok.
enable_flags([]) -> ok;
enable_flags(Flags) ->
  [ok = rabbit_feature_flags:enable(Flag) || Flag <- Flags],
  say("feature flags enabled, which the next upgrade needs: ~s",
    [lists:join(" ", [atom_to_list(Flag) || Flag <- Flags])]).

-spec is_on_mnesia() -> boolean().
is_on_mnesia() ->
  maps:is_key(khepri_db, rabbit_feature_flags:list(disabled)) andalso
    rabbit_feature_flags:get_state(khepri_db) =:= disabled.

-spec move_to_khepri() -> ok.
move_to_khepri() ->
  ok = rabbit_feature_flags:enable(khepri_db),
  say("metadata is kept in Khepri from now on: there is no way back to Mnesia", []).

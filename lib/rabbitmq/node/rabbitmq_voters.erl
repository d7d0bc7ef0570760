%% Makes the members of quorum queues vote that their queue counts as voters.
%%
%% A member that was added to an existing queue starts as `promotable`. If it restarts from a recovery
%% checkpoint (RabbitMQ 4.3.6), it skips its promotion in the log. It then reports `voter`, but ignores all
%% elections, so its queue can stay without a leader when another node stops.
%% `rabbitmq-entrypoint` prevents that at a boot. This module covers `revive`, `start_app` and earlier boots.
-module(rabbitmq_voters).
-export([voters/2, restore_local/0]).
-import(rabbitmq_node, [say/2, host_of/1]).

%% Prints a warning for each node with members that still do not vote. Skips a node that does not answer.
-spec voters([], rabbitmq_node:context()) -> term().
voters([], #{nodes := Nodes, load := Load}) ->
  Restore = fun(Node) -> Load(Node, ?MODULE_STRING), exit({left, erpc:call(Node, ?MODULE, restore_local, [])}) end,
  Calls = [{Node, spawn_monitor(fun() -> Restore(Node) end)} || Node <- Nodes, lists:member(Node, [node() | nodes()])],
  [receive
    {'DOWN', Monitor, _, _, {left, [_ | _] = Names}} ->
      say("Warning: ~s does not vote in ~b of its quorum queues, and cannot be repaired while it runs: restart it",
        [host_of(Node), length(Names)]);
    {'DOWN', Monitor, _, _, _} -> ok
   after 20000 -> exit(Process, kill)
   end || {Node, {Process, Monitor}} <- Calls].

%% Returns the members that still do not vote.
-spec restore_local() -> [atom()].
restore_local() ->
  Names = [Name || ets:whereis(ra_state) =/= undefined, {Name, _, voter} <- ets:tab2list(ra_state)],
  Forgetful = lists:filter(fun is_promotable/1, Names),
  %% Ra has no call for this. A change of the members would do it, but needs a leader.
  Refresh = fun({Role, Record}) -> {Role, list_to_tuple(lists:map(fun refresh/1, tuple_to_list(Record)))} end,
  [try sys:replace_state(Name, Refresh) catch _:_ -> unchanged end || Name <- Forgetful],
  lists:filter(fun is_promotable/1, Forgetful).

%% A member may stop meanwhile. `rabbitmq_internals` reports a RabbitMQ that does not have this call.
-spec is_promotable(atom()) -> boolean().
is_promotable(Name) ->
  try ra:member_overview({Name, node()}) of
    {ok, #{membership := promotable}, _} -> true;
    _ -> false
  catch _:_ -> false
  end.

%% Takes the membership from the member's own list of the cluster, as Ra does when it replays the log.
-spec refresh(term()) -> term().
refresh(#{membership := promotable, cluster := _} = Server) -> Server#{membership := ra_server:get_membership(Server)};
refresh(Field) -> Field.

%% The steps of `rabbitmq-recover`, on a node that has data. Their arguments are the nodes that have none.
%%
%% A Raft group that keeps its majority is left alone. A group with one replica left is shrunk to that
%% replica.
%% A group with several replicas and no majority is rejected: to choose among them could lose messages.
-module(rabbitmq_survivor).
-export([survivor/2, local_members/1, shrink_queue/4]).
-import(rabbitmq_node, [say/2, fail/3, name_of/1, info/2, host_of/1]).

-spec survivor([string(), ...], rabbitmq_node:context()) -> term().
survivor([Step | Empty], _) -> step(Step, [list_to_atom(Node) || Node <- Empty]).

-spec step(string(), [node()]) -> term().
%% The node with the lowest count is chosen, so one that cannot read its status reports more than any cluster has.
step("company", _) ->
  say("~b", [try length(element(3, rabbit_node_monitor:read_cluster_status())) catch _:_ -> 99 end]);
%% Mnesia waits for each node that may have outlived this one. Khepri waits for a majority.
step("metadata", Empty) ->
  Khepri = local_members(rabbitmq_metadata),
  shrink(rabbitmq_metadata, "the metadata", Empty),
  length(Khepri) =< 1 andalso is_pid(whereis(mnesia_sup)) andalso not rabbit:is_running() andalso
    [mnesia:force_load_table(Table) || Table <- mnesia:system_info(tables)];
step("queues", Empty) ->
  shrink(rabbit_stream_coordinator, "the coordinator of streams", Empty),
  [shrink_queue(amqqueue:get_type(Queue), Queue, Last, Members -- [Last])
    || Type <- [quorum, stream], Queue <- rabbit_amqqueue:list_by_type(Type),
       Members <- [info(Queue, members)], Last <- last_replica(["queue ", name_of(Queue)], Members, Empty)].

-spec local_members(atom()) -> [node()].
local_members(Name) ->
  case is_pid(whereis(Name)) andalso ra:members({local, {Name, node()}}) of
    {ok, Members, _} -> [Node || {_, Node} <- Members];
    false -> [];
    _ -> fail(1, "~s does not report its members: try again", [Name])
  end.

%% Lists the one node to shrink a group to. Lists none for a group with a majority, or without a replica.
-spec last_replica(unicode:chardata(), [node()], [node()]) -> [node()].
last_replica(What, Members, Empty) ->
  case Members -- Empty of
    Left when 2 * length(Left) > length(Members); Left =:= [] -> [];
    [Last] -> say("~ts continues with the replica on ~s", [What, host_of(Last)]), [Last];
    Left ->
      fail(1, "~ts has ~b of ~b replicas, and no majority: bring back a disk, or empty all but the most complete",
        [What, length(Left), length(Members)])
  end.

-spec shrink(atom(), string(), [node()]) -> [ok].
shrink(Name, What, Empty) ->
  [ok = ra_server_proc:force_shrink_members_to_current_member({Name, Last})
    || Last <- last_replica(What, local_members(Name), Empty)].

-spec shrink_queue(atom(), rabbitmq_node:queue(), node(), [node()]) -> term().
shrink_queue(rabbit_quorum_queue, Queue, Last, _) ->
  {_, Vhost, _, Name} = amqqueue:get_name(Queue),
  ok = erpc:call(Last, rabbit_quorum_queue, force_shrink_member_to_current_member, [Vhost, Name], 60000);
%% Asks the coordinator itself: with Mnesia, a stream without a leader is not found by its name.
shrink_queue(rabbit_stream_queue, Queue, _, Others) ->
  #{name := Id} = amqqueue:get_type_state(Queue),
  [rabbit_stream_coordinator:delete_replica(Id, Node) || Node <- Others].

#!/bin/bash
# Prints how many quorum queues there are, and the hosts that do not have a replica of each.
set -euo pipefail

# Newer series keep the members of a quorum queue as a map.
question='Members = [if is_map(Nodes) -> maps:keys(Nodes); true -> Nodes end
    || Queue <- rabbit_amqqueue:list_by_type(quorum), #{nodes := Nodes} <- [amqqueue:get_type_state(Queue)]],
  Counts = [io_lib:format(", ~b with a replica on ~s", [Count, lists:last(string:split(atom_to_list(Node), "@"))])
    || Node <- lists:sort(rabbit_nodes:all()),
       Count <- [length([Each || Each <- Members, lists:member(Node, Each)])], Count < length(Members)],
  [io:format("~b quorum queues~s~n", [length(Members), Counts]) || Members =/= []], ok.'
LIMIT=10 /opt/brokers/bin/rabbitmq-eval "$question" | sed '$d'

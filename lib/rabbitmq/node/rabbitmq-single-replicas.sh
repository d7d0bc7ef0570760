#!/bin/bash
# Prints the durable queues that only one node of a cluster has, as `SingleReplicas.command` describes.
# It also lists the queues of a node that is down.
set -euo pipefail

# Only RabbitMQ 3 has mirrors. Newer series keep the members of a quorum queue as a map.
question='NodesOf = fun(Queue) ->
    case {amqqueue:get_type_state(Queue), amqqueue:get_pid(Queue)} of
      {#{nodes := #{} = Members}, _} -> maps:keys(Members);
      {#{nodes := Members}, _} -> Members;
      {_, Leader} ->
        Mirrors = try [_ | _] = amqqueue:get_slave_pids(Queue) catch error:_ -> [] end,
        [node(Pid) || Pid <- [Leader | Mirrors], is_pid(Pid)]
    end
  end,
  Durable = try rabbit_db_queue:get_all_durable() catch error:undef -> ets:tab2list(rabbit_durable_queue) end,
  Queues = maps:from_list([{amqqueue:get_name(Each), Each} || Each <- Durable ++ rabbit_amqqueue:list()]),
  Found = [{lists:last(string:split(atom_to_binary(Node), "@")), <<Name/binary, " in vhost ", Vhost/binary>>}
    || length(rabbit_nodes:all()) > 1, Queue <- maps:values(Queues),
       amqqueue:is_durable(Queue), not is_pid(amqqueue:get_exclusive_owner(Queue)),
       [Node] <- [NodesOf(Queue)], {_, Vhost, _, Name} <- [amqqueue:get_name(Queue)]],
  ByHost = [{Host, #{count => length(Names), names => lists:sublist(lists:sort(Names), 5)}}
    || Host <- proplists:get_keys(Found), Names <- [proplists:get_all_values(Host, Found)]],
  io:format("~s~n", [base64:encode(iolist_to_binary(rabbit_json:encode(maps:from_list(ByHost))))]).'
LIMIT=20 /opt/brokers/bin/rabbitmq-eval "$question" | sed -n 1p | base64 -d

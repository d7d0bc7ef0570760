%% Counts and moves the leaders of queues and streams.
-module(rabbitmq_leaders).
-export([describe/2, drain/2, settle/2]).
-import(rabbitmq_node, [say/2]).

%% Prints the release and the share of this node, for people who look at all hosts.
-spec describe([], rabbitmq_node:context()) -> ok.
describe([], _) ->
  Queues = rabbit_amqqueue:list(),
  Led = [Queue || Queue <- Queues, is_here(amqqueue:get_pid(Queue))],
  say("RabbitMQ ~s, leads ~b of ~b queues", [rabbit_misc:version(), length(Led), length(Queues)]).

-spec is_here(term()) -> boolean().
is_here({_, Node}) -> Node =:= node();
is_here(Leader) -> is_pid(Leader) andalso node(Leader) =:= node().

%% Sends clients and leaders to other nodes, right before a stop. A restart ends the maintenance.
-spec drain([], rabbitmq_node:context()) -> ok.
drain([], _) -> ok = rabbit_maintenance:drain().

%% Spreads the leaders over all nodes.
-spec settle([], rabbitmq_node:context()) -> ok.
settle([], _) ->
  case rabbit_amqqueue:rebalance(all, <<".*">>, <<".*">>) of
    {ok, _} -> ok;
    %% A killed deploy has begun the same work.
    {error, rebalance_in_progress} -> ok;
    {error, Why} -> error(Why)
  end.

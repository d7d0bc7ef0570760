#!/bin/bash
# Prints what runs here and what it does for the others, for people who look at all hosts.
set -euo pipefail

answer=$(/opt/brokers/bin/rabbitmq-eval '
  Leaders = [case amqqueue:get_pid(Queue) of {_, Node} -> Node; Pid when is_pid(Pid) -> node(Pid); _ -> none end
    || Queue <- rabbit_amqqueue:list()],
  io:format("RabbitMQ ~s, leads ~b of ~b queues~n",
    [rabbit_misc:version(), length([ok || Node <- Leaders, Node =:= node()]), length(Leaders)]).')
head -n 1 <<<"$answer"

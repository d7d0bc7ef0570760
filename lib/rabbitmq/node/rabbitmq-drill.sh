#!/bin/bash
# rabbitmq-drill prepare | send | read | remove | leads-most
# Uses a quorum queue in a vhost of its own, which no policy of the user reaches.
# `leads-most` exits 0 on a node that leads queues, unless another leads more.
set -euo pipefail

readonly NAME='<<"cdktf-brokers-drill">>'

evaluate() {
  /opt/brokers/bin/rabbitmq-eval "$1."
}

# Evaluates $1 with `Channel`, of the broker's own client. Records are written as the tuples that they are.
on_channel() {
  evaluate "{ok, _} = application:ensure_all_started(amqp_client),
    {ok, Parameters} = amqp_uri:parse(\"amqp:///cdktf-brokers-drill\"),
    {ok, Connection} = amqp_connection:start(Parameters),
    try {ok, Channel} = amqp_connection:open_channel(Connection), $1
    after catch amqp_connection:close(Connection, 1000) end"
}

remove() {
  evaluate "rabbit_vhost:exists($NAME) andalso rabbit_vhost:delete($NAME, $NAME)" >/dev/null
}

case $1 in
  prepare)
    remove
    evaluate "rabbit_vhost:add($NAME, $NAME)" >/dev/null
    leader=$(on_channel "amqp_channel:call(Channel, {'queue.declare', 0, $NAME, false, true, false, false, false,
        [{<<\"x-queue-type\">>, longstr, <<\"quorum\">>}]}),
      {ok, Queue} = rabbit_amqqueue:lookup({resource, $NAME, queue, $NAME}),
      [{members, Members}] = rabbit_amqqueue:info(Queue, [members]),
      length(Members) > 2 andalso element(2, amqqueue:get_pid(Queue))")
    [[ $leader == *@* ]] || { echo 'its queues have fewer than three copies' >&2 && exit 1; }
    leader=${leader//\'/}
    echo "${leader#*@} rabbitmq"
    ;;
  send)
    while read -r message; do
      confirmed=$(LIMIT=10 on_channel "amqp_channel:call(Channel, {'confirm.select', false}),
        Properties = erlang:make_tuple(15, undefined, [{1, 'P_basic'}]),
        amqp_channel:call(Channel, {'basic.publish', 0, <<>>, $NAME, false, false},
          {amqp_msg, Properties, <<\"$message\">>}),
        amqp_channel:wait_for_confirms(Channel, 2)" 2>/dev/null </dev/null) || confirmed=false
      if [[ $confirmed == true ]]; then echo ok; else echo no; fi
    done
    ;;
  read)
    LIMIT=600 on_channel "(fun Next() ->
        case amqp_channel:call(Channel, {'basic.get', 0, $NAME, true}) of
          {_, {amqp_msg, _, Body}} -> io:format(\"~s~n\", [Body]), Next();
          {'basic.get_empty', _} -> ok
        end
      end)()"
    ;;
  remove) remove ;;
  leads-most)
    [[ $(evaluate "Leaders = [case amqqueue:get_pid(Queue) of {_, Node} -> Node; Pid -> catch node(Pid) end
        || Queue <- rabbit_amqqueue:list()],
      Counts = [{length([Other || Other <- Leaders, Other =:= Each]), Each} || Each <- lists:usort(Leaders)],
      element(2, lists:max([{0, none} | Counts])) =:= node()") == true ]]
    ;;
esac

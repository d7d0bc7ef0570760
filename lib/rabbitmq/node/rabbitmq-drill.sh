#!/bin/bash
# rabbitmq-drill prepare | send | read | remove | leads-most
# Uses three quorum queues in a vhost of its own, which no policy of the user reaches. Messages expire from the
# second into the first. A consumer takes those of the third, and acknowledges none.
# `leads-most` exits 0 on a node that leads queues, unless another leads more.
set -euo pipefail

readonly NAME='<<"cdktf-brokers-drill">>' EXPIRING='<<"expiring">>' HELD='<<"unacknowledged">>'
readonly HOLDER=cdktf_brokers_drill TTL_MILLISECONDS=10000
# A queue sends an unconfirmed dead letter again after three minutes.
readonly DUE_SECONDS=240

evaluate() {
  /opt/brokers/bin/rabbitmq-eval "$1."
}

# Prints Erlang that evaluates $1 with `Channel`, of the broker's own client. Records are written as tuples.
with_channel() {
  echo "{ok, _} = application:ensure_all_started(amqp_client),
    {ok, Parameters} = amqp_uri:parse(\"amqp:///cdktf-brokers-drill\"),
    {ok, Connection} = amqp_connection:start(Parameters),
    try {ok, Channel} = amqp_connection:open_channel(Connection), $1
    after catch amqp_connection:close(Connection, 1000) end"
}

on_channel() {
  evaluate "$(with_channel "$1")"
}

# Starts the consumer in this node. It ends on the message `stop`, with its channel, or after 20 minutes.
hold() {
  evaluate "Caller = self(), register($HOLDER, spawn(fun() ->
    group_leader(whereis(init), self()),
    $(with_channel "Monitor = monitor(process, Channel),
      amqp_channel:subscribe(Channel, {'basic.consume', 0, $HELD, <<>>, false, false, false, false, []}, self()),
      Caller ! consuming,
      receive stop -> ok; {'DOWN', Monitor, _, _, _} -> ok after 1200000 -> ok end")
  end)), receive consuming -> ok after 20000 -> error(no_consumer) end" >/dev/null </dev/null
}

release() {
  evaluate "catch $HOLDER ! stop" >/dev/null </dev/null
}

# Prints the messages that are ready, and takes them out.
take() {
  LIMIT=600 on_channel "[(fun Next() ->
      case amqp_channel:call(Channel, {'basic.get', 0, Queue, true}) of
        {_, {amqp_msg, _, Body}} -> io:format(\"~s~n\", [Body]), Next();
        {'basic.get_empty', _} -> ok
      end
    end)() || Queue <- [$NAME, $HELD]], ok"
}

# Succeeds when the messages $1 have each number in all three kinds.
is_complete() {
  sort -u <<<"$1" | awk -F : '/-[0-9]/ { kinds[$1]++ } END { for (each in kinds) if (kinds[each] < 3) exit 1 }'
}

remove() {
  evaluate "rabbit_vhost:exists($NAME) andalso rabbit_vhost:delete($NAME, $NAME)" >/dev/null
}

case $1 in
  prepare)
    remove
    evaluate "rabbit_vhost:add($NAME, $NAME)" >/dev/null
    leader=$(on_channel "Declare = fun(Name, Arguments) ->
        amqp_channel:call(Channel, {'queue.declare', 0, Name, false, true, false, false, false,
          [{<<\"x-queue-type\">>, longstr, <<\"quorum\">>},
           {<<\"x-queue-leader-locator\">>, longstr, <<\"client-local\">>} | Arguments]})
      end,
      Declare($NAME, []),
      Declare($HELD, []),
      Declare($EXPIRING, [{<<\"x-message-ttl\">>, long, $TTL_MILLISECONDS},
        {<<\"x-dead-letter-exchange\">>, longstr, <<>>},
        {<<\"x-dead-letter-routing-key\">>, longstr, $NAME},
        {<<\"x-dead-letter-strategy\">>, longstr, <<\"at-least-once\">>},
        {<<\"x-overflow\">>, longstr, <<\"reject-publish\">>}]),
      {ok, Queue} = rabbit_amqqueue:lookup({resource, $NAME, queue, $NAME}),
      [{members, Members}] = rabbit_amqqueue:info(Queue, [members]),
      length(Members) > 2 andalso element(2, amqqueue:get_pid(Queue))")
    [[ $leader == *@* ]] || { echo 'its queues have fewer than three replicas' >&2 && exit 1; }
    leader=${leader//\'/}
    echo "${leader#*@} rabbitmq dead-lettered unacknowledged"
    ;;
  send)
    hold
    while read -r message; do
      confirmed=$(LIMIT=10 on_channel "amqp_channel:call(Channel, {'confirm.select', false}),
        Properties = erlang:make_tuple(15, undefined, [{1, 'P_basic'}]),
        [amqp_channel:call(Channel, {'basic.publish', 0, <<>>, Queue, false, false}, {amqp_msg, Properties, Body})
          || {Queue, Body} <- [{$NAME, <<\"$message\">>}, {$EXPIRING, <<\"$message:dead-lettered\">>},
            {$HELD, <<\"$message:unacknowledged\">>}]],
        amqp_channel:wait_for_confirms(Channel, 2)" 2>/dev/null </dev/null) || confirmed=false
      if [[ $confirmed == true ]]; then echo ok; else echo no; fi
    done
    ;;
  read)
    release
    messages=$(take)
    until is_complete "$messages" || ((SECONDS > DUE_SECONDS)); do
      sleep 2
      messages+=$'\n'$(take)
    done
    echo "$messages"
    ;;
  remove) remove ;;
  leads-most)
    [[ $(evaluate "Leaders = [case amqqueue:get_pid(Queue) of {_, Node} -> Node; Pid -> catch node(Pid) end
        || Queue <- rabbit_amqqueue:list()],
      Counts = [{length([Other || Other <- Leaders, Other =:= Each]), Each} || Each <- lists:usort(Leaders)],
      element(2, lists:max([{0, none} | Counts])) =:= node()") == true ]]
    ;;
esac

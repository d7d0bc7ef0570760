#!/bin/bash
# Exits 0 when the broker in this container may be followed by release or series $1, otherwise prints one sentence on standard
# error. Prints what that one does in another way. The other arguments say so of what may run, FROM=REASON why it may not be followed,
# FROM:CONDITION,CONDITION what must hold before. The first one that fits counts; FROM is a series, SERIES<PATCH for releases before
# that one, or else.
set -euo pipefail
# What the image has: the broker need not run.
# shellcheck source=lib/rabbitmq/node/rabbitmq-release.sh
. "${0%/*}/rabbitmq-release"

to=$1
shift

refuse() {
  echo "RabbitMQ $release cannot become $to: $*" >&2
  exit 1
}
# An image that tells something else, e.g. of a build of one's own.
[[ $release =~ ^([0-9]+\.[0-9]+)(\.([0-9]+))? ]] || exit 0
running=${BASH_REMATCH[1]} patch=${BASH_REMATCH[3]:-0}

answer=''
for answer in "$@"; do
  key=${answer%%[=:]*}
  case $key in
    "$running" | else) break ;;
    "$running<"*) ((patch >= ${key#*<})) || break ;;
  esac
done
answer=${answer#"$key"}
[[ $answer != =* ]] || refuse "${answer#=}"
conditions=${answer#:}
[[ $conditions ]] || exit 0

# Of a quorum queue the state tells: its messages, those that came back, and what its consumers have. A match specification looks at a
# million of them in a tenth of a second.
answer=$(/opt/brokers/bin/rabbitmq-eval '
  Khepri = fun() -> [khepri_db || rabbit_feature_flags:is_enabled(khepri_db)] end,
  NameOf = fun(Q) -> case amqqueue:get_name(Q) of
    {_, <<"/">>, _, Queue} -> Queue;
    {_, Vhost, _, Queue} -> [Queue, " in vhost ", Vhost] end end,
  Set = fun(Key, Q) -> rabbit_queue_type_util:args_policy_lookup(Key, fun(Value, _) -> Value end, Q) =/= undefined end,
  Dropping = fun() -> [Q || Q <- rabbit_amqqueue:list_by_type(rabbit_quorum_queue),
    not Set(<<"delivery-limit">>, Q), not Set(<<"dead-letter-exchange">>, Q)] end,
  Worn = ets:match_spec_compile([{X, [{is_map, {tl, X}}, {list_to_atom(">="), {map_get, delivery_count, {tl, X}}, 20}], [true]}
    || X <- [list_to_atom("$" ++ "1")]]),
  HasWorn = fun(Q) -> {Name, _} = amqqueue:get_pid(Q),
    case ra:local_query({Name, node()}, fun(State) ->
      Taken = [Message || Consumer <- maps:values(element(10, State)), Message <- maps:values(element(5, Consumer))],
      lists:any(fun(Messages) -> ets:match_spec_run(Messages, Worn) =/= [] end,
        [Taken | [lqueue:to_list(element(Place, State)) || Place <- [3, 5]]]) end) of
      {ok, {_, true}, _} -> true;
      _ -> false end end,
  InTheWay = fun
    (feature_flags) -> {"enable its stable feature flags first, by rabbitmqctl enable_feature_flag",
      maps:keys(rabbit_feature_flags:list(disabled, stable)) -- [khepri_db]};
    (khepri) -> {"enable the feature flag first that moves the metadata to Khepri, with no way back", [khepri_db] -- Khepri()};
    (no_khepri) -> {"an experimental feature flag is enabled, so move the messages to a new cluster instead", Khepri()};
    (no_mirrors) -> {"delete the policies that mirror queues first",
      [Name || P <- rabbit_policy:list(), {name, Name} <- P, {definition, Keys} <- P,
        lists:any(fun({<<"ha-", _/binary>>, _}) -> true; (_) -> false end, Keys)]};
    (no_transients) -> {"delete the queues first that are neither durable nor exclusive",
      [NameOf(Q) || Q <- rabbit_amqqueue:list(), not amqqueue:is_durable(Q), amqqueue:get_exclusive_owner(Q) =:= none]};
    (no_drops) -> {"messages that came back 20 times would be dropped at the next return: set delivery-limit by a policy first, for the queues",
      [NameOf(Q) || Q <- Dropping(), HasWorn(Q)]};
    (no_small_frames) -> {"clients whose frame_max is below 8192 could not connect any more: update them first, those of",
      lists:usort([User || [{user, User}, {frame_max, Size}] <- rabbit_networking:connection_info_all([user, frame_max]),
        is_integer(Size), Size > 0, Size < 8192])};
    (_) -> {"", []} end,
  Changes = fun
    (no_drops) -> {"drops a message at its 21st return where a queue has neither a delivery limit nor a dead letter exchange",
      [NameOf(Q) || Q <- Dropping()]};
    (message_size) -> {"refuses messages above 16 MiB unless extraLines sets another limit",
      ["max_message_size" || application:get_env(rabbit, max_message_size, 134217728) =:= 134217728]};
    (_) -> {"", []} end,
  Say = fun(Kind, {Text, Names}) -> {Some, More} = lists:split(min(10, length(Names)), Names),
    io:format("~s ~ts: ~ts~s~n", [Kind, Text, lists:join(", ", [io_lib:format("~ts", [Name]) || Name <- Some]),
      [io_lib:format(", and ~b more", [length(More)]) || More =/= []]]) end,
  [Say(Kind, Found) || {Kind, Look} <- [{"no", InTheWay}, {"new", Changes}], Condition <- ['"$conditions"'],
    {_, [_ | _]} = Found <- [Look(Condition)]],
  io:format("asked~n").' 2>&1) || refuse "it does not tell what it has, so heal it first: $(tail -n 1 <<<"$answer")"
[[ $answer != 'no '* ]] || refuse "$(sed -n '1s/^no //p' <<<"$answer")"
sed -n "s/^new /RabbitMQ $to /p" <<<"$answer"

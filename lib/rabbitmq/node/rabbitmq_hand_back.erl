%% The steps of `warren-hand-back`, in the standby broker.
%% The two brokers are not clustered, so their Erlang nodes must not connect.
%% A step therefore prints its calls for the active broker, and the script takes them there.
-module(rabbitmq_hand_back).
-export([hand_back/2, watch/1]).
-import(rabbitmq_node, [say/2]).

%% `HAND_BACK_USER` in hand-back.ts reserves the name.
-define(USER, <<"hand-back">>).

-spec hand_back([string(), ...], rabbitmq_node:context()) -> term().
hand_back(["watch", Path], _) ->
  [begin unregister(hand_back), exit(Pid, kill) end || Pid <- [whereis(hand_back)], is_pid(Pid)],
  register(hand_back, spawn(fun() -> group_leader(whereis(init), self()), watch(Path) end));
hand_back(["count"], _) -> say("~b", [count()]);
%% The user is for one move only, so a password in the log of a broken shovel is worthless afterwards.
%% Only the hash of the password is printed.
hand_back(["user"], _) ->
  Password = integer_to_binary(binary:decode_unsigned(crypto:strong_rand_bytes(32)), 16),
  persistent_term:put(hand_back, Password),
  User = #{
    name => ?USER, tags => <<>>, hashing_algorithm => <<"rabbit_password_hashing_sha256">>,
    password_hash => base64:encode(rabbit_password:hash(rabbit_password_hashing_sha256, Password))},
  Vhosts = lists:usort([amqqueue:get_vhost(Queue) || {Queue, _} <- left()]),
  for_active([{put_user, [User, undefined, ?USER]}
    | [{set_permissions, [?USER, Vhost, <<".*">>, <<".*">>, <<".*">>, ?USER]} || Vhost <- Vhosts]]);
hand_back(["start", Host], _) -> [ok = start_shovel(Queue, Host) || {Queue, _} <- left()];
hand_back(["stop"], _) ->
  [rabbit_runtime_parameters:clear(Vhost, <<"shovel">>, Name, ?USER)
    || Parameter <- rabbit_runtime_parameters:list(), {component, <<"shovel">>} <- Parameter,
       {vhost, Vhost} <- Parameter, {name, <<"hand-back ", _/binary>> = Name} <- Parameter],
  persistent_term:erase(hand_back),
  for_active([{delete_user, [?USER, ?USER]}]).

%% Prints calls as an expression for `rabbitmq-eval`. Each of these functions throws when it fails.
-spec for_active([{Function :: atom(), Arguments :: [term()]}]) -> ok.
for_active(Calls) ->
  say("[apply(rabbit_auth_backend_internal, Function, Arguments) || {Function, Arguments} <- ~w].", [Calls]).

%% Records every 2 s how many messages could be moved: none while a client is connected.
%% Calls itself by its module, so that it outlives a change of this code.
-spec watch(file:filename()) -> no_return().
watch(Path) ->
  try
    Count = case ets:info(connection_created, size) of 0 -> count(); _ -> 0 end,
    file:write_file(Path, integer_to_list(Count) ++ "\n")
  catch _:_ -> ok
  end,
  timer:sleep(2000),
  ?MODULE:watch(Path).

-spec count() -> non_neg_integer().
count() -> lists:sum([Count || {_, Count} <- left()]).

%% Lists the durable queues with messages. Other queues end with their clients, and streams cannot be emptied.
%% Ready messages are known at once. Unacknowledged ones are in the figures, which are up to 5 s old.
-spec left() -> [{rabbitmq_node:queue(), pos_integer()}].
left() ->
  [{Queue, Count}
    || Queue <- rabbit_amqqueue:list(), amqqueue:is_durable(Queue), not amqqueue:is_auto_delete(Queue),
       amqqueue:get_type(Queue) =/= rabbit_stream_queue, {ok, Ready, _} <- [rabbit_amqqueue:stat(Queue)],
       Count <- [max(Ready, proplists:get_value(messages, rabbit_amqqueue:info(Queue, [messages]), 0))],
       Count > 0].

-spec start_shovel(rabbitmq_node:queue(), string()) -> ok | {error_string, string()}.
start_shovel(Queue, Host) ->
  {_, Vhost, _, Name} = amqqueue:get_name(Queue),
  Path = [io_lib:format("%~2.16.0B", [Byte]) || <<Byte>> <= Vhost],
  Active = ["amqp://hand-back:", persistent_term:get(hand_back), "@", Host, ":5672/", Path, "?heartbeat=5"],
  Shovel = rabbit_json:encode(#{
    <<"src-protocol">> => <<"amqp091">>,
    <<"src-queue">> => Name,
    <<"src-uri">> => iolist_to_binary(["amqp:///", Path]),
    <<"dest-protocol">> => <<"amqp091">>,
    <<"dest-queue">> => Name,
    <<"dest-uri">> => iolist_to_binary(Active),
    <<"dest-queue-args">> => rabbit_misc:amqp_table(amqqueue:get_arguments(Queue)),
    <<"ack-mode">> => <<"on-confirm">>,
    <<"reconnect-delay">> => 1}),
  rabbit_runtime_parameters:parse_set(Vhost, <<"shovel">>, <<"hand-back ", Name/binary>>, Shovel, none).

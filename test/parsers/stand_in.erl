%% Stands in for the modules of RabbitMQ, whose real ones fail or refuse only in their own time.
%% /tmp/answers holds a function of a name and arguments. /tmp/calls gets a line for each call.
%% A queue is a map of what the broker tells about it.
-module(stand_in).
-export([start/0, call/3]).

-spec start() -> no_return().
start() ->
  [replace(Module) || Module <- [
    amqqueue, gen_server2, ra, ra_directory, rabbit, rabbit_alarm, rabbit_amqqueue, rabbit_db_cluster,
    rabbit_feature_flags, rabbit_maintenance, rabbit_misc, rabbit_nodes, rabbit_policy, rabbit_queue_type_ra,
    rabbit_quorum_queue, rabbit_stream_coordinator, rabbit_stream_queue, rabbit_upgrade_preparation]],
  register(vm_memory_monitor, self()),
  ok = file:write_file("/tmp/started", ""),
  timer:sleep(infinity).

-spec replace(module()) -> term().
replace(Module) ->
  merl:compile_and_load(merl:qquote(
    "-module('@module'). -export(['$handle_undefined_function'/2]). "
    "'$handle_undefined_function'(Function, Arguments) -> stand_in:call(_@module, Function, Arguments).",
    [{module, merl:term(Module)}])).

-spec call(module(), atom(), [term()]) -> term().
call(Module, Function, Arguments) ->
  ok = file:write_file("/tmp/calls", io_lib:format("~s ~0p~n", [Function, Arguments]), [append]),
  {ok, Answer} = file:script("/tmp/answers"),
  case Answer(Function, Arguments) of
    usual when Module =:= amqqueue -> field(Function, hd(Arguments));
    usual -> usual(Function, Arguments);
    Given -> Given
  end.

-spec field(atom(), map()) -> term().
field(get_name, #{name := Name}) -> {resource, <<"/">>, queue, Name};
field(get_type, #{type := Type}) -> list_to_atom(lists:concat([rabbit_, Type, '_queue']));
field(get_pid, Queue) -> pid_on(maps:get(node, Queue, node()));
field(get_exclusive_owner, _) -> none;
field(get_type_state, Queue) -> Queue;
field(Function, Queue) -> maps:get(Function, Queue, []).

%% Makes the identifier of a process that does not exist, in the external term format.
-spec pid_on(node()) -> pid().
pid_on(Node) ->
  <<131, Name/binary>> = term_to_binary(Node),
  binary_to_term(<<131, 88, Name/binary, 0:96>>).

%% Answers as a healthy cluster of three nodes of 4.0.5 without queues.
-spec usual(atom(), [term()]) -> term().
usual(all, []) -> ['rabbit@n-1', 'rabbit@n-2', 'rabbit@n-3'];
usual(cli_cluster_status, []) -> [{running_nodes, usual(all, [])}];
usual(is_running, _) -> true;
usual(Function, []) when Function =:= version; Function =:= product_version -> "4.0.5";
usual(list, [disabled | _]) -> #{};
usual(list_by_type, [Type]) -> [Queue || Queue <- rabbit_amqqueue:list(), maps:get(type, Queue) =:= Type];
usual(info, [Queue, [Key]]) -> [{Key, maps:get(Key, Queue)}];
usual(rebalance, _) -> {ok, []};
usual(Function, _) when Function =:= add_members; Function =:= delete_members -> error(undef);
usual(Function, _) ->
  case lists:member(Function, [drain, revive, stop, add_replica, delete_replica]) of
    true -> ok;
    false -> []
  end.

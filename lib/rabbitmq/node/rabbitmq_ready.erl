%% Decides whether this node is healthy and sees the whole cluster. Reports the first rule that is broken:
%%
%% 1. The node is not in maintenance. It sees every declared node. Any other is drift.
%% 2. Every node has its declared type, disc or RAM.
%% 3. No node is cut off.
%% 4. The node watches its memory, and runs the declared version.
%% 5. Its members of quorum queues and streams run.
%% 6. No node has an alarm.
-module(rabbitmq_ready).
-export([ready/2, ready_despite_alarms/2, why_closed/2, declared/2]).
-import(rabbitmq_node, [say/2, fail/3, name_of/1, info/2, node_of/1, host_of/1]).

%% Ignores `Hosts` and their errors. Fails with 75 for missing nodes, which are worth waiting for.
%% Fails with 4 for a fault of the network, with 5 if a restart helps, and with 6 if the code must change.
%% Fails with 77 and the cause for a node in maintenance.
-spec ready([string()], rabbitmq_node:context()) -> term().
ready(Hosts, Context) ->
  ready_despite_alarms(Hosts, Context),
  check_alarms([node_of(Host) || Host <- Hosts]).

-spec ready_despite_alarms([string()], rabbitmq_node:context()) -> term().
ready_despite_alarms(Hosts, #{version := Version, ram_nodes := RamNodes, nodes := Nodes}) ->
  rabbit:is_running() andalso is_drained(node()) andalso fail(77, "drained", []),
  Ignored = [node_of(Host) || Host <- Hosts],
  Status = try rabbit_db_cluster:cli_cluster_status() catch error:undef -> rabbit_mnesia:status() end,
  Running = lists:sort(proplists:get_value(running_nodes, Status, [])) -- Ignored,
  check_nodes(Nodes -- Ignored, Running),
  InRam = [Node || {nodes, Types} <- Status, {ram, Members} <- Types, Node <- Members],
  [fail(1, "~s is a ~s node, declared is ~s: change_cluster_node_type changes it", [host_of(Node) | Types])
    || {Wrong, Types} <- [{InRam -- RamNodes, [ram, disc]}, {RamNodes -- InRam, [disc, ram]}],
       Node <- Wrong -- Ignored],
  [fail(4, "reports a network partition", [])
    || {partitions, Partitions} <- Status, {Node, Others} <- Partitions,
       not lists:member(Node, Ignored), Others -- Ignored =/= []],
  check_memory_monitor(),
  check_version(Version),
  rabbit:is_running() andalso check_quorum_members(),
  %% Streams come last: their members know of each other only in a whole cluster.
  check_streams(Ignored).

%% Prints the cause if `Host` has closed its listeners on request, and not for a boot or in a minority.
-spec why_closed([string()], rabbitmq_node:context()) -> term().
why_closed([Host], _) ->
  Node = node_of(Host),
  lists:member(Node, [node() | nodes()]) andalso
    case rabbit:is_running(Node) andalso {drained, is_drained(Node)} of
      {drained, true} -> say("drained", []);
      {drained, false} -> is_suspended(Node) andalso say("listeners-suspended", []);
      false -> is_stopped(Node) andalso say("app-stopped", [])
    end.

%% Rules out a boot, a shutdown, and Mnesia's handling of a partition, which has this process meanwhile.
-spec is_stopped(node()) -> boolean().
is_stopped(Node) ->
  element(1, call(Node, init, get_status, [])) =:= started andalso
    call(Node, erlang, whereis, [rabbit_outside_app_process]) =:= undefined andalso
    call(Node, rabbit_boot_state, get, []) =:= stopped.

%% The status from before a restart lasts until the end of the boot.
-spec is_drained(node()) -> boolean().
is_drained(Node) ->
  call(Node, rabbit, is_booting, []) =/= true andalso call(Node, rabbit_maintenance, status_local_read, [Node]) =:= draining.

-spec is_suspended(node()) -> boolean().
is_suspended(Node) ->
  lists:member(suspended, [Status || #{status := Status} <- maps:values(call(Node, ranch, info, []))]) andalso
    not call(Node, filelib, is_file, ["/var/lib/rabbitmq/minority"]).

-spec call(node(), module(), atom(), [term()]) -> term().
call(Node, Module, Function, Arguments) -> erpc:call(Node, Module, Function, Arguments, 5000).

%% Fails while the last import has not ended well; see `rabbitmq_declare`.
-spec declared([], rabbitmq_node:context()) -> true.
declared([], _) ->
  rabbit_runtime_parameters:value_global(cdktf_brokers_imported) =/= <<"unfinished">> orelse
    fail(1, "has not applied all definitions: to try again and see why, run ~s declare",
      ["/opt/brokers/bin/rabbitmq-node"]).

-spec check_nodes([node()], [node()]) -> ok.
check_nodes(Nodes, Running) ->
  case Nodes -- Running of
    [] -> ok;
    Missing ->
      fail(75, "sees ~b of ~b nodes, not ~s", [length(Nodes -- Missing), length(Nodes), listed(Missing)])
  end.

-spec listed([node()]) -> iolist().
listed(Nodes) -> lists:join(", ", [atom_to_list(Node) || Node <- Nodes]).

-spec check_alarms([node()]) -> true.
check_alarms(Ignored) ->
  Alarms = [alarm(Resource, Node)
    || rabbit:is_running(), {{resource_limit, Resource, Node}, _} <- rabbit_alarm:get_alarms(),
       not lists:member(Node, Ignored)],
  Alarms =:= [] orelse
    fail(1, "has an alarm, so that publishers are blocked: ~s", [lists:join("; ", lists:sort(Alarms))]).

-spec alarm(term(), node()) -> iolist().
alarm(disk, Node) -> alarm(Node, "disk are free", rabbit_disk_monitor, get_disk_free, get_disk_free_limit);
alarm(memory, Node) ->
  alarm(Node, "memory are in use", vm_memory_monitor, get_process_memory, get_memory_limit);
alarm(Resource, Node) -> io_lib:format("~s: ~0tp", [Node, Resource]).

-spec alarm(node(), string(), module(), atom(), atom()) -> iolist().
alarm(Node, Text, Module, Amount, Limit) ->
  MiB = fun(Function) -> try rpc:call(Node, Module, Function, [], 5000) bsr 20 catch _:_ -> unknown end end,
  io_lib:format("~s: ~w MiB of ~s, the limit is ~w MiB", [Node, MiB(Amount), Text, MiB(Limit)]).

%% The monitor ends for good when the node runs out of open files. The node then raises no memory alarm.
-spec check_memory_monitor() -> true.
check_memory_monitor() ->
  is_pid(whereis(vm_memory_monitor)) orelse not rabbit:is_running() orelse
    fail(5, "has lost its memory monitor, as after running out of open files: restart it", []).

%% Holds the node to the version of its own container, since an upgrade replaces one container at a time.
%% A container of an earlier release of this library declares no version.
-spec check_version(string()) -> true.
check_version(Version) ->
  Running = rabbit:product_version(),
  Version =:= "" orelse string:prefix([Running, "."], Version ++ ".") =/= nomatch orelse
    fail(6, "runs RabbitMQ ~s, declared is ~s: change the image or the version", [Running, Version]).

%% A revive skips the member that led its queue at the drain, if no other could take over. This node's consumers
%% then get nothing from that queue. Looks twice, since a member also stops just before its queue is deleted.
-spec check_quorum_members() -> term().
check_quorum_members() ->
  case list_stopped([Name || {Name, _} <- ra_directory:list_registered(quorum_queues)]) of
    [] -> ok;
    Stopped ->
      timer:sleep(2000),
      [fail(5, "runs no member of the quorum queue ~ts: restart it", [name_of(Queue)])
        || {_, Queue} <- list_stopped([Name || {Name, _} <- Stopped])]
  end.

%% Ignores what is left of a deleted queue or a removed member.
-spec list_stopped([atom()]) -> [{atom(), rabbitmq_node:queue()}].
list_stopped(Names) ->
  Stopped = [Name || Name <- Names, whereis(Name) =:= undefined],
  [{Name, Queue} || Stopped =/= [], Queue <- rabbit_amqqueue:list_by_type(quorum),
    {Name, _} <- [amqqueue:get_pid(Queue)], lists:member(Name, Stopped), lists:member(node(), info(Queue, members))].

%% A node has a folder for each stream that it is a member of, even if the member never came up.
-spec check_streams([node()]) -> [true].
check_streams(Ignored) ->
  [check_stopped_member(Queue, Ignored)
    || filelib:wildcard("/var/lib/rabbitmq/mnesia/*/stream/*") =/= [],
       Queue <- rabbit_amqqueue:list_by_type(stream),
       lists:member(node(), info(Queue, members) -- info(Queue, online))].

%% Members stop until there is a new leader, which may be long after a host was cut off.
%% That counts as an error of the host that was cut off.
-spec check_stopped_member(rabbitmq_node:queue(), [node()]) -> true.
check_stopped_member(Queue, Ignored) ->
  Answer = rabbit_stream_coordinator:members(maps:get(name, amqqueue:get_type_state(Queue))),
  case [Node || {ok, Members} <- [Answer], {Node, {Pid, writer}} <- maps:to_list(Members), is_pid(Pid)] of
    [] -> Ignored =/= [] orelse fail(1, "sees no leader of the stream ~ts", [name_of(Queue)]);
    [Leader | _] ->
      (lists:member(Leader, Ignored) andalso not accepts(Leader)) orelse
        fail(4, "runs no member of the stream ~ts: are ports 6000 to 6500 open, "
                "or 14000 to 14500 on shared machines?", [name_of(Queue)])
  end.

-spec accepts(node()) -> boolean().
accepts(Node) -> os:cmd("/opt/brokers/bin/rabbitmq-health " ++ host_of(Node) ++ " && echo") =:= "\n".

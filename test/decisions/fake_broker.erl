%% Fakes RabbitMQ, the other nodes, the clock and the files. `BrokerFacts` in erlang-table.ts describes the facts.
%% All state is in the process dictionary.
-module(fake_broker).
-export([set_facts/1, observe/2, call/3]).

-spec set_facts(map()) -> term().
set_facts(Facts) ->
  [put({global, Name}, Value) || {Name, Value} <- maps:to_list(atom_keys(maps:get(<<"records">>, Facts, #{})))],
  maps:foreach(fun put/2, atom_keys(Facts)),
  answer(rabbit_definitions, import_parsed, [fact(previous, #{})]),
  answer(rabbit_definitions, import_parsed, [fact(byHand, #{})]),
  put(queue, atom_keys(fact(queue, #{}))).

-spec observe(map(), fun(() -> byte())) -> map().
observe(Definitions, Action) ->
  maps:foreach(fun put/2, #{definitions => Definitions, effects => [], output => []}),
  maps:is_key(<<"owner">>, Definitions) orelse put(own, Definitions),
  Code = Action(),
  #{code => Code, effects => get(effects), output => unicode:characters_to_binary(get(output))}.

-spec call(module(), atom(), [term()]) -> term().
call(file, delete, _) -> ok;
call(Module, Function, Arguments) ->
  get(failing) =:= atom_to_binary(Function) andalso error(badarg),
  answer(Module, Function, Arguments).

-spec answer(module(), atom(), [term()]) -> term().
%% The runtime system
answer(erlang, apply, [Module, Function, Arguments]) -> call(Module, Function, Arguments);
answer(erlang, node, []) -> fact(node, rabbit@a);
answer(erlang, nodes, []) -> running(hosts(<<"bc">>));
answer(erlang, whereis, [rabbit_outside_app_process]) -> hd([self() || is_among(minority)] ++ [undefined]);
answer(init, get_status, []) -> {hd([stopping || is_among(exiting)] ++ [started]), started};
answer(erlang, whereis, [Name]) -> get(Name) =/= undefined andalso self();
answer(erlang, is_process_alive, _) -> field(isLeaderAlive, true);
answer(erlang, spawn, _) -> erase(down), record([start]);
answer(erlang, monotonic_time, _) -> fact(clock, 0);
answer(rabbit, product_version, []) -> "4.3.6";
answer(code, ensure_loaded, [Module]) -> {module, Module};
answer(erlang, function_exported, _) -> true;
answer(timer, sleep, _) -> put(clock, fact(clock, 0) + 50), update(offsets, field(laterOffsets, field(offsets, #{})));
answer(io, format, [Format, Values]) -> put(output, [get(output), io_lib:format(Format, Values)]), ok;
answer(file, read_file, ["/etc/rabbitmq/definitions.json"]) -> {ok, iolist_to_binary(json:encode(fact(own, #{})))};
answer(ra_directory, uid_of, [_, Name]) -> Name;
answer(ra_env, server_data_dir, [_, q]) -> "q";
answer(filelib, wildcard, ["q/**"]) -> [snapshot];
answer(filelib, file_size, [snapshot]) -> field(snapshotBytesPerSecond, 0) * fact(clock, 0);
answer(filelib, file_size, _) -> map_size(fact(previous, #{}));
answer(file, read_file, ["/var/lib/rabbitmq/former" ++ _]) -> {ok, iolist_to_binary(json:encode(get(previous)))};
answer(file, read_file, ["/var/lib/rabbitmq/mnesia/generation"]) ->
  case get(generation) of undefined -> {error, enoent}; Text -> {ok, Text} end;
answer(file, write_file, [Path, Text | _]) ->
  Name = list_to_binary(filename:basename(Path)),
  record([write, Name, answer(erlang, node, []) | [list_to_binary(Text) || Text =/= ""]]);
answer(file, rename, _) -> ok;
answer(os, system_time, [second]) -> 1000;
answer(net_kernel, stop, []) -> record([hide, answer(erlang, node, [])]);
answer(file, read_file, _) -> {ok, iolist_to_binary(json:encode(get(definitions)))};
answer(filelib, is_file, ["/var/lib/rabbitmq/minority"]) -> is_among(minority);
answer(file, read_file_info, ["/var/lib/rabbitmq/rejoining"]) ->
  hd([{badrpc, timeout} || is_among(hanging)] ++ [{ok, info} || is_among(rejoining)] ++ [{error, enoent}]);
answer(file, eval, _) -> ok;
answer(global, trans, [_, Work]) -> put(locked, true), try Work() after erase(locked) end;
answer(erpc, send_request, [_, Work]) -> Work();
answer(erpc, receive_response, [Result]) -> Result;
answer(_, call, [Node, Module, Function, Arguments, _]) ->
  put(node, Node),
  try call(Module, Function, Arguments) after erase(node) end;
%% Nodes and Raft groups
answer(rabbit, is_running, []) -> running([answer(erlang, node, [])]) =/= [];
answer(rabbit, is_running, [Node]) -> running([Node]) =/= [];
answer(rabbit, is_booting, []) -> is_among(booting);
answer(rabbit_boot_state, get, []) -> hd([booting || is_among(booting)] ++ [stopped]);
answer(ranch, info, []) -> maps:from_list([{amqp, #{status => suspended}} || is_among(suspended)]);
answer(rabbit_maintenance, status_local_read, [Node]) ->
  hd([draining || lists:member(Node, hosts(fact(drained, <<>>)))] ++ [regular]);
answer(rabbit, stop, []) -> record([stop, get(node)]);
answer(rabbit_maintenance, Function, []) -> record([Function, get(node)]);
answer(rabbit_nodes, all, []) -> hosts(fact(cluster, <<"abc">>));
answer(rabbit_mnesia, cluster_nodes, _) -> answer(rabbit_nodes, all, []);
answer(rabbit_mnesia, forget_cluster_node, [Node, _]) -> record([forget, Node]);
answer(rabbit_node_monitor, _, _) -> {[], [], running(answer(rabbit_nodes, all, []))};
answer(mnesia, system_info, _) -> [table];
answer(mnesia, force_load_table, _) -> record([force_load]);
answer(mnesia, _, []) -> ok;
answer(ra, local_query, [Id, Query]) ->
  Returned = [[1 | #{delivery_count => field(redeliveries, 0)}]],
  State = {rabbit_fifo, config, [], 0, Returned, 0, #{}, 0, 0, #{}},
  hd([{timeout, Id} || is_among(hanging)] ++ [{ok, {0, Query(State)}, Id}]);
answer(lqueue, to_list, [List]) -> List;
answer(rabbit_queue_type_util, args_policy_lookup, _) -> undefined;
answer(ra, members, [{local, Id}]) -> hd([{timeout, Id} || is_among(hanging)] ++ [answer(ra, members, [Id])]);
answer(ra, members, [{Name, _} | _]) ->
  get(Name) =/= undefined andalso {ok, [{Name, Node} || Node <- hosts(get(Name))], Name};
answer(ra, cast_aux_command, [Name, _]) -> put(Name, <<"abc">>), record([grow, Name]);
answer(ra_server_proc, _, [{Name, Node}]) -> record([force, Name, Node]);
answer(ra_leaderboard, _, [Name]) -> {Name, hd(members())};
answer(rabbit_upgrade_preparation, _, []) ->
  [#{<<"name">> => Name, <<"virtual_host">> => <<"/">>, <<"readable_name">> => "it"}
    || Name <- [<<"q">> | [rabbitmq_metadata || fact(isMetadataCritical, false)]]];
%% Feature flags
answer(rabbit_feature_flags, list, [disabled | _]) -> maps:from_keys(disabled_flags(), #{});
answer(rabbit_feature_flags, is_enabled, [Flag]) -> not lists:member(Flag, disabled_flags());
answer(rabbit_feature_flags, get_state, [Flag]) -> hd([disabled || lists:member(Flag, disabled_flags())] ++ [enabled]);
answer(rabbit_feature_flags, enable, [Flag]) -> record([enable, Flag]);
%% The queue
answer(rabbit_amqqueue, list, _) -> [q || field(type, none) =/= none];
answer(rabbit_amqqueue, list_down, _) -> [];
answer(rabbit_amqqueue, list_by_type, [rabbit_quorum_queue]) -> answer(rabbit_amqqueue, list_by_type, [quorum]);
answer(rabbit_amqqueue, list_by_type, [Type]) -> [q || field(type, none) =:= atom_to_binary(Type)];
answer(rabbit_amqqueue, list_local_mirrored_classic_without_synchronised_mirrors, []) ->
  [q || field(type, none) =:= <<"classic">>, field(syncedMirrors, <<>>) =:= <<>>];
answer(rabbit_amqqueue, info, _) -> [{members, members()}, {online, running(members())}, {messages, field(messages, 0)}];
answer(rabbit_amqqueue, internal_delete, _) -> update(type, none), record([delete, q]);
answer(amqqueue, Function, [q]) -> read_queue(Function, field(type, none));
answer(gen_server2, call, [_, stat, _]) -> {ok, field(lateMessages, 0), 0};
answer(sys, get_state, _) -> {{q, 2, 3, 4, backing_queue, state}};
answer(sys, Function, _) -> put(clock, fact(clock, 0) + field(secondsToSuspend, 0)), record([Function]);
answer(backing_queue, depth, _) -> field(unacknowledged, 0);
answer(Type, status, _) -> [status(Type, Node) || Node <- running(members()) -- hosts(fact(hanging, <<>>))];
answer(rabbit_quorum_queue, module_info, _) -> [{force_shrink_member_to_current_member, 2}];
answer(rabbit_quorum_queue, force_shrink_member_to_current_member, _) -> record([force, q, get(node)]);
answer(rabbit_quorum_queue, add_member, [_, _, Node, _]) -> add_member(Node);
answer(rabbit_quorum_queue, delete_member, [_, _, Node]) -> update(nonVoters, <<>>), remove_member(Node);
answer(ets, tab2list, [ra_state]) ->
  [{q, follower, non_voter} || lists:member(answer(erlang, node, []), hosts(field(nonVoters, <<>>)))];
answer(rabbit_policy, get, [_, q]) -> field(policySize, undefined);
answer(application, get_env, [rabbit, quorum_cluster_size, _]) -> fact(defaultSize, 7);
answer(rabbit_quorum_queue, grow, [Node | _]) -> add_member(Node), [];
answer(rabbit_quorum_queue, shrink_all, [Node]) -> field(type, none) =:= <<"quorum">> andalso remove_member(Node), [];
answer(rabbit_stream_queue, add_replica, [_, _, Node]) -> fact(locked, false) orelse record([unlocked]), add_member(Node);
answer(_, delete_replica, Arguments) -> remove_member(lists:last(Arguments));
answer(rabbit_stream_coordinator, members, _) ->
  {ok, maps:from_keys(members() ++ hosts(field(joining, <<>>)), {self(), replica})};
answer(rabbit_misc, table_lookup, _) -> {long, field(size, none)};
answer(rabbit_misc, rs, _) -> "q";
%% A warren's hand-back
answer(rabbit_amqqueue, stat, _) -> {ok, field(lateMessages, 0), 0};
answer(persistent_term, get, [hand_back]) -> "password";
answer(rabbit_runtime_parameters, parse_set, [_, <<"shovel">>, _, Json, _]) ->
  Shovel = json:decode(iolist_to_binary(Json)),
  record([shovel | [maps:get(Key, Shovel) || Key <- [<<"src-queue">>, <<"dest-queue">>, <<"ack-mode">>]]]);
answer(rabbit_runtime_parameters, list, []) ->
  [[{component, <<"shovel">>}, {vhost, <<"/">>}, {name, Name}] || Name <- fact(shovels, [])];
answer(rabbit_runtime_parameters, clear, [_, _, Name, _]) -> record([delete, Name]);
%% Definitions
answer(rabbit_json, Function, [Value]) -> json:Function(Value);
answer(rabbit_misc, version, []) -> "4.3.0";
answer(rabbit_misc, r, [_, _, Name]) -> Name;
answer(rabbit_misc, amqp_table, [Table]) -> Table;
answer(rabbit_data_coercion, to_binary, [Atom]) -> atom_to_binary(Atom);
answer(rabbit_data_coercion, to_proplist, [List]) -> List;
answer(rabbit_nodes, persistent_cluster_id, []) -> id;
answer(rabbit_nodes, reached_target_cluster_size, []) -> true;
answer(rabbit_runtime_parameters, value_global, [Name]) -> get({global, Name});
answer(rabbit_runtime_parameters, set_global, [Name, Value, _]) -> put({global, Name}, Value), ok;
answer(rabbit_runtime_parameters, clear_global, [Name, _]) -> erase({global, Name});
answer(rabbit_runtime_parameters, list_global, []) -> [[{name, Name}, {value, Value}] || {{global, Name}, Value} <- get()];
answer(rabbit_definitions, import_parsed, [Definitions]) ->
  maps:foreach(fun(Id, Item) -> put({live, Id}, Item) end, rabbitmq_items:declared(Definitions));
answer(rabbit_definitions, all_definitions, []) ->
  maps:from_list([{Kind, live(Kind)} || {{live, {Kind, _}}, _} <- get(), Kind =/= <<"exchanges">>]);
answer(rabbit_exchange, list, []) -> lists:map(fun atom_keys/1, live(<<"exchanges">>));
answer(rabbit_exchange, info, [#{vhost := Vhost, name := Name} = Exchange, [name | Keys]]) ->
  [{name, {resource, Vhost, exchange, Name}} | [{Key, maps:get(Key, Exchange)} || Key <- Keys]];
answer(rabbit_plugins, active, []) -> [];
answer(rabbit_vhost, exists, _) -> false;
answer(rabbit_vhost, list_names, []) -> [<<"/">>];
answer(rabbit_policy, list, []) ->
  [[{vhost, <<"/">>}, {name, Name}, {definition, maps:to_list(Keys)}]
    || #{<<"name">> := Name, <<"definition">> := Keys} <- live(<<"policies">>)];
answer(rabbit_policy, list_op, []) -> [];
answer(rabbit_policy, list, [_]) -> generated(set) ++ [[{priority, 0} | Policy] || Policy <- answer(rabbit_policy, list, [])];
answer(rabbit_policy, list_op, [_]) -> generated(set_op);
answer(rabbit_policy, name, _) -> none;
answer(rabbit_policy, Function, [Vhost, Name, Pattern, Keys, Priority, Scope, _]) ->
  put({generated, Function, Name}, lists:zip([vhost, name, pattern, definition, priority, 'apply-to'],
    [Vhost, Name, Pattern, Keys, Priority, Scope])),
  fact(showsGenerated, false) andalso record([Function | [iolist_to_binary([Key, "=", json:encode(Value)]) || {Key, Value} <- Keys]]),
  ok;
answer(rabbit_policy, delete, [_, <<"cdktf-brokers.", _/binary>> = Name, _]) -> erase({generated, set, Name}), ok;
answer(rabbit_policy, match_all, [_, Policies]) -> lists:sort(fun(A, B) -> name_of(A) < name_of(B) end, Policies);
answer(rabbit_policy, delete, [_, Name, _]) -> record([delete, Name]);
answer(rabbit_amqqueue, check_max_age, [Age]) -> string:to_integer(Age);
answer(rabbit_amqqueue, lookup, [Name]) -> {ok, Name};
answer(rabbit_auth_backend_internal, user_login_authentication, _) -> {ok, user};
answer(rabbit_auth_backend_internal, Function, [User | _]) -> record([Function, User]);
answer(rabbit_connection_tracking, list_of_user, [User]) -> [{User} || lists:member(User, fact(connected, []))];
answer(rabbit_connection_tracking, list, [Vhost]) -> [{User} || Vhost =:= <<"shop">>, User <- fact(connected, [])];
answer(rabbit_connection_tracking, close_connections, [Connections | _]) ->
  [record([close, User]) || {User} <- Connections];
answer(Module, delete, [Name | _]) when Module =:= rabbit_amqqueue; Module =:= rabbit_exchange; Module =:= rabbit_vhost ->
  record([delete, Name]);
answer(Module, Function, Arguments) -> apply(Module, Function, Arguments).

-spec read_queue(atom(), Type :: binary()) -> term().
read_queue(get_name, _) -> {resource, <<"/">>, queue, <<"q">>};
read_queue(get_type, Type) -> binary_to_atom(<<"rabbit_", Type/binary, "_queue">>);
read_queue(get_type_state, <<"classic">>) -> #{};
read_queue(get_type_state, _) -> #{name => q, nodes => members()};
read_queue(is_durable, _) -> field(isDurable, true);
read_queue(is_auto_delete, _) -> false;
read_queue(get_arguments, _) ->
  [{Key, any, Value} || {Key, Value} <- maps:to_list(field(arguments, #{}))] ++
    [{<<"x-quorum-initial-group-size">>, long, Size} || #{groupSize := Size} <- [get(queue)]];
read_queue(get_exclusive_owner, _) -> field(owner, none);
read_queue(get_slave_pids, _) -> hosts(field(mirrors, <<>>));
read_queue(get_sync_slave_pids, _) -> hosts(field(syncedMirrors, <<>>));
read_queue(qnode, _) -> hd(members());
read_queue(get_pid, <<"quorum">>) -> {q, hd(members())};
%% Builds the identifier of a process on another node, in the external term format.
read_queue(get_pid, _) ->
  <<131, Node/binary>> = term_to_binary(hd(members())),
  binary_to_term(<<131, 88, Node/binary, 0:96>>).

-spec status(module(), node()) -> proplists:proplist().
status(rabbit_stream_queue, Node) -> [{node, Node}, {role, replica}, {offset, offset(Node)}, {committed_offset, 5}];
status(rabbit_quorum_queue, Node) ->
  Membership = case field(joining, none) =:= word(Node) of true -> promotable; false -> voter end,
  State = hd([receive_snapshot || Membership =:= promotable, field(snapshotBytesPerSecond, none) =/= none] ++ [follower]),
  [{<<"Node Name">>, Node}, {<<"Raft State">>, State}, {<<"Membership">>, Membership}, {<<"Commit Index">>, 5},
    {<<"Last Written">>, offset(Node)}, {<<"Snapshot Index">>, field(snapshot, undefined)}].

-spec offset(node()) -> integer().
offset(Node) -> min(5, maps:get(word(Node), field(offsets, #{}), 5) + field(copiesPerSecond, 0) * fact(clock, 0)).

-spec disabled_flags() -> [atom()].
disabled_flags() -> lists:map(fun binary_to_atom/1, fact(disabledFlags, [])).

-spec members() -> [node()].
members() -> hosts(field(members, <<>>)).

-spec add_member(node()) -> ok.
add_member(Node) -> update(members, iolist_to_binary([field(members, <<>>), word(Node)])), record([add, Node]).

-spec remove_member(node()) -> ok.
remove_member(Node) -> update(members, binary:replace(field(members, <<>>), word(Node), <<>>)), record([remove, Node]).

-spec is_among(atom()) -> boolean().
is_among(Fact) -> lists:member(answer(erlang, node, []), hosts(fact(Fact, <<>>))).

-spec running([node()]) -> [node()].
running(Nodes) -> Nodes -- hosts(fact(down, <<>>)).

-spec hosts(binary()) -> [node()].
hosts(Letters) -> [binary_to_atom(<<"rabbit@", Letter>>) || <<Letter>> <= Letters].

-spec live(binary()) -> [map()].
live(Kind) -> [Item || {{live, {Own, _}}, Item} <- get(), Own =:= Kind].

-spec generated(set | set_op) -> [proplists:proplist()].
generated(Level) -> [Policy || {{generated, Own, _}, Policy} <- get(), Own =:= Level].

-spec name_of(proplists:proplist()) -> binary().
name_of(Policy) -> proplists:get_value(name, Policy).

-spec record([atom() | binary()]) -> ok.
record(Words) -> put(effects, get(effects) ++ [iolist_to_binary(lists:join(" ", lists:map(fun word/1, Words)))]), ok.

-spec word(atom() | binary()) -> binary().
word(Atom) when is_atom(Atom) -> binary:replace(atom_to_binary(Atom), <<"rabbit@">>, <<>>);
word(Text) -> Text.

-spec fact(atom(), term()) -> term().
fact(Name, Default) -> case get(Name) of undefined -> Default; Value -> Value end.

-spec field(atom(), term()) -> term().
field(Name, Default) -> maps:get(Name, get(queue), Default).

-spec update(atom(), term()) -> term().
update(Name, Value) -> put(queue, (get(queue))#{Name => Value}).

-spec atom_keys(map()) -> map().
atom_keys(Map) -> maps:from_list([{binary_to_atom(Key), Value} || {Key, Value} <- maps:to_list(Map)]).

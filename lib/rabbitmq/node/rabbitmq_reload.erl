%% Applies changed limits, starts and stops plugins as `enabled_plugins` says, then imports the definitions.
-module(rabbitmq_reload).
-export([reload/2]).
-import(rabbitmq_node, [fail/3]).
-import(rabbitmq_declare, [apply_file/2, rotate/2]).
-import(rabbitmq_kept_plugins, [keep_plugins/0]).
-import(rabbitmq_limits, [apply_changed/0]).

-define(PLUGINS, "/etc/rabbitmq/enabled_plugins").
-define(STREAM_ADDRESS, "/etc/rabbitmq/conf.d/zz-30-stream.conf").

%% Leaves the import to the last node that gets a new plugin.
%% Publishers on the other nodes would fail on an exchange whose type their node does not have.
%% The arguments are the users of `ONLY_USERS`.
-spec reload([string()], rabbitmq_node:context()) -> term().
reload(Users, #{nodes := Nodes} = Context) ->
  %% Erlang caches a CA certificate for as long as a connection uses it, whatever the file says by then.
  whereis(ssl_manager) =:= undefined orelse ssl:clear_pem_cache(),
  set_stream_address(),
  is_unapplied("limits.conf") andalso apply_changed(),
  is_unapplied(?PLUGINS) andalso set_plugins(),
  can_import() andalso not lists:any(fun awaits_plugins/1, Nodes -- [node()]) andalso
    case Users of [] -> apply_file(all, Context); _ -> rotate(Users, Context) end.

%% A node that boots or is in a minority may need this very reload, for a renewed certificate.
%% A drained node must not get new queues. Another node imports the file then, or the end of the deploy does.
-spec can_import() -> boolean().
can_import() ->
  rabbit:is_running() andalso begin
    Members = rabbit_nodes:all(),
    Running = [Node || Node <- [node() | nodes()], lists:member(Node, Members), rabbit:is_running(Node)],
    Serving = [Node || Node <- Running, rabbit_maintenance:status_local_read(Node) =/= draining],
    2 * length(Running) > length(Members) andalso (Serving =:= [] orelse lists:member(node(), Serving))
  end.

%% The stream plugin reads these settings whenever a client asks for a node.
-spec set_stream_address() -> [ok].
set_stream_address() ->
  [application:set_env(rabbitmq_stream, binary_to_atom(Key), Host, [{persistent, true}])
    || {ok, Text} <- [file:read_file(?STREAM_ADDRESS)], Line <- string:lexemes(Text, "\n"),
       [<<"stream.", Key/binary>>, Host] <- [string:split(Line, " = ")]].

-spec is_unapplied(string()) -> boolean().
is_unapplied(Path) ->
  case file:read_file("/run/brokers/unapplied") of
    {ok, Changes} -> string:find(Changes, Path) =/= nomatch;
    {error, enoent} -> false
  end.

%% Does what `rabbitmq-plugins set --online` does after it has written the file.
%% RabbitMQ skips a plugin that it does not have or that is for another series, and reports success.
-spec set_plugins() -> true.
set_plugins() ->
  keep_plugins(),
  try {ok, _, _} = rabbit_plugins:ensure(?PLUGINS)
  catch
    error:undef:Stack ->
      [{Module, Function, _, _} | _] = Stack,
      fail(2, "a plugin calls ~s:~s, which is not in this RabbitMQ: remove the plugin", [Module, Function]);
    _:Why -> fail(2, "the plugins cannot be changed: ~0tP", [Why, 20])
  end,
  Missing = rabbit_plugins:read_enabled(?PLUGINS) -- rabbit_plugins:active(),
  Missing =:= [] orelse
    fail(2, "the image has no plugin ~s for this RabbitMQ: change the image or the plugins", [hd(Missing)]).

%% Returns whether a running node has yet to be given a plugin of this node. A deploy then comes to it later.
-spec awaits_plugins(node()) -> boolean().
awaits_plugins(Node) ->
  case lists:member(Node, nodes()) andalso {delivered_plugins(node()), delivered_plugins(Node)} of
    {{ok, [Own]}, {ok, [Others]}} -> Own -- Others =/= [];
    _ -> false
  end.

-spec delivered_plugins(node()) -> term().
delivered_plugins(Node) -> rpc:call(Node, file, consult, ["/etc/brokers/delivered" ?PLUGINS], 10000).

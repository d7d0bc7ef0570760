%% Keeps a plugin that was enabled by hand while a shovel or a federation upstream uses it.
%% Keeps federation, even if it was removed from the code, until the links from and to this cluster have ended.
%% rabbitmq-kept-plugins.sh does so for a start of the container, and describes the files.
-module(rabbitmq_kept_plugins).
-export([keep_plugins/0, disable_unused/1, describe_plugins/1, removes_federation/1]).
-import(rabbitmq_node, [host_of/1]).
-import(rabbitmq_items, [label/1, join_fields/1]).
-import(rabbitmq_kept, [quote/1]).
-import(rabbitmq_links, [delete_command/2]).
-import(rabbitmq_link_queues, [list_served/0, delete_abandoned/1, describe_abandoned/0]).

-define(ENABLED, "/etc/rabbitmq/enabled_plugins").
-define(DELIVERED, "/etc/brokers/delivered" ?ENABLED).
-define(KEPT, "/var/lib/rabbitmq/kept-plugins").
-define(PREVIOUS, "/var/lib/rabbitmq/previous-plugins").
%% The plugins, each with the component of its parameters. From 4.2, federation has two parts.
-define(COMPONENTS,
  #{rabbitmq_shovel => <<"shovel">>, rabbitmq_federation => <<"federation-upstream">>,
    rabbitmq_exchange_federation => <<"federation-upstream">>, rabbitmq_queue_federation => <<"federation-upstream">>}).
%% The plugins that the upstream of a federated exchange needs.
-define(OF_UPSTREAMS, [rabbitmq_federation, rabbitmq_exchange_federation]).
-define(MAX_LINKS, 5).

%% Adds the kept plugins to `enabled_plugins`, which a delivery has replaced.
%% A broker that is not running cannot list its links, and keeps what it has kept before.
-spec keep_plugins() -> term().
keep_plugins() ->
  Kept = case rabbit:is_running() andalso decide(node()) of
    {Used, Unused} -> Used ++ (Unused -- [rabbitmq_shovel]);
    false -> read_kept(node())
  end,
  Kept =:= [] orelse write_enabled(node(), Kept),
  record(node(), Kept).

%% Deletes what removed links have left, and disables the plugins whose last link is gone. Returns a line for each.
-spec disable_unused([node()]) -> [unicode:chardata()].
disable_unused(Nodes) ->
  Deleted = delete_abandoned(has_federation(?PREVIOUS) andalso not has_federation(?DELIVERED)),
  Disabled = lists:flatmap(fun(Node) ->
    {Kept, Unused} = decide(Node),
    Unused =:= [] orelse begin
      write_enabled(Node, Kept),
      {ok, _, _} = call(Node, rabbit_plugins, ensure, [?ENABLED])
    end,
    record(Node, Kept),
    call(Node, file, delete, [?PREVIOUS]),
    [["disabled plugin ", atom_to_list(Plugin), " on ", host_of(Node)] || Plugin <- Unused]
  end, list_running(Nodes)),
  %% A link may have connected again just before its plugin was disabled.
  Deleted ++ Disabled ++ [Line || Disabled =/= [], Line <- delete_abandoned(false)].

%% Returns whether the `enabled_plugins` in `Folder` removes federation from the code.
-spec removes_federation(string()) -> boolean().
removes_federation(Folder) ->
  Path = Folder ++ "/enabled_plugins",
  filelib:is_file(Path) andalso has_federation(?DELIVERED) andalso not has_federation(Path).

-spec has_federation(string()) -> boolean().
has_federation(Path) ->
  [Text || {ok, Text} <- [file:read_file(Path)], re:run(Text, "rabbitmq_(exchange_)?federation(?!_common)") =/= nomatch] =/= [].

%% Returns a `kept` line for each link that keeps a plugin, and a sentence for each unused plugin.
-spec describe_plugins([node()]) -> [unicode:chardata()].
describe_plugins(Nodes) ->
  Found = [{Node, decide(Node)} || Node <- list_running(Nodes)],
  [describe_link(atom_to_list(Plugin), Link)
    || Plugin <- lists:usort(lists:append([Kept || {_, {Kept, _}} <- Found])),
       Link <- lists:sublist(list_links(Plugin) ++ list_downstreams(Plugin), ?MAX_LINKS)] ++
  describe_abandoned() ++
  [["plugin ", atom_to_list(Plugin), " on ", host_of(Node), " is not declared"]
    || {Node, {_, Unused}} <- Found, Plugin <- Unused].

-spec describe_link(string(), map() | {binary(), binary()}) -> unicode:chardata().
describe_link(Plugin, {Vhost, Queue}) ->
  join_fields(["kept", ["plugin ", Plugin, " (used by the link with queue \"", Queue, "\" in vhost ", Vhost, ")"], "enabled",
    "disabled", ["addPlugin('", Plugin, "')"], delete_command(Vhost, Queue), "stop the publishers of its exchange"]);
describe_link(Plugin, #{<<"component">> := Component, <<"vhost">> := Vhost, <<"name">> := Name} = Link) ->
  Arguments = [["--vhost=", Vhost]] ++ ["--" || <<"-", _/binary>> <- [Name]] ++ [Component, Name],
  join_fields(["kept", ["plugin ", Plugin, " (used by ", label({<<"parameters">>, Link}), ")"], "enabled", "disabled",
    ["addPlugin('", Plugin, "')"], ["rabbitmqctl clear_parameter" | [[" ", quote(Each)] || Each <- Arguments]],
    ["stop that ", Component]]).

%% Splits the undeclared plugins that run on `Node` into those to keep and the rest.
%% A plugin that was just removed from the code was not enabled by hand.
-spec decide(node()) -> {[atom()], [atom()]}.
decide(Node) ->
  Running = [Plugin || Plugin <- call(Node, rabbit_plugins, active, []), is_map_key(Plugin, ?COMPONENTS)],
  Undeclared = subtract(Node, Running, ?DELIVERED, Running),
  Parts = [Part || lists:member(rabbitmq_federation, Undeclared),
    Part <- [rabbitmq_exchange_federation, rabbitmq_queue_federation]],
  ByHand = subtract(Node, Undeclared, ?PREVIOUS, []),
  lists:partition(fun(Plugin) ->
    lists:member(Plugin, ByHand) andalso list_links(Plugin) =/= [] orelse list_downstreams(Plugin) =/= []
  end, lists:sort(Undeclared -- Parts)).

%% Removes the plugins that the file `Path` enables, or `Default` if it cannot be read.
-spec subtract(node(), [atom()], string(), [atom()]) -> [atom()].
subtract(_, [], _, _) -> [];
subtract(Node, Plugins, Path, Default) ->
  case call(Node, file, consult, [Path]) of
    {ok, [Named]} ->
      Available = call(Node, rabbit_plugins, list, [call(Node, rabbit_plugins, plugins_dir, [])]),
      Plugins -- call(Node, rabbit_plugins, dependencies, [false, Named, Available]);
    _ -> Plugins -- Default
  end.

-spec list_links(atom()) -> [map()].
list_links(Plugin) ->
  lists:sort([rabbitmq_items:plain([Pair || {Key, _} = Pair <- Parameter, Key =/= value])
    || Parameter <- rabbit_runtime_parameters:list_component(maps:get(Plugin, ?COMPONENTS))]).

-spec list_downstreams(atom()) -> [{binary(), binary()}].
list_downstreams(Plugin) -> [Queue || lists:member(Plugin, ?OF_UPSTREAMS), Queue <- list_served()].

%% The file belongs to root, but its folder to the broker.
-spec write_enabled(node(), [atom()]) -> ok.
write_enabled(Node, Kept) ->
  {ok, [Declared]} = call(Node, file, consult, [?DELIVERED]),
  Text = io_lib:format("~p.~n", [Declared ++ Kept]),
  [begin
    ok = call(Node, file, write_file, [Path ++ ".tmp", Text]),
    ok = call(Node, file, rename, [Path ++ ".tmp", Path])
  end || Path <- [?ENABLED ".kept", ?ENABLED]],
  ok.

%% Ignores a full disk, which must not fail a deploy.
-spec record(node(), [atom()]) -> term().
record(Node, Kept) ->
  read_kept(Node) =:= Kept orelse call(Node, file, write_file, [?KEPT, [[atom_to_list(Each), "\n"] || Each <- Kept]]).

-spec read_kept(node()) -> [atom()].
read_kept(Node) ->
  [Plugin || {ok, Text} <- [call(Node, file, read_file, [?KEPT])], Plugin <- lists:sort(maps:keys(?COMPONENTS)),
    lists:member(atom_to_binary(Plugin), string:lexemes(Text, "\n"))].

-spec list_running([node()]) -> [node()].
list_running(Nodes) -> [node() | [Node || Node <- Nodes, lists:member(Node, nodes()), rabbit:is_running(Node)]].

-spec call(node(), module(), atom(), [term()]) -> term().
call(Node, Module, Function, Arguments) -> erpc:call(Node, Module, Function, Arguments, 60000).

%% Applies the free disk space limit and the memory watermark at run time, and reports those relaxed by hand.
%%
%% The application's environment has the last deployed value, since rabbitmqctl changes only the limit in use.
-module(rabbitmq_limits).
-export([apply_changed/0, kept/2, lost_by_restart/2]).
-import(rabbitmq_node, [say/2, host_of/1]).

-define(OWN_CONF, "/etc/rabbitmq/conf.d/zz-10-cdktf-brokers.conf").
-define(LIMITS_CONF, "/etc/rabbitmq/conf.d/zz-11-limits.conf").
-define(SHARE_CONF, "/etc/rabbitmq/conf.d/zz-13-share.conf").
-define(MEMORY_KEY, "total_memory_available_override_value").
-define(KEYS, [disk_free_limit, vm_memory_high_watermark]).
-define(MIB, 1048576).

-type key() :: disk_free_limit | vm_memory_high_watermark.

%% Sets each limit that has changed in the code. The other one may be first aid, and stays.
-spec apply_changed() -> [ok].
apply_changed() ->
  Changed = [{Key, Bytes}
    || Key <- ?KEYS, Bytes <- read_declared("", Key), not is_same(Bytes, read_deployed(node(), Key))],
  %% RabbitMQ caps the watermark at this figure, and reads it again when the watermark is set.
  [application:set_env(rabbit, list_to_atom(?MEMORY_KEY), Size, [{persistent, true}])
    || Size <- read_values(?SHARE_CONF, ?MEMORY_KEY)],
  [set(Key, Bytes) || {Key, Bytes} <- Changed].

-spec set(key(), integer()) -> ok.
set(disk_free_limit = Key, Bytes) -> set(Key, Bytes, rabbit_disk_monitor, set_disk_free_limit);
set(Key, Bytes) -> set(Key, {absolute, Bytes}, vm_memory_monitor, set_vm_memory_high_watermark).

%% A monitor that has not started yet reads the environment.
-spec set(key(), term(), module(), atom()) -> ok.
set(Key, Limit, Monitor, Function) ->
  is_pid(whereis(Monitor)) andalso (ok = Monitor:Function(Limit)),
  application:set_env(rabbit, Key, Limit, [{persistent, true}]).

%% Prints a `kept` line for each relaxed limit of a running node.
-spec kept([], rabbitmq_node:context()) -> term().
kept([], #{nodes := Nodes}) ->
  [report(Node, Key) || Node <- Nodes, lists:member(Node, [node() | nodes()]), has_limits(Node), Key <- ?KEYS].

%% Prints those of this node, unless the files below `Root` change the limit anyway.
-spec lost_by_restart([string()], rabbitmq_node:context()) -> term().
lost_by_restart([Root], _) ->
  [report(node(), Key)
    || has_limits(node()), Key <- ?KEYS, Bytes <- read_declared(Root, Key), is_same(Bytes, read_deployed(node(), Key))].

-spec has_limits(node()) -> boolean().
has_limits(Node) -> rabbit:is_running(Node) andalso is_pid(call(Node, erlang, whereis, [vm_memory_monitor])).

%% The suggested value stays within the range that the options accept.
-spec report(node(), key()) -> term().
report(Node, disk_free_limit = Key) ->
  {Running, Deployed} = {call(Node, rabbit_disk_monitor, get_disk_free_limit, []), read_deployed(Node, Key)},
  Running < Deployed andalso not is_same(Running, Deployed) andalso
    print(Node, "diskFreeLimit", Running, Deployed, max(Running, 16 * ?MIB), "set_disk_free_limit");
report(Node, Key) ->
  {Running, Deployed} = {call(Node, vm_memory_monitor, get_memory_limit, []), read_deployed(Node, Key)},
  Running > Deployed andalso not is_same(Running, Deployed) andalso
    print(Node, "memoryWatermark", Running, Deployed, min(Running, read_memory(Node) - ?MIB),
      "set_vm_memory_high_watermark absolute").

-spec print(node(), string(), integer(), integer(), integer(), string()) -> ok.
print(Node, Option, Running, Deployed, Suggested, Command) ->
  say("kept\t~s of ~s\t~b MiB\t~b MiB\t~s: { absoluteMiB: ~b }\trabbitmqctl --node ~s ~s ~b\tblock publishers",
    [Option, host_of(Node), Running div ?MIB, Deployed div ?MIB, Option, Suggested div ?MIB, Node, Command, Deployed]).

%% RabbitMQ rounds a share of the memory.
-spec is_same(integer(), integer()) -> boolean().
is_same(One, Other) -> abs(One - Other) < ?MIB.

-spec read_deployed(node(), key()) -> integer().
read_deployed(Node, Key) ->
  case call(Node, application, get_env, [rabbit, Key, 0]) of
    {absolute, Size} -> parse_size(Size);
    {_, Share} -> trunc(Share * read_memory(Node));
    Share when is_float(Share) -> trunc(Share * read_memory(Node));
    Size -> parse_size(Size)
  end.

%% Returns the limit in the files below `Root`, if they have it.
-spec read_declared(string(), key()) -> [integer()].
read_declared(Root, Key) ->
  Read = fun(Kind) -> read_values(Root ++ ?LIMITS_CONF, [atom_to_list(Key), Kind]) end,
  Sizes = read_values(Root ++ ?OWN_CONF, ?MEMORY_KEY) ++ read_values(?SHARE_CONF, ?MEMORY_KEY),
  Memory = hd([parse_size(Size) || Size <- Sizes] ++ [read_memory(node())]),
  [parse_size(Size) || Size <- Read(".absolute")] ++ [trunc(list_to_float(Share) * Memory) || Share <- Read(".relative")].

-spec read_values(string(), iolist()) -> [string()].
read_values(Path, Key) ->
  case file:read_file(Path) of
    {ok, Text} ->
      [binary_to_list(Value)
        || Line <- string:lexemes(Text, "\n"), [Name, Value] <- [string:split(Line, " = ")], string:equal(Name, Key)];
    {error, enoent} -> []
  end.

-spec parse_size(integer() | string()) -> integer().
parse_size(Size) ->
  {ok, Bytes} = rabbit_resource_monitor_misc:parse_information_unit(Size),
  Bytes.

-spec read_memory(node()) -> integer().
read_memory(Node) -> call(Node, vm_memory_monitor, get_total_memory, []).

-spec call(node(), module(), atom(), [term()]) -> term().
call(Node, Module, Function, Arguments) -> erpc:call(Node, Module, Function, Arguments, 10000).

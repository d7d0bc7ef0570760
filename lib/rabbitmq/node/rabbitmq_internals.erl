%% Says which safety steps cannot work in this RabbitMQ, because it does not have an internal function.
%% Those steps run in the background or tolerate errors, so nothing else would report that.
-module(rabbitmq_internals).
-export([warn_of_missing/0]).
-import(rabbitmq_node, [say/2]).

-spec warn_of_missing() -> [ok].
warn_of_missing() ->
  {Major, _} = string:to_integer(rabbit:product_version()),
  [say("Warning: ~s, because RabbitMQ ~s has no ~s:~s/~b: upgrade cdktf-brokers, or change the image",
      [Effect, rabbit:product_version(), Module, Function, Arity])
    || {Effect, Calls} <- list_needs(Major),
       {Module, Function, Arity} <- lists:sublist([Call || Call <- Calls, is_missing(Call)], 1)].

%% Lists what is lost without one of the functions.
-spec list_needs(integer()) -> [{string(), [mfa()]}].
list_needs(Major) ->
  [{"a new configuration is not checked before a restart",
    [{rabbit_prelaunch_conf, generate_config_from_cuttlefish_files, 3}]}] ++
  [{"a restart does not wait for unsynchronised mirrors",
    [{rabbit_amqqueue, list_local_mirrored_classic_without_synchronised_mirrors, 0}, {amqqueue, get_slave_pids, 1}]}
    || Major < 4] ++
  [{"members of quorum queues that have stopped voting are not repaired",
    [{ra, member_overview, 1}, {ra_server, get_membership, 1}]}
    || Major >= 4] ++
  [{"a node in a minority keeps accepting clients",
    [{rabbit_nodes, list_members, 0}, {rabbit_khepri, is_enabled, 0}, {rabbit_networking, node_listeners, 1},
     {ranch, info, 0}, {ranch, suspend_listener, 1}, {ranch, resume_listener, 1}]}
    || Major >= 4].

-spec is_missing(mfa()) -> boolean().
is_missing({Module, Function, Arity}) ->
  code:ensure_loaded(Module) =/= {module, Module} orelse not erlang:function_exported(Module, Function, Arity).

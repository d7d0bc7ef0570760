%% Restarts federation links that RabbitMQ leaves down.
%% A link ends with its connection if it passes a binding on while its upstream is out of reach.
%% Its supervisor takes the reason, {shutdown, {gen_server, call, ...}}, for a normal shutdown.
%% The link would stay down until somebody runs `rabbitmqctl restart_federation_link`.
%% This was seen with 4.3.6, and is in the source of 3.10 to 4.3.
-module(rabbitmq_federation).
-export([federation/2, watch/0]).

%% Looks for such links as long as the broker runs.
-spec federation([], rabbitmq_node:context()) -> true.
federation([], _) -> group_leader(whereis(init), spawn(fun watch/0)).

%% Calls itself by its module, so that it outlives a change of this code.
-spec watch() -> no_return().
watch() ->
  timer:sleep(5000),
  try [restart_if_ended(Link) || Link <- rabbit_federation_status:status()] catch _:_ -> ok end,
  ?MODULE:watch().

%% An ended child is `undefined`, while a child that waits for its next try is `restarting`.
%% A restart does not help a link whose URI cannot be read.
-spec restart_if_ended(proplists:proplist()) -> [term()].
restart_if_ended(Link) ->
  [begin
    logger:warning("federation link to upstream ~ts had ended (~0P): it is started again",
      [proplists:get_value(upstream, Link), proplists:get_value(error, Link, none), 9]),
    rabbit_federation_link_sup:restart(Supervisor, Upstream)
  end
    || proplists:get_value(status, Link) =/= invalid_upstream_uri,
       Details <- [rabbit_federation_status:lookup(proplists:get_value(id, Link))], is_list(Details),
       {supervisor, Supervisor} <- Details, is_process_alive(Supervisor),
       {Upstream, undefined, _, _} <- supervisor2:which_children(Supervisor),
       Upstream =:= proplists:get_value(upstream, Details)].

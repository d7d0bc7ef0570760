#!/bin/bash
# First process of a broker that has upstreams: sees that its links come back, and becomes the broker.
set -euo pipefail

# A link that passes a binding on while its upstream is out of reach ends when the connection does, and its supervisor takes
# the reason, {shutdown, {gen_server, call, ...}}, for a wanted end (seen with 4.3.6, and so in the source of 3.10 to 4.3): it
# would stay down until somebody runs `rabbitmqctl restart_federation_link`. So the broker looks for such links by itself, as
# long as it runs. A link that waits for its next try is `restarting` there, one whose URI cannot be read is of no use.
keep='
  Keep = fun Keep() ->
    timer:sleep(5000),
    catch [begin
      logger:warning("federation link to upstream ~ts had ended (~0P): it is started again",
        [proplists:get_value(upstream, Link), proplists:get_value(error, Link, none), 9]),
      rabbit_federation_link_sup:restart(Supervisor, Upstream)
    end || Link <- rabbit_federation_status:status(), proplists:get_value(status, Link) =/= invalid_upstream_uri,
      Details <- [rabbit_federation_status:lookup(proplists:get_value(id, Link))], is_list(Details),
      Supervisor <- [proplists:get_value(supervisor, Details)], is_process_alive(Supervisor),
      {Upstream, undefined, _, _} <- supervisor2:which_children(Supervisor),
      Upstream =:= proplists:get_value(upstream, Details)],
    Keep()
  end,
  spawn(fun() -> group_leader(whereis(init), self()), Keep() end).'

(until /opt/brokers/bin/rabbitmq-health &&
  LIMIT=60 /opt/brokers/bin/rabbitmq-eval "$keep" >/dev/null; do sleep 5; done) &
exec /opt/brokers/bin/rabbitmq-entrypoint

#!/bin/bash
# Exits 0 when this node serves in the whole cluster: it runs the declared version, sees every declared node and nothing
# else, nobody is in maintenance, there is no partition and no alarm, and its members of streams run. Otherwise prints one
# sentence on standard error.
#   --wait SECONDS   gives the nodes so long to accept AMQP connections and to see each other
#   --explain        also asks each missing node why, which takes a second a node
#   --without HOST   does not count that this one is missing, nor what is wrong with it alone; once for each
set -euo pipefail
# shellcheck source=lib/rabbitmq/node/rabbitmq-declared.sh
. "${0%/*}/rabbitmq-declared"

wait=0 explain='' without=''
while (($#)); do
  case $1 in
    --wait) wait=$2 && shift ;;
    --explain) explain=yes ;;
    --without) without+=$'\n'rabbit@$2 && shift ;;
  esac
  shift
done

# Nodes of standard input, one a line, that count.
counted() {
  grep -vxF "$without" | sort || true
}

wanted=$(printf '%s\n' "${nodes[@]}" | counted)
# The AMQP listener opens last in a boot; asking Erlang earlier only slows the boot of all nodes down.
if [[ -z $explain ]]; then
  for node in $wanted; do
    until /opt/brokers/bin/rabbitmq-health "${node#*@}"; do
      ((SECONDS < wait)) || fail "${node#*@} does not accept AMQP connections yet"
      sleep 0.25
    done
  done
fi

export LIMIT=30
facts() {
  sed -n "s/^$1 //p" <<<"$view" | sort
}

# What this node sees, one fact a line.
look() {
  view=$(/opt/brokers/bin/rabbitmq-eval '
    Status = try rabbit_db_cluster:cli_cluster_status() catch error:undef -> rabbit_mnesia:status() end,
    Running = proplists:get_value(running_nodes, Status, []),
    [io:format("running ~s~n", [Node]) || Node <- Running],
    [io:format("ram ~s~n", [Node]) || {nodes, Nodes} <- Status, {ram, Rams} <- Nodes, Node <- Rams],
    [io:format("maintenance ~s~n", [Node]) || Node <- Running,
      lists:member(rpc:call(Node, rabbit_maintenance, status_local_read, [Node], 5000), [draining, drained])],
    [io:format("partition ~s ~s~n", [Node, Other]) || {partitions, Of} <- Status, {Node, Others} <- Of, Other <- Others],
    Compare = fun(Node, Text, Module, Functions) ->
      io:format("alarm ~s: ~s MiB of " ++ Text ++ ", the limit is ~s MiB~n", [Node | [
        case rpc:call(Node, Module, Function, [], 5000) of
          Bytes when is_integer(Bytes) -> integer_to_list(Bytes bsr 20);
          _ -> "unknown"
        end || Function <- Functions]]) end,
    [case Alarm of
      {_, disk, Node} -> Compare(Node, "disk are free", rabbit_disk_monitor, [get_disk_free, get_disk_free_limit]);
      {_, memory, Node} -> Compare(Node, "memory are in use", vm_memory_monitor, [get_process_memory, get_memory_limit]);
      _ -> io:format("alarm ~0p~n", [Alarm])
    end || rabbit:is_running(), {{resource_limit, _, _} = Alarm, _} <- rabbit_alarm:get_alarms()],
    io:format("version ~s~n", [rabbit:product_version()]).' 2>&1) ||
    fail "the broker does not answer: $(grep -m 1 '^Error' <<<"$view")"
  for node in $without; do view=$(sed -E "/ $node( |:|\$)/d" <<<"$view"); done
  running=$(facts running)
  missing=$(comm -23 <(echo "$wanted") <(echo "$running"))
}

why_missing() {
  local node=$1 host=${1#*@} answer
  if ! /opt/brokers/bin/rabbitmq-health "$host" 4369; then
    echo "$host does not answer on port 4369"
    return
  fi
  answer=$(LIMIT=9 /opt/brokers/bin/rabbitmq-eval 'rabbit:is_running().' "$node" 2>&1) || true
  case $answer in
    true) echo "$host runs, but not in the cluster of this node" ;;
    *'Erlang distribution failed'*) echo "$host refuses this node: its Erlang cookie differs" ;;
    *'no answer after'*) echo "$host does not answer within 9 s" ;;
    *) echo "$host does not answer: its broker is not running" ;;
  esac
}

# Others see that a node runs some moments after it accepts connections.
while look && [[ -n $missing ]] && ((SECONDS < wait)); do sleep 0.25; done
if [[ -n $missing ]]; then
  sentence="sees $(comm -12 <(echo "$wanted") <(echo "$running") | wc -w) of $(wc -w <<<"$wanted") nodes, not ${missing//$'\n'/, }"
  if [[ -n $explain ]]; then
    for node in $missing; do sentence+="; $(why_missing "$node")"; done
  fi
  fail "$sentence"
fi
stranger=$(comm -13 <(echo "$wanted") <(echo "$running"))
[[ -z $stranger ]] || fail "sees nodes that are not declared: ${stranger//$'\n'/, }"
wrong=$(comm -3 <(tr ' ' '\n' <<<"$ram_nodes" | counted) <(facts ram) | tr -d '\t')
if [[ -n $wrong ]]; then
  node=${wrong%%$'\n'*}
  [[ " $ram_nodes " == *" $node "* ]] && is=disc declared=ram || is=ram declared=disc
  fail "${node#*@} is a $is node, declared is $declared: change_cluster_node_type changes it"
fi
drained=$(facts maintenance)
[[ -z $drained ]] || fail "has ${drained%%$'\n'*} in maintenance: a restart ends that, or rabbitmq-upgrade revive"
[[ -z $(facts partition) ]] || fail 'reports a network partition'
alarms=$(facts alarm)
[[ -z $alarms ]] || fail "has an alarm, so that publishers are blocked: ${alarms//$'\n'/; }"
# That of the container, since the others run what they ran while one after the other gets another. One made by a former version
# of this library has none.
runs=$(facts version)
[[ $runs. == "${DECLARED_VERSION:-$runs}".* ]] ||
  fail "runs RabbitMQ $runs, declared is $DECLARED_VERSION: change the image or the version"

# A node has a folder for each stream that it shall have a member of, also where the member never came up. Asked last: members
# tell of each other only where the cluster is whole.
compgen -G '/var/lib/rabbitmq/mnesia/*/stream/*' >/dev/null || exit 0
view=$(/opt/brokers/bin/rabbitmq-eval '
  Leader = fun(Q) -> case rabbit_stream_coordinator:members(maps:get(name, amqqueue:get_type_state(Q))) of
    {ok, Members} -> hd([Node || {Node, {Pid, writer}} <- maps:to_list(Members), is_pid(Pid)] ++ [none]);
    _ -> none end end,
  [io:format("offline ~s ~ts in vhost ~ts~n", [Leader(Q), element(4, Name), element(2, Name)])
    || Q <- rabbit_amqqueue:list_by_type(stream),
    [{name, Name}, {members, Members}, {online, Online}] <- [rabbit_amqqueue:info(Q, [name, members, online])],
    lists:member(node(), Members -- Online)].' 2>&1) || fail "its streams: $view"
# Members stop until there is a new leader, which may be long after a host was cut off: that is the trouble of the other host.
[[ -z $without || $view != *offline* ]] || for node in none $without; do
  if [[ $node == none ]] || ! /opt/brokers/bin/rabbitmq-health "${node#*@}"; then
    view=$(sed "/^offline $node /d" <<<"$view")
  fi
done
offline=$(facts offline)
offline=${offline%%$'\n'*}
[[ $offline != 'none '* ]] || fail "sees no leader of the stream ${offline#* }"
[[ -z $offline ]] || fail "runs no member of the stream ${offline#* }: are ports 6000 to 6500 open?"

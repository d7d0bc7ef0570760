#!/bin/bash
# Evaluates Erlang expressions $1, which end with a dot, in the broker, or in node $2, and prints what they print and their
# value, as `rabbitmqctl eval` does. That tool starts an Erlang of its own, which takes a second of a processor each time,
# and Erlang's erl_call a hundredth. The tool is asked where an image has no erl_call, and when that reaches nobody, since its
# errors tell why. In the expressions each byte is a character: names go in as numbers, as ~w prints them.
set -euo pipefail

node=${2:-$RABBITMQ_NODENAME} status=0
erl=$(readlink -f "$(command -v erl)" || true)
answer=$(/opt/brokers/bin/rabbitmq-cli "${erl%/bin/erl}"/lib/erl_interface-*/bin/erl_call -R -sname "$node" -fetch_stdout -e \
  2>&1 <<<"io:format(\"~p~n\", [begin ${1%.} end]).") || status=$?
case $answer in
  *'{ok, ok}') printf %s "${answer%'{ok, ok}'}" ;;
  'erl_call: failed to connect'* | "erl_call: can't"* | 'Illegal argument'* | setpriv:*)
    exec /opt/brokers/bin/rabbitmq-cli rabbitmqctl --quiet --node "$node" eval "$1"
    ;;
  *)
    # It repeats all expressions when the broker ends meanwhile. Before an error, there may be what was printed until then.
    [[ $answer != *'input failed'* ]] || answer='the broker has ended'
    answer=${answer##*$'\n'}
    echo "Error: ${answer#Error: }" >&2
    exit $((status ? status : 70))
    ;;
esac

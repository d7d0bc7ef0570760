#!/bin/bash
# Spreads the leaders of queues and streams over all nodes again. Running it twice changes nothing.
set -euo pipefail

answer=$(LIMIT=300 /opt/brokers/bin/rabbitmq-eval '{ok, _} = rabbit_amqqueue:rebalance(all, <<".*">>, <<".*">>).' 2>&1) && exit 0
# Of a deploy that was ended.
[[ $answer != *rebalance_in_progress* ]] || exit 0
printf 'leaders of queues cannot be spread over the nodes: %s\n' "$(grep -m 1 '^Error' <<<"$answer" || tail -n 1 <<<"$answer")" >&2
exit 1

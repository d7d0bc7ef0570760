#!/bin/bash
# Right before a stop: sends clients away, and leaders of queues to other nodes. A restart ends it.
set -euo pipefail

answer=$(LIMIT=300 /opt/brokers/bin/rabbitmq-eval 'ok = rabbit_maintenance:drain().' 2>&1) && exit 0
# What is not up has nobody to send away.
/opt/brokers/bin/rabbitmq-health || exit 0
printf 'cannot be drained: %s\n' "$(grep -m 1 '^Error' <<<"$answer" || tail -n 1 <<<"$answer")" >&2
exit 1

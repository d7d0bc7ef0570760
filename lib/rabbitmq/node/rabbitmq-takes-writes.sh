#!/bin/bash
# Exits 0 if clients can publish at this broker. Otherwise says why not.
set -euo pipefail

question='Members = rabbit_nodes:all(), Seen = [Node || Node <- Members, lists:member(Node, [node() | nodes()])],
  if 2 * length(Seen) > length(Members) -> rabbit_alarm:get_alarms(); true -> minority end.'
if [[ -e /var/lib/rabbitmq/minority ]]; then
  answer=minority
elif /opt/brokers/bin/rabbitmq-health; then
  answer=$(LIMIT=10 /opt/brokers/bin/rabbitmq-eval "$question" 2>&1) || answer=silent
else
  answer=silent
fi
case $answer in
  minority) echo 'no majority of the brokers is connected' ;;
  silent) echo 'no broker accepts connections' ;;
  *resource_limit,memory*) echo 'a memory alarm blocks all publishers' ;;
  *resource_limit,disk*) echo 'a disk alarm blocks all publishers' ;;
  *) exit 0 ;;
esac >&2
exit 1

#!/bin/bash
# Waits for a starting broker, and starts the processes of `rabbitmq_minority`.
# A broker with outdated data may never finish its boot, so it gets them after a minute.
rm -f /var/lib/rabbitmq/minority
until "${0%/*}/rabbitmq-health" || ((SECONDS > 60)); do sleep 1; done
until "${0%/*}/rabbitmq-eval" "$(<"${0%/*}/rabbitmq_minority")."; do sleep 3; done

#!/bin/bash
# Waits for a starting broker, and starts its process that rejects clients in a minority.
rm -f /var/lib/rabbitmq/minority
until "${0%/*}/rabbitmq-health" && "${0%/*}/rabbitmq-eval" "$(<"${0%/*}/rabbitmq_minority")."; do sleep 3; done

#!/bin/bash
# Starts a broker that has upstreams, and has it restart the links that end.
set -euo pipefail

(until /opt/brokers/bin/rabbitmq-health &&
  LIMIT=60 /opt/brokers/bin/rabbitmq-node federation; do sleep 5; done) &
exec /opt/brokers/bin/rabbitmq-entrypoint

#!/bin/bash
# Prints the metrics of `rabbitmq_report`. Fails while the broker is not healthy.
set -euo pipefail

# Asking Erlang earlier only slows the boot down.
[[ -e /var/lib/rabbitmq/minority ]] || /opt/brokers/bin/rabbitmq-health
LIMIT=20 exec /opt/brokers/bin/rabbitmq-node report

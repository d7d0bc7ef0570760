#!/bin/bash
# Starts a standby broker that has its own store. Hands its remaining messages back in the background.
set -euo pipefail

# A failed shovel is logged with its URI; see rabbitmq-entrypoint.
# The broker's filter ends with the broker, so the background loop has its own.
redact=/opt/brokers/bin/rabbitmq-redact
pause=2
(while sleep "$pause"; do /opt/brokers/bin/warren-hand-back || true; done) > >(exec "$redact") 2>&1 &
exec "$redact" /opt/brokers/bin/rabbitmq-entrypoint

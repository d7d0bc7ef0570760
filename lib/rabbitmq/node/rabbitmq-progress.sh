#!/bin/bash
# Prints how far this node is with recovering its queues, and with catching up.
set -euo pipefail

# A node that waits for admission has no broker, and the tool would take seconds to find that out.
[[ -e /run/brokers/waiting ]] || LIMIT=40 /opt/brokers/bin/rabbitmq-eval "$(</opt/brokers/bin/rabbitmq_progress)."

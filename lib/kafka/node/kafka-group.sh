#!/bin/bash
# kafka-group joined | leave HOST...
# Runs the commands of a cluster in the container of one broker.
set -euo pipefail

if [[ $1 == leave ]]; then
  /opt/brokers/bin/kafka-members "$@"
  exec /opt/brokers/bin/kafka-replicas "$@"
fi
/opt/brokers/bin/kafka-declare apply
[[ -z ${ONLY_USERS:-} ]] || exit 0
/opt/brokers/bin/kafka-replicas place
/opt/brokers/bin/kafka-members forget
/opt/brokers/bin/kafka-members features

#!/bin/bash
# kafka-broker remember | reload
# Runs the roll-out steps that consist of several programs, in a broker's container.
set -euo pipefail

if [[ $1 == remember ]]; then
  /opt/brokers/bin/kafka-settings remember
  exec /opt/brokers/bin/kafka-migrate records
fi
# The cluster's joined command applies the users.
[[ -z ${ONLY_USERS:-} ]] || exit 0
/opt/brokers/bin/kafka-settings apply
[[ -e /etc/kafka/tls.pem ]] || exit 0
/opt/brokers/bin/java-pair /etc/kafka/tls.pem /run/kafka/tls.pem kafka
/opt/brokers/bin/kafka-settings renew

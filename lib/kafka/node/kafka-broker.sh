#!/bin/bash
# kafka-broker remember | reload
# Runs the commands of a roll-out that take several programs in the container of a broker.
set -euo pipefail

if [[ $1 == remember ]]; then
  /opt/brokers/bin/kafka-settings remember
  exec /opt/brokers/bin/kafka-declare remember
fi
/opt/brokers/bin/kafka-settings apply
[[ -e /etc/kafka/tls.pem ]] || exit 0
/opt/brokers/bin/java-pair /etc/kafka/tls.pem /run/kafka/tls.pem kafka
/opt/brokers/bin/kafka-settings renew

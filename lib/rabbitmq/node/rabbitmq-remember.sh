#!/bin/bash
# Starts the record of managed objects of a cluster that an earlier release has deployed, from the definitions
# that this host has.
# Keeps a copy on the disk until the cluster has taken it, and then leaves an empty file.
# Also records the policies and users that such a release has deployed, and the plugins.
# Never fails: the deploy may be meant to fix a broker or a full disk.
set -uo pipefail

previous=/var/lib/rabbitmq/former-definitions.json
[[ -e $previous ]] ||
  { install -m 400 -o rabbitmq /etc/brokers/delivered/etc/rabbitmq/definitions.json $previous.new && mv $previous.new $previous; }
[[ -s $previous ]] && /opt/brokers/bin/rabbitmq-health && LIMIT=30 /opt/brokers/bin/rabbitmq-node ledger && : >$previous
grep -qs '"pattern"' /etc/rabbitmq/definitions.json && /opt/brokers/bin/rabbitmq-health &&
  LIMIT=20 /opt/brokers/bin/rabbitmq-node deployed
/opt/brokers/bin/rabbitmq-health && LIMIT=20 /opt/brokers/bin/rabbitmq-node user_record
/opt/brokers/bin/rabbitmq-kept-plugins remember
exit 0

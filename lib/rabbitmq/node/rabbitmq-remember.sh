#!/bin/bash
# Starts the record of managed objects of a cluster that an earlier release has deployed, from the definitions
# that this host has.
# Keeps a copy on the disk until the cluster has taken it, and then leaves an empty file.
# Never fails: the deploy may be meant to fix a broker or a full disk.
set -uo pipefail

former=/var/lib/rabbitmq/former-definitions.json
[[ -e $former ]] ||
  { install -m 400 -o rabbitmq /etc/brokers/delivered/etc/rabbitmq/definitions.json $former.new && mv $former.new $former; }
[[ -s $former ]] && /opt/brokers/bin/rabbitmq-health && LIMIT=30 /opt/brokers/bin/rabbitmq-node ledger && : >$former
exit 0

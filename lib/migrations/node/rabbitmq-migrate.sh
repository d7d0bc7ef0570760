#!/bin/bash
# Starts the records of managed objects, policies and users in a cluster that an earlier release has deployed.
# Runs before a deploy replaces the definitions that this host has. Keeps a copy of them on the disk until the
# cluster has taken it, and then leaves an empty file.
# Never fails: the deploy may be meant to fix a broker or a full disk.
set -uo pipefail

bin=/opt/brokers/bin previous=/var/lib/rabbitmq/former-definitions.json
[[ -e $previous ]] ||
  { install -m 400 -o rabbitmq /etc/brokers/delivered/etc/rabbitmq/definitions.json $previous.new && mv $previous.new $previous; }
[[ -s $previous ]] && $bin/rabbitmq-health && LIMIT=30 $bin/rabbitmq-node migrate objects && : >$previous
grep -qs '"pattern"' /etc/rabbitmq/definitions.json && $bin/rabbitmq-health &&
  LIMIT=20 $bin/rabbitmq-node migrate policies
$bin/rabbitmq-health && LIMIT=20 $bin/rabbitmq-node migrate users
exit 0

#!/bin/bash
# rocketmq-recovery plan | lead | discard | readmit
# RocketMQ's part of `cdktf-brokers recover`.
set -euo pipefail

node=/opt/brokers/bin/rocketmq-node
[[ $1 == plan ]] || exec $node "$1" --lose-messages
[[ $ROLE == broker ]] || exit 0

# A broker that waits for an operator names the action that it accepts.
case $($node ready 2>&1) in
  *"rocketmq-node lead"*)
    printf '%s\n' lead "Becomes the master of $BROKER_GROUP." 'Loses the messages that only the lost disk had.'
    ;;
  *"rocketmq-node discard"*)
    printf '%s\n' discard "Erases its messages that the master of $BROKER_GROUP does not have, and copies the master." \
      'No other replica has these messages. To keep them, copy its data folder first.'
    ;;
  *"rocketmq-node readmit"*)
    printf '%s\n' readmit "Restarts, to register $BROKER_GROUP with the controllers again." \
      'Loses nothing. The group accepts no messages until all its brokers have restarted.'
    ;;
esac

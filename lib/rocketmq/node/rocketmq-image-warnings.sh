#!/bin/sh
# Prints a warning if this image was built without a patch. The build leaves the patch files in the image.
set -eu

if [ ! -e /opt/rocketmq/lost-messages.patch ] || [ ! -e /opt/rocketmq/delivery.patch ]; then
  echo "the RocketMQ image does not have this package's fix for lost messages, so it can drop, skip or" \
    "reorder them. Remove rocketmq from images, or build images/rocketmq of this release under a new tag." \
    "First read docs/rocketmq.md#messages-that-wait-inside-a-broker."
fi

#!/bin/bash
# valkey-recovery plan | accept-loss
# Valkey's part of `cdktf-brokers recover`, for a server or a sentinel.
set -euo pipefail

if [[ $1 == accept-loss ]]; then
  /opt/brokers/bin/valkey-node accept-loss --confirm >/dev/null
elif loss=$(cat /run/valkey/loss 2>/dev/null); then
  printf '%s\n' accept-loss "${loss^}."
fi

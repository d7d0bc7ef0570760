#!/bin/bash
# valkey-recovery plan | accept-loss
# Valkey's part of `cdktf-brokers recover`, for a server or a sentinel.
set -euo pipefail

# The step of another server may have ended this one's wait.
loss=$(cat /run/valkey/loss 2>/dev/null) || exit 0
if [[ $1 == plan ]]; then
  printf '%s\n' accept-loss "${loss^}."
else
  /opt/brokers/bin/valkey-node accept-loss --confirm >/dev/null
fi

#!/bin/bash
# Runs its arguments, and gives `rabbitmq-node` the objects that the app's other stacks declare in the code.
# They arrive on standard input. Their file lasts only for this command, so it is never out of date.
set -euo pipefail

file=$(mktemp -p /dev/shm)
trap 'rm -f "$file"' EXIT
cat >"$file"
chown rabbitmq "$file"
OTHER_STACKS=$file "$@"

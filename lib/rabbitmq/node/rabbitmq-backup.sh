#!/bin/bash
# rabbitmq-backup take | count | check FILE | preview FILE [FLAG...] | restore FILE MINUTE [FLAG...]
# Saves the definitions, with the hashes of users' passwords. Saves no message.
set -euo pipefail
bin=/opt/brokers/bin

case $1 in
  take | count)
    $bin/rabbitmq-health || { echo 'the broker is not healthy' >&2 && exit 75; }
    [[ $1 == take ]] || exec $bin/rabbitmq-node import count
    file=$(mktemp)
    trap 'rm -f "$file"' EXIT
    chown rabbitmq "$file"
    $bin/rabbitmq-node import export "$file" >&2
    cat "$file"
    ;;
  check | preview | restore)
    chown rabbitmq "$2"
    # An error may quote the URI of a link. Its lines are joined, because commands show only the last one.
    { $bin/rabbitmq-node import "$@" 2>&1 >&3 | $bin/rabbitmq-redact | tr -s '\n' ' ' >&2; } 3>&1
    ;;
esac

#!/bin/bash
# valkey-drill prepare | send | read | remove | cli ARGUMENT...
# Uses a list on the primary. A write counts as confirmed once a replica has it.
# `cli` runs Valkey's own client on the primary, with all permissions.
set -euo pipefail
# shellcheck source=lib/valkey/node/valkey-common.sh
source /opt/brokers/bin/valkey-common

readonly KEY=cdktf-brokers-drill

on_primary() {
  ask "$(elected)" "$SERVER" "$@"
}

case $1 in
  prepare)
    on_primary del "$KEY" >/dev/null || fail 'the primary takes no writes'
    echo "$(name_of "$(elected)") server"
    ;;
  send)
    while read -r message; do
      answer=$(on_primary <<<"rpush $KEY $message"$'\n''wait 1 1000') || answer=
      if [[ $answer =~ ^[0-9]+$'\n'[1-9]$ ]]; then echo ok; else echo no; fi
    done
    ;;
  read) on_primary lrange "$KEY" 0 -1 ;;
  remove) on_primary del "$KEY" >/dev/null ;;
  cli)
    primary=$(elected) || primary=$ADDRESS
    REDISCLI_AUTH=$(</etc/brokers/secrets/inner-password) \
      exec "$brand-cli" -e --user inner -h "$primary" -p "$SERVER" "${over_tls[@]}" "${@:2}"
    ;;
esac

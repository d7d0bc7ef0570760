#!/bin/sh
# Prepares each start of a service: fetches its secrets and mounts the data disk.
# The argument names the service unless it is main.
set -eu

here=/opt/brokers/host
data=/var/lib/brokers/data
# Sets VOLUMES, a list of names. That of a service which is not main is SERVICE/NAME.
. "$here/settings"

# systemd restarts the service a second after a failure, but a denied request fails until somebody acts.
# So the pause before each try doubles, up to five minutes.
pause_file=/run/brokers-prepare${1:+-$1}.pause
end() {
  status=$?
  if [ "$status" -eq 0 ]; then
    rm -f "$pause_file"
    return
  fi
  pause=$(cat "$pause_file" 2>/dev/null || echo 1)
  echo $((pause < 150 ? pause * 2 : 300)) >"$pause_file"
  echo "prepare: failed, tries again in $pause s" >&2
  sleep "$pause"
  exit "$status"
}
trap end EXIT

list=$here/secrets${1:+-$1}.json
[ ! -f "$list" ] || "$here/python" "$here/fetch-secrets" "$list" "/etc/brokers${1:+/services/$1}/secrets"
for volume in $VOLUMES; do
  case $volume in "${1:+$1/}"*) ;; *) continue ;; esac
  "$here/data-disk"
  mkdir -p "$data/$volume"
done

#!/bin/sh
# What must be there before each start of a service: the secrets that the node fetches itself, and the disk of its data.
# The argument is the name of the service where the machine has several.
set -eu

here=/opt/brokers/host
data=/var/lib/brokers/data
# VOLUMES: names; those of several services begin with the name of theirs and a slash
. "$here/settings"

# systemd starts the service again a second after a failure. What is refused stays refused until somebody acts: the pause
# before the next try doubles, up to five minutes.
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

#!/bin/sh
# Prints the boot id, all deployments of this machine, and the marks and units of one of them.
# $1: the name of that deployment
# $2: "owners" to leave out the records of the deployments
homes=/etc/brokers/services

echo "boot $(cat /proc/sys/kernel/random/boot_id)"
for home in "$homes"/*; do
  owner=$(readlink "$home/state.owner") || continue
  echo "tenant ${home##*/} $owner $([ "${2:-}" = owners ] || gzip -c "$home/deployment.json" 2>/dev/null | base64 -w 0)"
done
for mark in "$homes/$1"/*.mark; do
  [ ! -L "$mark" ] || echo "mark $(basename "$mark" .mark) $(readlink "$mark")"
done
for unit in "/etc/systemd/system/$1".*.service; do
  [ ! -e "$unit" ] || echo "unit $(basename "$unit" .service)"
done

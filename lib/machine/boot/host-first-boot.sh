#!/bin/sh
# Waits for the end of this machine's first boot, and changes nothing. Reports services that do not run, which
# a roll-out can repair. Fails for a machine without settings, which a roll-out cannot repair.
set -eu

here=/opt/brokers/host
deadline=$(($(date +%s) + 3600))

fail() {
  echo "first boot: $*" >&2
  exit 1
}

# Checks that every service runs. A machine of an earlier release has no "booted" mark.
serves() {
  [ -f "$here/settings" ] && . "$here/settings" || return 1
  for unit in $SERVICE; do systemctl is-active --quiet "$unit" || return 1; done
}

command -v cloud-init >/dev/null || fail 'this image has no cloud-init'
until [ -e "$here/booted" ]; do
  # cloud-init exits non-zero after an incomplete boot.
  status=$(timeout 20 cloud-init status 2>/dev/null || true)
  case $status in
    *done* | *error* | *degraded* | *disabled*)
      [ ! -e "$here/booted" ] || exit 0
      [ -f "$here/settings" ] ||
        fail "$(cloud-init --version 2>&1) has read no user data: with httpTokens 'required' it takes 23.2.2 or later"
      serves || echo 'first boot: it did not end well: see /var/log/cloud-init-output.log'
      exit 0
      ;;
  esac
  [ "$(date +%s)" -lt "$deadline" ] || fail "it goes on after 3600 s: see /var/log/cloud-init-output.log"
  # On a booting machine, checking for the marker file is cheaper than querying cloud-init.
  for _ in 1 2 3 4 5; do
    [ ! -e "$here/booted" ] || exit 0
    sleep 1
  done
done

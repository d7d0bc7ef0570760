#!/bin/sh
# First boot of a machine: engine, files, images, then the services. It can be run again by hand: what is done already is
# left as it is.
set -eu

here=/opt/brokers/host
# SERVICE and IMAGE, one or several of each, REGISTRY and REGISTRY_USER
. "$here/settings"

started=$(date +%s%N)
stage() {
  printf 'brokers: %s after %d ms\n' "$1" $((($(date +%s%N) - started) / 1000000))
}

# A new machine's route, name server or registry may need a moment. TRIES: fewer where somebody waits for a machine that runs.
retry() {
  left=${TRIES:-8} pause=1
  until "$@"; do
    left=$((left - 1))
    [ "$left" -gt 0 ] || return 1
    sleep "$pause"
    pause=$((pause * 2))
  done
}

log_in() {
  timeout 60 docker login --username "$REGISTRY_USER" --password-stdin "$REGISTRY" <"$password" >/dev/null
}

# Ends where no other try would help: a full disk, or a name that the registry does not have or does not give away.
pull_image() {
  said=$(timeout 1800 docker pull --quiet "$1" 2>&1 >/dev/null) && return
  echo "$said" >&2
  case $said in *'no space left'* | *'manifest unknown'* | *denied*) exit 1 ;; esac
  return 1
}

# The client writes the password into its configuration: into one of its own, in memory, that goes when this ends.
pull() (
  if [ -n "$REGISTRY_USER" ]; then
    DOCKER_CONFIG=$(mktemp -d /run/brokers-registry.XXXXXX)
    export DOCKER_CONFIG
    trap 'rm -rf "$DOCKER_CONFIG"' EXIT
    password=$here/registry-password
    if [ -f "$here/registry.json" ]; then
      "$here/python" "$here/fetch-secrets" "$here/registry.json" "$DOCKER_CONFIG"
      password=$DOCKER_CONFIG/registry-password
    fi
    retry log_in
  fi
  for name in $missing; do retry pull_image "$name"; done
)

/opt/brokers/bin/install-files --hosts-only
# Not fatal: a kernel without one of the settings works.
sysctl --quiet --load /etc/sysctl.d/90-brokers.conf || true

# A journal that outlives a boot, which not every system has.
if [ ! -d /var/log/journal ]; then
  mkdir /var/log/journal
  systemd-tmpfiles --create --prefix /var/log/journal || true
  journalctl --flush || true
fi

# Limits are far above what these take: they are for a network that swallows packets.
retry timeout 3600 "$here/install-docker"
if ! cmp -s /etc/docker/daemon.json "$here/daemon.json.loaded"; then
  systemctl restart docker.service
  cp /etc/docker/daemon.json "$here/daemon.json.loaded"
fi
stage 'engine runs'

missing=
for name in $IMAGE; do docker image inspect "$name" >/dev/null 2>&1 || missing="$missing $name"; done
[ -z "$missing" ] || pull
stage 'image is there'

systemctl daemon-reload
# A service that a roll-out is about to add has no unit yet.
units=
for unit in $SERVICE; do [ ! -f "/etc/systemd/system/$unit" ] || units="$units $unit"; done
# shellcheck disable=SC2086
[ -z "$units" ] || systemctl --quiet enable $units
# All at once: one that does not start keeps none from it.
# shellcheck disable=SC2086
[ -z "$units" ] || systemctl start $units
touch "$here/booted"
stage 'service started'

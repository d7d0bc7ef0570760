#!/bin/sh
# Gets Docker from the package sources that this machine has. Adds no source.
#   find                 prints the packages of an engine, or nothing; changes nothing
#   install PACKAGE...   installs them, and starts the engine
set -eu
export DEBIAN_FRONTEND=noninteractive

offers() {
  if [ "$manager" = apt-get ]; then
    apt-cache -o Dir::State::Lists="$lists" -o Dir::Cache="$lists" policy "$1" | grep -q 'Candidate: [0-9]'
  else
    "$manager" --quiet list available "$1" >/dev/null 2>&1
  fi
}

for manager in apt-get dnf yum ''; do ! command -v "$manager" >/dev/null || break; done
[ -n "$manager" ] || exit 0
if [ "$1" = find ]; then
  # Fresh lists also prove that the sources answer.
  lists=$(mktemp -d)
  trap 'rm -rf "$lists"' EXIT
  chmod 755 "$lists"
  [ "$manager" != apt-get ] || apt-get -o Dir::State::Lists="$lists" -o Dir::Cache="$lists" update >&2 || :
  for package in docker-ce docker.io moby-engine docker-engine; do
    offers "$package" || continue
    echo "$package"
    [ "$package" != docker.io ] || ! offers docker-cli || echo docker-cli
    break
  done
  exit 0
fi
shift
if [ "$manager" = apt-get ]; then
  apt-get --quiet update
  apt-get --quiet --assume-yes --no-install-recommends --no-remove -o DPkg::Lock::Timeout=600 install "$@"
else
  "$manager" --quiet --assumeyes install "$@"
fi
systemctl --quiet enable --now docker.service

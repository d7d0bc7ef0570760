#!/bin/bash
# Checks the community plugins, and unpacks their files among the plugins of the image.
#
#   check COMMAND... FOLDER   checks the plugins below FOLDER, then has COMMAND check the settings with them
#   start                     installs them before the broker starts, and removes previous ones
#   reload COMMAND...         installs new ones beside a running broker, then runs COMMAND
#
# A failure prints one sentence on standard error.
set -euo pipefail
shopt -s nullglob
# shellcheck source=lib/rabbitmq/node/rabbitmq-release.sh
. "${0%/*}/rabbitmq-release"

# This marker file distinguishes an unpacked plugin from a plugin of the image.
mark=.delivered
# Located next to the broker's plugins, so that a plugin gets there by one rename.
trial=$(mktemp -d "$home/trial.XXXXXX")
trap 'rm -rf "$trial"' EXIT

# Fills `trial` with the plugins that a broker with the files below $1 would have.
# On failure, prints the error with the prefix $2.
assemble() {
  local plugin failure links=()
  for plugin in "$home"/plugins/*; do [[ -e $plugin/$mark ]] || links+=("$plugin"); done
  ln -s -t "$trial" "${links[@]}"
  chown rabbitmq: "$trial"
  failure=$(ERL_LIBS=$trial ERL_CRASH_DUMP_SECONDS=0 /opt/brokers/bin/rabbitmq-cli \
    escript "${0%/*}/rabbitmq_community" "$1/etc/rabbitmq" "$trial" 2>&1) && return
  echo "${2:-}${failure##*$'\n'}" >&2
  exit 1
}

# Leaves a plugin that is there already, since it may be running.
install_unpacked() {
  local plugin name previous
  for plugin in "$trial"/*; do
    [[ ! -L $plugin ]] || continue
    name=${plugin##*/}
    touch "$plugin/$mark"
    ! diff -r "$plugin" "$home/plugins/$name" &>/dev/null || continue
    for previous in "$home/plugins/${name%%-*}"{,-*}; do [[ ! -e $previous/$mark ]] || rm -rf "$previous"; done
    mv -T "$plugin" "$home/plugins/$name"
  done
}

case $1 in
  check)
    assemble "${!#}"
    PLUGINS_FOLDER=$trial "${@:2}"
    ;;
  start)
    for previous in "$home"/plugins/*/"$mark"; do rm -rf "${previous%/*}"; done
    assemble '' '[ALERT] '
    install_unpacked
    ;;
  reload)
    if grep -qs /etc/rabbitmq/community /run/brokers/unapplied; then
      assemble ''
      install_unpacked
    fi
    "${@:2}"
    ;;
esac

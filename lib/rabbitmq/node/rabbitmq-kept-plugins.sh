#!/bin/bash
# Carries a plugin for shovels or federation that was enabled by hand over a start of the container.
# `rabbitmq_kept_plugins` disables it once no link uses it.
#
#   record     records such plugins on the data volume, before `enabled_plugins` is replaced
#   remember   also saves the declared plugins, before a deploy delivers others
#   enable     adds the recorded plugins to `enabled_plugins`. Its copy tells a plan that this is no edit.
#              Also adds federation while a deploy removes it, so that its links can end first.
#
# Never fails: the broker must also start with a full disk.
set -uo pipefail

enabled=/etc/rabbitmq/enabled_plugins kept=/var/lib/rabbitmq/kept-plugins
delivered=/etc/brokers/delivered$enabled previous=/var/lib/rabbitmq/previous-plugins

# Prints the plugins for links that the file $1 enables, also through one of their extensions.
list_link_plugins() {
  grep -soE 'rabbitmq_(shovel|(exchange_|queue_)?federation)(_common)?' "$1" | grep -v _common | sort -u
}

# Writes standard input to the file $1, for the broker's user.
write() {
  cat >"$1.new" && chown rabbitmq: "$1.new" && chmod 644 "$1.new" && mv -f "$1.new" "$1"
}

# Only `rabbitmq-plugins` and `enable` give the file to the broker's user. A new container has the image's file.
record() {
  [[ -e /etc/brokers/installed && $(stat -c %U $enabled) == rabbitmq ]] || return 0
  local plugins
  plugins=$(list_link_plugins $enabled | grep -vxFf <(list_link_plugins $delivered))
  [[ $plugins == "$(cat $kept)" ]] || write $kept <<<"$plugins"
}

enable() {
  local plugins
  plugins=$({
    list_link_plugins $kept
    list_link_plugins $previous | grep federation | grep -vxFf <(list_link_plugins $delivered)
  } | sort -u)
  [[ $plugins ]] || return 0
  printf '[%s].\n' "$({ grep -oE '\w+' $delivered; echo "$plugins"; } | paste -sd ,)" | write $enabled.kept &&
    write $enabled <$enabled.kept
}

case $1 in
  record) record ;;
  remember)
    record
    write $previous <$delivered
    ;;
  enable) enable ;;
esac 2>/dev/null
exit 0

#!/bin/sh
# Keeps the unit, files and secrets of a container in memory during a change, and restores them.
#   keep CONTAINER FOLDER PATTERN   also prints the lines of the files that begin with PATTERN
#   restore CONTAINER FOLDER        stops the unit, and starts it with the copy
#   discard CONTAINER
# FOLDER is the container's /etc/brokers on this machine.
set -eu
unit=$2.service copy=/run/brokers-previous-$2 folder=${3:-}
umask 077

case $1 in
  keep)
    rm -rf "$copy"
    mkdir -p "$copy/files"
    cp -a "/etc/systemd/system/$unit" "$copy"
    for name in manifest delivered secrets secret-times; do
      [ ! -e "$folder/$name" ] || cp -a "$folder/$name" "$copy/files"
    done
    [ -z "$4" ] || grep -rhE "^($4)" "$copy/files/delivered" || [ $? = 1 ]
    ;;
  restore)
    systemctl stop "$unit"
    # The next start deletes the files that the previous manifest does not list.
    cp -a "$copy"/files/* "$folder"
    cp -a "$copy/$unit" /etc/systemd/system
    sync -f "$folder" /etc/systemd/system
    systemctl daemon-reload
    systemctl start "$unit"
    ;;
  discard) rm -rf "$copy" ;;
esac

#!/bin/sh
# Keeps the unit, files and secrets of a container in memory during a change, and restores them.
#   keep CONTAINER FOLDER PATTERN   also prints the lines of the files that begin with PATTERN
#   redeliver CONTAINER FOLDER      copies the files back while the unit runs
#   restore CONTAINER FOLDER        stops the unit, and starts it with the copy
#   discard CONTAINER
# FOLDER is the container's /etc/brokers on this machine.
set -eu
unit=$2.service copy=/run/brokers-previous-$2 folder=${3:-}
umask 077

# install-files deletes the files that the previous manifest does not list.
redeliver() {
  cp -a "$copy"/files/* "$folder"
  sync -f "$folder"
}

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
  redeliver) redeliver ;;
  restore)
    systemctl stop "$unit"
    redeliver
    cp -a "$copy/$unit" /etc/systemd/system
    sync -f /etc/systemd/system
    systemctl daemon-reload
    systemctl start "$unit"
    ;;
  discard) rm -rf "$copy" ;;
esac

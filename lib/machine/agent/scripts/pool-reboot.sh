#!/bin/sh
# Stops units, and reboots. It is a single command, so that a killed agent leaves no service stopped.
# $1: the boot id that the agent has seen. Nothing happens in another boot.
# $2: "self", or "outside" where the platform restarts the machine
# $3: a shell command that runs while the units are stopped
# Further arguments: the units
[ "$(cat /proc/sys/kernel/random/boot_id)" = "$1" ] || exit 0
rebooted_by=$2 meanwhile=$3
shift 3

reboot_soon() {
  if [ "$rebooted_by" = self ]; then
    systemd-run --quiet --on-active=1 --timer-property=AccuracySec=1s systemctl reboot
  else
    sync
  fi
}

trap '[ $# = 0 ] || systemctl --no-block start "$@"; exit 1' TERM
{ [ $# = 0 ] || systemctl stop "$@"; } && sh -c "$meanwhile" && reboot_soon && exit
[ $# = 0 ] || systemctl start "$@"
exit 1

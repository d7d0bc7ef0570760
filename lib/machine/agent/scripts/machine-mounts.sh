#!/bin/sh
# Prints the facts of each mount that a folder is on, or that /etc/fstab would put over it. Changes nothing.
# The arguments are folders, which may not exist yet. For each such mount, a line has these fields, with tabs:
#   the folder, the mount point, the mounted type or "none", and what mounts it at boot or "nothing"
set -eu

property() {
  systemctl show --value --property="$2" -- "$1" 2>/dev/null || :
}

# Prints what /etc/fstab does with the mount point $1.
in_fstab() {
  options=$(findmnt --fstab --noheadings --first-only --output OPTIONS --mountpoint "$1" 2>/dev/null) || return 1
  source=$(findmnt --fstab --noheadings --first-only --evaluate --output SOURCE --mountpoint "$1" 2>/dev/null) || source=UUID=
  case $source in
    //*) ;;
    /*) [ -e "$source" ] || { echo missing-device && return; } ;;
    UUID=* | LABEL=* | PARTUUID=* | PARTLABEL=*) echo missing-device && return ;;
  esac
  case ,$options, in *,x-systemd.automount,*) echo fstab ;; *,noauto,*) echo noauto ;; *) echo fstab ;; esac
}

# Prints what mounts $1 at boot, which has the type $2.
at_boot() {
  ! in_fstab "$1" || return 0
  unit=$(systemd-escape --path "$1")
  mounted=$(property "$unit.mount" ActiveEnterTimestampMonotonic)
  if [ "$(property "$unit.mount" UnitFileState)" = enabled ] || [ "$(property "$unit.automount" UnitFileState)" = enabled ]; then
    echo unit
  elif [ "$(property "$unit.mount" UnitFileState)" = generated ] && [ "$(property "$unit.mount" SourcePath)" != /etc/fstab ]; then
    echo unit
  elif [ "$2" = zfs ] && [ "$(zfs get -H -o value canmount "$1" 2>/dev/null)" = on ] &&
    [ "$(zfs get -H -o value mountpoint "$1")" != legacy ]; then
    echo zfs
  elif findmnt --noheadings --types autofs --output TARGET | grep -qxF -e "$1" -e "${1%/*}"; then
    echo autofs
  elif [ "$1" = /var/lib/brokers/data ] && [ -x /opt/brokers/host/data-disk ]; then
    echo unit
  # The host of a system container sets up its mounts before systemd starts.
  elif systemd-detect-virt --quiet --container && [ "${mounted:-0}" -gt 0 ] &&
    [ "$mounted" -le "$(property local-fs.target ActiveEnterTimestampMonotonic)" ]; then
    echo container
  else
    echo nothing
  fi
}

for folder; do
  point=$(readlink -m -- "$folder")
  while [ "$point" != / ]; do
    type=$(findmnt --noheadings --output FSTYPE --mountpoint "$point" | tail -n 1)
    if [ -n "$type" ] || in_fstab "$point" >/dev/null; then
      printf '%s\t%s\t%s\t%s\n' "$folder" "$point" "${type:-none}" "$(at_boot "$point" "$type")"
    fi
    point=$(dirname "$point")
  done
done

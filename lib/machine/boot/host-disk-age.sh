#!/bin/sh
# Blocks the services of a machine whose data disk was rolled back to a snapshot.
# Writes the time to both disks each minute, so a data disk that is behind the system disk has lost data.
#   install   puts the check before each service, and begins to write the time
#   check     fails while the disk is older
#   stamp     writes the time, unless the disk is older
#   older     prints the time of an older disk in seconds since 1970, or 0 where it has none
#   accept    takes the disk as it is, which lets the services start
set -eu

here=/opt/brokers/host data=/var/lib/brokers/data
on_data=$data/.written on_system=/var/lib/brokers/data-written
# Sets SERVICE, the names of the units.
. "$here/settings"

time_in() {
  grep -saxE '[0-9]{12}' "$1" | sed 's/^0*//' | grep . || echo 0
}

is_older() {
  [ "$(time_in "$on_data")" -lt "$(time_in "$on_system")" ] || return 1
  # An empty disk is a new one, which the software fills from the other hosts. An unreadable one may not be.
  found=$(find "$data" -type f -print -quit) || return 0
  [ -n "$found" ]
}

# Writes in place, which a full disk allows. The data disk comes first, so a power cut never leaves it behind.
write_time() {
  now=$({ date +%s && time_in "$on_system"; } | sort -n | tail -n 1)
  for file in "$on_data" "$on_system"; do
    printf '%012d\n' "$now" | dd of="$file" conv=notrunc,fsync status=none && sync "${file%/*}" || return
  done
}

stamp() {
  is_older || write_time || :
  systemctl --quiet is-active brokers-disk-age.timer ||
    systemd-run --quiet --collect --unit=brokers-disk-age --on-calendar=minutely \
      --timer-property=AccuracySec=1s --property=LogLevelMax=notice "$here/disk-age" stamp 9>&- || :
}

mountpoint -q "$data" || { [ "$1" != stamp ] || exit 0; "$here/data-disk"; }
exec 9>/run/brokers-disk-age.lock
flock 9
case $1 in
  install)
    for unit in $SERVICE; do
      mkdir -p "/etc/systemd/system/$unit.d"
      printf '[Service]\nExecStartPre=%s check\nExecStopPost=-%s stamp\n' "$here/disk-age" "$here/disk-age" \
        >"/etc/systemd/system/$unit.d/disk-age.conf"
    done
    systemctl daemon-reload
    stamp
    ;;
  check)
    is_older || { stamp && exit; }
    echo 'waits, since its data disk was rolled back: npx cdktf-brokers admit GROUP' >&2
    # systemd would try again at once.
    flock -u 9 && sleep 3
    exit 1
    ;;
  stamp) stamp ;;
  older) ! is_older || time_in "$on_data" ;;
  accept) write_time ;;
  *) exit 2 ;;
esac

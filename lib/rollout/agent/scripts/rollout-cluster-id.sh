#!/bin/sh
# Keeps a cluster's id in the data folder of a service, and a record of it outside that folder.
# Runs on the service's machine, or in its container.
# $1: the action
# $2: the data folder
# $3: the folder for the record
#   inspect SINCE        prints one fact a line. Files from before SINCE, in seconds since 1970, are older.
#   check                fails with the reason while the service must not start. Its unit runs this.
#   create-folder        creates the data folder
#   store TEXT           writes the id into the data folder
#   record TEXT REASON   also writes the record, with the reason that a server gives for not bootstrapping
#   forget               removes the record
set -eu
action=$1 data=$2 home=$3
shift 3
id=$data/cluster-id record=$home/cluster-id
# Mounts the data disk on the machines that this library boots.
data_disk=/opt/brokers/host/data-disk

# Prints the mount point of the file system that has the data folder, or would have it.
mount_point() {
  folder=$data
  until [ -e "$folder" ]; do folder=$(dirname "$folder"); done
  findmnt --noheadings --first-only --output TARGET --target "$folder" 2>/dev/null
}

is_unmounted() {
  [ ! -s "$id" ] && [ -s "$home/data-mount" ] || return 1
  expected=$(cat "$home/data-mount")
  # Without an answer, the service might start empty on the system disk.
  now=$(mount_point) || return 0
  # A new disk may also be mounted closer to the data folder than the previous one was.
  case $now in "$expected" | "${expected%/}"/*) return 1 ;; esac
}

# Prints why a service that has run before must not start.
problem() {
  [ -s "$record" ] || return 0
  if is_unmounted; then
    echo "the disk of $data is not mounted: mount it at $expected, and add it to /etc/fstab." \
      'If it is lost, mount a new disk there and run npx cdktf deploy'
  elif [ ! -d "$data" ]; then
    echo "the data folder $data is missing: bring it back. If it is lost, run npx cdktf deploy"
  elif [ -s "$id" ] && [ "$(head -c 32 "$id")" != "$(head -c 32 "$record")" ]; then
    echo "$data has the data of another cluster: mount the right disk, or run npx cdktf deploy to use this one"
  fi
}

# Mounts a data disk that is attached. Fails for one that was replaced under the running services.
find_data_disk() {
  if ! mountpoint -q /var/lib/brokers/data; then
    # shellcheck source=/dev/null
    . /opt/brokers/host/settings
    ls /dev/disk/by-id/*"$DISK_SERIAL" >/dev/null 2>&1 && "$data_disk" >&2 || return 1
  fi
  [ -z "$("$data_disk" changed)" ]
}

inspect() {
  [ ! -s "$record" ] || echo "record $(tr '\n' ' ' <"$record")"
  if [ -x "$data_disk" ] && ! find_data_disk; then
    echo 'folder unknown'
    return
  fi
  if is_unmounted; then echo 'folder unmounted'; elif [ ! -d "$data" ]; then echo 'folder missing'; fi
  problem | sed 's/^/problem /'
  if [ -s "$id" ]; then
    echo "stored $(tr '\n' ' ' <"$id")"
  elif [ -d "$data" ] && ! is_unmounted; then
    find "$data/" -maxdepth 5 -type f 2>/dev/null | head -n 500 | tr '\n' '\0' |
      xargs -0 -r stat -c %Y 2>/dev/null | awk -v since="$1" '$1 < since { print "older"; exit }'
  fi
}

create_folder() {
  [ ! -d "$data" ] || return 0
  # On a shared machine the folder is DEPLOYMENT/HOST/SERVICE/VOLUME, and only root may enter the first.
  case $home in /etc/brokers/services/*/*/*)
    # shellcheck disable=SC2174 # Its parents may be shared with others.
    mkdir -p -m 700 "${data%/*/*/*}"
    touch "${data%/*/*/*}/.cdktf-brokers"
    ;;
  esac
  mkdir -p "$data"
}

# Writes $2 into the file $1 unless it is there, so that a full disk does not fail. An empty file counts as none.
write() {
  [ "$(cat "$1" 2>/dev/null)" != "$2" ] || return 0
  [ -d "${1%/*}" ] || mkdir "${1%/*}"
  printf '%s\n' "$2" >"$1"
  chmod 644 "$1"
  sync "$1" "${1%/*}"
}

case $action in
  inspect) inspect "$1" ;;
  check)
    reason=$(problem)
    [ -n "$reason" ] || exit 0
    echo "$reason" >&2
    # systemd tries again a second after a failure.
    sleep 3
    exit 1
    ;;
  create-folder) create_folder ;;
  store)
    create_folder
    write "$id" "$1"
    ;;
  record)
    create_folder
    write "$id" "$1"
    write "$record" "$1"
    write "$home/no-bootstrap" "$2"
    # Only the services of a shared machine depend on a mount that somebody else has made.
    case $home in /etc/brokers/services/*/*/*) write "$home/data-mount" "$(mount_point)" ;; esac
    ;;
  forget) rm -f "$home/no-bootstrap" "$home/data-mount" "$record" ;;
  *) exit 2 ;;
esac

#!/bin/sh
# Loads the image archive on standard input, and records its images.
# $1: the list of images that any deployment has sent
# $2: where to keep the archive of a single image, as ssh-save-images.sh would, or nothing
# $3: the size of the archive in bytes
# Then the name of each image, and its name in the archive.
set -eu
list=$1 kept=$2 size=$3
shift 3

# The loaded image and its archive both need room, and 2 GiB stay free.
has_room() {
  mkdir -p "${kept%/*}" && chmod 700 "${kept%/*}" &&
    [ "$(df -Pk "${kept%/*}" | awk 'NR == 2 { print $4 }')" -gt $((size / 512 + 2097152)) ]
}

mkdir -p "${list%/*}"
# The list comes first, so that a destroy also removes the images of an interrupted transfer.
printf '%s\n%.0s' "$@" >>"$list"
if [ -n "$kept" ] && has_room; then
  trap 'rm -f "$kept.received"' EXIT
  tee "$kept.received" | docker load --quiet
else
  docker load --quiet
fi
name=$1
while [ $# -gt 0 ]; do
  if [ "$1" != "$2" ]; then
    docker tag "$2" "$1"
    docker rmi "$2"
  fi
  shift 2
done
# Docker does not flush the files of an image, and may keep them on any disk.
sync
if [ -f "$kept.received" ] && [ "$(wc -c <"$kept.received")" -eq "$size" ]; then
  mv "$kept.received" "$kept"
  docker image inspect --format '{{.Id}}' "$name" >"$kept.id"
fi

#!/bin/sh
# Gives a folder an archive of scripts that this machine has already. Prints `present` if the folder has it then.
# $1: the folder
# $2: the checksum of the scripts together
set -eu
umask 022

for folder in "$1" /opt/brokers/bin /opt/brokers/services/*/bin; do
  [ "$({ cd "$folder" && sed 1d contents | xargs cat | sha256sum; } 2>/dev/null)" = "$2  -" ] || continue
  if [ "$folder" != "$1" ]; then
    mkdir -p "$1"
    cd "$folder"
    { sed 1d contents && echo contents; } | xargs cp -p --remove-destination -t "$1"
    sync -f "$1"
  fi
  exec echo present
done

#!/bin/sh
# Runs in a backup sidecar, and hands out the file of a backup in parts. $1 is the path of a temporary copy.
#   extract REPOSITORY ID FILE   writes the copy, and prints its size. restic checks it against its digests
#   read START LENGTH            prints these bytes of it in Base64
#   remove                       deletes it, and any that a killed command has left
set -eu

case $2 in
  extract)
    umask 077
    restic --repo "$3" --password-file /etc/brokers/secrets/backup-key --no-cache --no-lock dump "$4" "/$5" >"$1"
    wc -c <"$1"
    ;;
  read) tail -c "+$(($3 + 1))" "$1" | head -c "$4" | base64 -w 0 ;;
  remove)
    rm -f "$1"
    find "${1%/*}" -maxdepth 1 -name 'backup-*' -mmin +1440 -delete
    ;;
esac

#!/bin/sh
# Identifies the restic repository $2 in the folder $1. Changes nothing, and prints nothing if there is none.
# The first line is a digest of its configuration. The others have the age in seconds and the id of its
# newest snapshots, the newest first.
set -eu

# Listing a folder makes an NFS client forget that a name was missing in it.
[ ! -d "$1" ] || ls "$1" >/dev/null
[ -f "$1/$2/config" ] || exit 0
sha256sum <"$1/$2/config"
find "$1/$2/snapshots" -type f ! -name '*-*' -printf '%T@ %f\n' | sort -rn |
  awk -v now="$(date +%s)" 'NR <= 50 { printf "%d %.8s\n", now - $1, $2 }'

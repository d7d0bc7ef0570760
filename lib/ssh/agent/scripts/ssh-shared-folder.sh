#!/bin/sh
# Tests whether machines share the folder $2. Uses its nearest parent while the folder does not exist.
#   write FOLDER NAME     creates a file of this name, and prints its path
#   find FOLDER NAME...   prints those of the names that this machine sees
set -eu

action=$1 folder=$2
shift 2
while [ ! -d "$folder" ]; do folder=$(dirname "$folder"); done
case $action in
  write)
    touch "$folder/$1"
    echo "$folder/$1"
    ;;
  find)
    # Listing a folder makes an NFS client ask its server.
    ls "$folder" >/dev/null
    for name; do [ ! -e "$folder/$name" ] || echo "$name"; done
    ;;
esac

#!/bin/sh
# Removes the sent images that no container uses, and drops them from the list.
# $1: the list of images that any deployment has sent
# Further arguments: the images that stay
list=$1
shift
[ -f "$list" ] || exit 0

left=$(sort -u "$list" | while read -r name; do
  case " $* " in *" $name "*) ;; *) docker rmi "$name" >&2 ;; esac
  ! docker image inspect "$name" >/dev/null 2>&1 || echo "$name"
done)
if [ -z "$left" ]; then rm "$list"; else echo "$left" >"$list"; fi

#!/bin/sh
# Stands in for the docker command. Records each call, and the name of each image that it has got. Its caller
# sets `folder`, and defines what `pull` does.
# shellcheck disable=SC2154
echo "$*" >>"$folder/calls"
for last; do :; done
case $1 in
  version) case $* in *Arch*) echo amd64 ;; *) echo 27.0.1 ;; esac ;;
  image) grep -qsxF "$last" "$folder/names" && echo amd64 ;;
  pull) pull "$@" && echo "$last" >>"$folder/names" ;;
  tag) echo "$last" >>"$folder/names" ;;
  build) echo "${3#--tag=}" >>"$folder/names" ;;
  run) echo 4.3.99 ;;
esac

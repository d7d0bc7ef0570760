#!/bin/sh
# Sets up Docker, the images and the data disk on a shared machine. Stops nothing.
# $1: the declared Docker daemon settings
# $2: the settings file that Docker reads
# $3: the deployment's data folder
set -eu
here=/opt/brokers/host
cd "$here"

# bootstrap restarts Docker if its settings differ from the loaded ones. Only a new machine may do so.
if [ -e booted ]; then cp "$2" daemon.json.loaded; else cp "$1" "$2"; fi
TRIES=5 ./bootstrap
"$here/data-disk"
# Only the last folder is private.
# shellcheck disable=SC2174
mkdir -p -m 700 "$3"

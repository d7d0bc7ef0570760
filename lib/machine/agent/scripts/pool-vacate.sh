#!/bin/sh
# Removes the rest of a deployment whose services are gone.
# $1: the name of the deployment
# $2: the folder for the data of all deployments
# $3: the name of the marker file in the deployment's data folder
# $4: "delete-data" or "keep-data"
set -eu
name=${1:?}
data=${2:?}/$name

[ "$4" != delete-data ] || rm -rf "$data"
rm -rf "/opt/brokers/services/$name"
# The record is removed last, so an interrupted run is detected.
rm -rf "/etc/brokers/services/$name"
[ "$(ls -A "$data" 2>/dev/null)" != "$3" ] || rm "$data/$3" || :
rmdir "$data" /etc/brokers/services /opt/brokers/services /etc/brokers /opt/brokers 2>/dev/null || :

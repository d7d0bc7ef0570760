#!/bin/bash
# Entry point of a program that needs no preparation: installs the files, and runs it as a user.
#   run-as USER PROGRAM ARGUMENTS...
# The user gets the folder in the variable OWN_FOLDER.
set -euo pipefail
user=$1
shift
/opt/brokers/bin/install-files >/dev/null
rm -f /run/brokers/unapplied
[[ -z ${OWN_FOLDER:-} ]] || install -d -o "$user" -g "$user" "$OWN_FOLDER"
touch /run/brokers/started
exec setpriv --reuid="$user" --regid="$user" --init-groups "$@"

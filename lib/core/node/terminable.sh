#!/bin/sh
# Runs a command that a later call can end. Docker passes no signal to the command of `docker exec`.
#   run ID COMMAND...   runs the command
#   terminate ID        sends SIGTERM to it and to its children
set -eu
action=$1 mark=TERMINABLE_ID=$2
shift 2
[ "$action" = terminate ] || exec env "$mark" "$@"

for process in /proc/[0-9]*; do
  if { tr '\0' '\n' <"$process/environ"; } 2>/dev/null | grep -qxF "$mark"; then kill "${process#/proc/}" || true; fi
done

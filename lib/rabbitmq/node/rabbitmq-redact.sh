#!/bin/bash
# Copies lines without the passwords of AMQP URIs. Passes each line on at once.
# Given a command, runs it, copies its output, and ends with its exit code.
# Waits for the last line first, since the container ends with this process.
set -euo pipefail

copy() {
  LC_ALL=C exec sed -u -E 's#(amqps?://[^:@/[:space:]]*:)[^@/[:space:]]*@#\1***@#g'
}
(($#)) || copy

exec > >(copy) 2>&1
copier=$!
"$@" &
child=$!
trap 'kill -TERM "$child" 2>/dev/null || true' TERM INT
# A signal ends a wait.
while kill -0 "$child" 2>/dev/null; do wait "$child" || true; done
status=0
wait "$child" || status=$?

exec >/dev/null 2>&1
# Children of the command may still hold the pipe open.
(sleep 5; kill "$copier") &
wait "$copier" || true
exit "$status"

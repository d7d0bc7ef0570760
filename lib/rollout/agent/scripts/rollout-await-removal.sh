#!/bin/sh
# Waits for at most $1 seconds until no command with the variable LEAVING runs. Prints `running` if one still does.
set -eu

# The command of `docker exec` has no parent in the container, unlike any process that it leaves behind.
is_running() {
  for process in /proc/[0-9]*; do
    if grep -qszx LEAVING=1 "$process/environ" && grep -qs '^PPid:[[:space:]]*0$' "$process/status"; then return 0; fi
  done
  return 1
}

left=$1
while is_running; do
  [ "$left" -gt 0 ] || exec echo running
  left=$((left - 1))
  sleep 1
done

#!/bin/bash
# run-server HAND_OVER SERVER...
# Runs a server, and exits with its code. A stop first runs the command HAND_OVER, which gives the server's
# role to another host. The server gets its SIGTERM afterwards, whether that has succeeded or not.
# HAND_OVER is a path with its arguments. It must end promptly when all hosts stop at once.
set -u

# Half of the time after which the engine kills the container.
readonly LIMIT_SECONDS=30
read -ra hand_over <<<"$1"

# shellcheck disable=SC2317,SC2329 # a trap runs it
stop() {
  trap : TERM
  {
    timeout "$LIMIT_SECONDS" "${hand_over[@]}" || echo 'stopping without a complete hand-over' >&2
    kill -TERM "$server"
  } &
}

"${@:2}" &
server=$!
trap stop TERM
# Each signal ends a wait.
until wait "$server"; do
  code=$?
  kill -0 "$server" 2>/dev/null || exit "$code"
done

#!/bin/sh
# Repeats a command until it succeeds, and ends with the errors and the exit code of its last attempt.
# $1: after how many seconds no further attempt begins
# $2: the exit codes that end the attempts too, separated by spaces
# Further arguments: the command
end=$(($(date +%s) + $1)) final=$2
shift 2
while :; do
  code=0
  errors=$("$@" 2>&1 >/dev/null) || code=$?
  case " 0 $final " in *" $code "*) break ;; esac
  [ "$(date +%s)" -lt "$end" ] || break
  sleep 1
done
printf '%s\n' "$errors" >&2
exit "$code"

#!/bin/sh
# Follows rollout-status.sh. Where rollout-fork-python.py has started it, hands the questions to that process.

# timeout SECONDS COMMAND...
[ -z "${REPLY_END:-}" ] || timeout() {
  # A fork gets no input.
  if [ -p /dev/stdin ]; then
    command timeout "$@"
    return
  fi
  printf '%s\0' $# "$@" >&4
  while IFS= read -r line <&5; do
    case $line in "$REPLY_END "*) return "${line##* }" ;; esac
    printf '%s\n' "$line" >&2
  done
  return 137
}

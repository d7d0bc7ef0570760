#!/bin/bash
# Prints a cause when the broker has fewer open files than a restart would give it.
# Erlang reads that limit only at its start.
set -euo pipefail

for process in /proc/[0-9]*; do
  grep -qsazx boot "$process/cmdline" || continue
  [[ $(cat "$process/comm" 2>/dev/null) == beam* ]] || continue
  awk '/^Max open files/ && $4 < $5 && $4 < 1048576 { print "the limit of", $4, "open files" }' "$process/limits"
  exit
done

#!/bin/sh
# Prints the passwords as lines that HAProxy reads before its configuration, at its start and at each reload. As codes, so
# that no character of a password is special.
set -eu

# An empty one cannot be assigned, and need not be.
assign() {
  [ -s "$2" ] || return 0
  printf '  setenv %s ' "$1"
  printf %s "$(cat "$2")" | od -An -v -t x1 | tr -d '\n' | sed 's/ /\\x/g'
  echo
}

echo global
assign STATISTICS_PASSWORD /etc/brokers/secrets/statistics-password
for file in /etc/brokers/secrets/probe-*; do
  assign "PROBE_PASSWORD_$(echo "${file##*/probe-}" | tr a-z- A-Z_)" "$file"
done

#!/bin/sh
# Prints the passwords as lines that HAProxy reads before its configuration, at its start and at each reload.
# Writes them as character codes, so that no character is special.
set -eu

# Sets variable $1 to the content of file $2. Skips an empty password, which HAProxy cannot assign.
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

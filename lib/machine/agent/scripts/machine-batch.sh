#!/bin/sh
# Runs commands in parallel. Follows machine-time-limit.sh.
# Prints for each a line with its exit code and the sizes of its output and errors, and then both.
# All of that is compressed, and encoded in Base64.
# Arguments: the time limit in seconds and the text of each command

# The disk may be full.
work=$(mktemp -d -p /dev/shm) || exit
trap 'rm -rf "$work"' EXIT
max_error_bytes=5000

# Drops the beginning of the file $1 until it is small when compressed. It may hold a long log.
shorten() {
  while [ -s "$1" ] && [ "$(gzip -c <"$1" | wc -c)" -gt "$max_error_bytes" ]; do
    tail -c "$(($(wc -c <"$1") * 3 / 4))" "$1" >"$1.end" && mv "$1.end" "$1" || return
  done
}

# run FILE SECONDS COMMAND
run() {
  limited "$2" sh -c "$3" >"$1.2" 2>"$1.3"
  code=$?
  shorten "$1.3"
  echo "$code $(wc -c <"$1.2") $(wc -c <"$1.3")" >"$1.1"
}

# Numbers of equal length keep the files in order.
number=10000
while [ $# -gt 0 ]; do
  number=$((number + 1))
  run "$work/$number" "$1" "$2" </dev/null &
  shift 2
done
wait
cat "$work"/*.[123] | gzip -c | base64 -w 0

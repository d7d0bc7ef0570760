#!/bin/bash
# Replaces the clock and the programs that need root, in every script that shell-table.ts runs.

# Makes SECONDS an ordinary variable, which only `sleep` advances.
unset SECONDS
SECONDS=0 slept=0

# Lets every time limit pass. Ends the script once it has slept `rounds` times.
sleep() {
  ((slept++ < ${rounds:-0})) || exit 99
  SECONDS=$((SECONDS + 1000))
}

# Records a call as an effect, and fails if it begins with `failing`.
record() {
  echo "$*" >>/run/calls
  [[ -z ${failing:-} || $* != "$failing"* ]]
}

was_called() {
  [[ $(</run/calls) == *"$1"* ]]
}

install() {
  local kept=()
  while (($#)); do
    if [[ $1 == -[og] ]]; then shift; else kept+=("$1"); fi
    shift
  done
  command install "${kept[@]}"
}

find() {
  [[ $* == *' chown '* ]] || command find "$@"
}

flock() {
  [[ -z ${locked:-} ]]
}

sync() { :; }
install-files() { :; }

#!/bin/sh
# Runs a command for Cloud Assistant, and prints three lines: its exit code, standard output and error.
# Follows machine-time-limit.sh, and also machine-sealing.sh and ecs-input.sh if the command has an input.
# $1: its time limit in seconds
# $2: the command
# $3: "sealed" to encrypt its output, or "plain"
# Further arguments: those of receive_input
seconds=$1 command=$2 answer=$3
shift 3
umask 077
mkdir -p /run/brokers-agent
work=$(mktemp -d /run/brokers-agent/work.XXXXXX) || exit 1
trap 'rm -rf "$work"' EXIT
: >"$work/input"
[ $# = 0 ] || receive_input "$work" "$@" || exit 1
umask 022
limited "$seconds" sh -c "$command" <"$work/input" >"$work/out" 2>"$work/err"
echo $?

# Prints the file $1 in at most $2 characters. Keeps the end of long output, which is the most useful part.
pack() {
  most=100000
  until
    tail -c "$most" "$work/$1" | gzip -c | if [ "$answer" = sealed ]; then seal "$work"; else cat; fi |
      base64 -w 0 >"$work/packed"
    [ "$(wc -c <"$work/packed")" -le "$2" ]
  do most=$((most / 2)); done
  cat "$work/packed"
  echo
}

# The cloud keeps only the last 24,576 characters.
pack out 16000
pack err 8000

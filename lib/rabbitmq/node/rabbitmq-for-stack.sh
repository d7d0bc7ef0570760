#!/bin/bash
# Runs action $1 of `rabbitmq_stack` on the definitions of another stack, which arrive on standard input.
# The action `plan` has a module of its own. The definitions have passwords, so their file is in memory.
set -euo pipefail

bin=/opt/brokers/bin
action=(stack "$1")
[[ $1 != plan ]] || action=(stack_plan)
file=$(mktemp -p /dev/shm)
trap 'rm -f "$file"' EXIT
cat >"$file"
chown rabbitmq "$file"
{ $bin/rabbitmq-node "${action[@]}" "$file" 2>&1 >&3 | tr '\n' ' ' | $bin/rabbitmq-redact >&2; } 3>&1

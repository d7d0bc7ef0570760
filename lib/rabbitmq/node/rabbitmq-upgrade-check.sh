#!/bin/bash
# Exits 0 when the broker in this container may be followed by release or series $1, otherwise prints one sentence on standard
# error. Prints what that one does in another way. The other arguments say so of what may run, FROM=REASON why it may not be followed,
# FROM:CONDITION,CONDITION what must hold before. The first one that fits counts; FROM is a series, SERIES<PATCH for releases before
# that one, or else.
set -euo pipefail
# What the image has: the broker need not run.
# shellcheck source=lib/rabbitmq/node/rabbitmq-release.sh
. "${0%/*}/rabbitmq-release"

to=$1
shift

refuse() {
  echo "RabbitMQ $release cannot become $to: $*" >&2
  exit 1
}
# An image that tells something else, e.g. of a build of one's own.
[[ $release =~ ^([0-9]+\.[0-9]+)(\.([0-9]+))? ]] || exit 0
running=${BASH_REMATCH[1]} patch=${BASH_REMATCH[3]:-0}

answer=''
for answer in "$@"; do
  key=${answer%%[=:]*}
  case $key in
    "$running" | else) break ;;
    "$running<"*) ((patch >= ${key#*<})) || break ;;
  esac
done
answer=${answer#"$key"}
[[ $answer != =* ]] || refuse "${answer#=}"
conditions=${answer#:}
[[ $conditions ]] || exit 0

status=0
answer=$(LIMIT=90 /opt/brokers/bin/rabbitmq-node upgrade "$to" "$conditions" 2>&1) || status=$?
((status != 1)) || refuse "$answer"
((status == 0)) || refuse "it does not tell what it has, so heal it first: $answer"
[[ -z $answer ]] || echo "$answer"

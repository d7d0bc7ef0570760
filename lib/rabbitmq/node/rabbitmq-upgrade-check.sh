#!/bin/bash
# Exits 0 when the broker in this container may be upgraded to the release or series $1.
# Prints what $1 does differently. A failure prints one sentence on standard error.
# The other arguments are rules, and the first rule that matches the running release counts:
# - FROM=REASON rejects the upgrade
# - FROM:CONDITION,CONDITION names the conditions that must hold
# FROM is a series, SERIES<PATCH for the releases before that patch, or `else`.
set -euo pipefail
# Reads the release from the image, so the broker need not run.
# shellcheck source=lib/rabbitmq/node/rabbitmq-release.sh
. "${0%/*}/rabbitmq-release"

to=$1
shift
[[ ! ${STAGED_FILES:-} ]] || "${0%/*}/rabbitmq-definitions-check" "$STAGED_FILES"

reject() {
  echo "RabbitMQ $release cannot be upgraded to $to: $*" >&2
  exit 1
}
# Accepts an image without a usual release number, e.g. a custom build.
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
[[ $answer != =* ]] || reject "${answer#=}"
conditions=${answer#:}
[[ $conditions ]] || exit 0

status=0
answer=$(LIMIT=90 /opt/brokers/bin/rabbitmq-node upgrade "$to" "$conditions" 2>&1) || status=$?
((status != 1)) || reject "$answer"
((status == 0)) || reject "the broker cannot be checked, so fix it first: $answer"
[[ -z $answer ]] || echo "$answer"

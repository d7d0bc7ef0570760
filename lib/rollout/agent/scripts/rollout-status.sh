#!/bin/sh
# Defines the functions that collect the status of a service in its container. The agent appends their calls.
# $1: the word that separates the answers
# shellcheck disable=SC2034 # The appended calls read is_current and is_healthy.
mark=$1
is_current=false is_healthy=false
exec 3>&1 </dev/null

# A user's own image may not have this program. The time limit of the whole script still applies.
command -v timeout >/dev/null || timeout() { shift && "$@"; }

# Ends an answer. $1: its name. $2: its exit code. $3: its standard error.
finish() {
  printf '%s%s%s %s %s\n' "$mark" "${3:-}" "$mark" "$2" "$1"
  return "$2"
}

# ask NAME SECONDS COMMAND...
ask() {
  name=$1
  shift
  errors=$(timeout "$@" 2>&1 >&3 3>&-)
  code=$?
  [ "$code" != 124 ] || errors="${errors:-no answer within $1 s}"
  finish "$name" "$code" "$errors"
}

# compare_files DIGEST PATH...
# Lists shortened checksums only if the digest of all differs, because Cloud Assistant limits the output.
compare_files() {
  declared=$1
  shift
  sums=$(sha256sum "$@" 2>/dev/null)
  [ -n "$sums" ] || return
  digest=$(printf %s "$sums" | sha256sum)
  echo "${digest%% *}"
  if [ "${digest%% *}" = "$declared" ]; then
    is_current=true
  else
    printf '%s\n' "$sums" | sed 's/^\(.\{12\}\)[^ ]* /sum \1/'
  fi
  finish files 0
}

# check_health PEERS SECONDS COMMAND...
# While the check fails and mentions one of PEERS, repeats it without that host, which may be down.
# The agent uses such an answer only if the host really is down.
check_health() {
  peers=$1 ignored=''
  shift
  [ -e /run/brokers/started ]
  finish started $?
  until ask "ready$ignored" "$@"; do
    before=$ignored
    for peer in $peers; do
      case "$ignored " in *" $peer "*) continue ;; esac
      case " $errors " in *[!a-z0-9-]"$peer"[!a-z0-9-]*)
        ignored="$ignored $peer"
        set -- "$@" --without "$peer"
        ;;
      esac
    done
    [ "$ignored" != "$before" ] || return 0
  done
  is_healthy=true
}

#!/bin/sh
# node-status MARK PEERS [NAME NEEDS SECONDS COMMAND]...
# Answers all questions of `status` in one call. Each answer is its output, MARK, its standard error, MARK,
# its exit code and its name. `node_status.py` does the same for products whose scripts are in Python.
#   NEEDS     the names of earlier questions that must have passed
#   COMMAND   quoted words. It finds the standard input of this script on descriptor 4
# While the question `ready` fails and mentions one of PEERS, it is repeated without that host, which may be
# down. The agent uses such an answer only if the host really is down.
mark=$1 peers=$2 passed=' '
shift 2
exec 3>&1 4<&0 </dev/null

# A user's own image may not have this program. The time limit of the whole script still applies.
command -v timeout >/dev/null || timeout() { shift && "$@"; }

# ask NAME SECONDS COMMAND...
ask() {
  name=$1
  shift
  errors=$(timeout "$@" 2>&1 >&3 3>&-)
  code=$?
  [ "$code" != 124 ] || errors="${errors:-no answer within $1 s}"
  printf '%s%s%s %s %s\n' "$mark" "$errors" "$mark" "$code" "$name"
  return "$code"
}

# answer NAME NEEDS SECONDS COMMAND
answer() {
  for need in $2; do
    case $passed in *" $need "*) ;; *) return ;; esac
  done
  question=$1 ignored=''
  eval "set -- $3 $4"
  until ask "$question$ignored" "$@"; do
    [ "$question" = ready ] || return
    before=$ignored
    for peer in $peers; do
      case "$ignored " in *" $peer "*) continue ;; esac
      case " $errors " in *[!a-z0-9-]"$peer"[!a-z0-9-]*)
        ignored="$ignored $peer"
        set -- "$@" --without "$peer"
        ;;
      esac
    done
    [ "$ignored" != "$before" ] || return
  done
  passed="$passed$question "
}

while [ $# -gt 0 ]; do
  answer "$@"
  shift 4
done

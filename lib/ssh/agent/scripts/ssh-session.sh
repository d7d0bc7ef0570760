#!/bin/sh
# Prepares the shell of a session, which reads further commands from its standard input, and prints the
# machine's public key. Follows machine-sealing.sh and machine-time-limit.sh.
# The arguments of a function show in no process list.
# $1: the word that begins each answer
# $2: the text of machine-key.sh
tag=$1
export LC_ALL=C PATH="$PATH:/usr/local/sbin:/usr/local/bin:/usr/sbin:/sbin"
cd / && umask 077
box=/run/brokers-agent

unfit() {
  echo "$tag unfit $1"
  exit
}

plain() { base64 -w 0; }
sealed() { seal "$work" | plain; }

# job ID SECONDS COMMAND PASSWORD INPUT plain|sealed
# A job outlives its connection, and keeps its result. The same id again gets that result.
job() {
  work=$box/job.$1
  mkdir -p "$work" && exec 8>"$work/lock" && flock 8
  [ -s "$work/code" ] || {
    printf %s "$3" >"$work/command" && : >"$work/input" &&
      if [ -n "$4" ]; then
        printf %s "$4" | base64 -d >"$work/password" && printf %s "$5" | base64 -d >"$work/sealed" && unseal "$work"
      fi &&
      (umask 022 && limited "$2" sh "$work/command" <"$work/input" 8>&-)
    echo $? >"$work/code"
    : >"$work/input"
  } >"$work/out" 2>"$work/err"
  read -r code <"$work/code"
  exec 8<"$box/session.$$" && flock 8
  printf '%s %s %s ' "$tag" "$1" "${code:-1}" && "$6" <"$work/out" && printf ' ' && "$6" <"$work/err"
  echo
}

# forget ID
forget() { rm -rf "$box/job.$1"; }

# Ends the last line that the login shell has printed.
echo
for program in base64 flock timeout; do command -v "$program" >/dev/null || unfit "$program is missing"; done
{ mkdir -p "$box" && echo >"$box/session.$$"; } || unfit 'its /run is full'
trap 'rm -f "$box/session.$$"' EXIT
find "$box" -maxdepth 1 \( -name 'job.*' -o -name 'direct.*' \) -mmin +1440 -exec rm -rf {} +
echo "$tag key $(sh -c "$2" 2>/dev/null | plain)"

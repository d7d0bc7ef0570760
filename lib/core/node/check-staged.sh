#!/bin/sh
# Renders the declared files beside the installed ones, and lets the service check them.
# $1: the folder of the files as delivered
# $2: the folder to render them into
# $3: a shell command that checks the certificates, or an empty string
# $4: "check" for a command that validates the files. Any other finds them in STAGED_FILES, and its output is kept
# Further arguments: the service's command for that, if it has one
staged=${1:?} rendered=${2:?} certificates=$3 kind=$4
shift 4
trap 'rm -rf "$staged" "$rendered"' EXIT
rm -rf "$rendered"
# When memory runs out, the kernel must kill the check and not the server.
echo 1000 2>/dev/null >/proc/self/oom_score_adj
# `docker exec` gives the engine's limit of open files, and not the one that unpack.sh has set.
# shellcheck disable=SC3045 # dash and BusyBox have this option
[ "$(ulimit -Hn)" -le "${MAX_OPEN_FILES:=1048576}" ] || ulimit -n "$MAX_OPEN_FILES"

# Adds the secrets that a machine has fetched itself, which no request has. Only their folder is private.
# shellcheck disable=SC2174
mkdir -p -m 700 "$staged/etc/brokers/secrets"
for secret in /etc/brokers/secrets/*; do
  [ ! -f "$secret" ] || [ -e "$staged$secret" ] || cp -p "$secret" "$staged$secret"
done
/opt/brokers/bin/install-files --into "$rendered" "$staged" >/dev/null || exit

export STAGED_SECRETS="$staged/etc/brokers/secrets"
eval "$certificates" || exit
[ $# -gt 0 ] || exit 0
if [ "$kind" != check ]; then
  STAGED_FILES=$rendered "$@"
else
  "$@" "$rendered" >/dev/null
fi

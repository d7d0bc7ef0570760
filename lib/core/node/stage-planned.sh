#!/bin/sh
# Runs a plan's checks on the declared files, in a temporary folder of its own.
# The files that differ from the delivered ones arrive on standard input, each after a line "@@file PATH".
# The one named /input becomes the standard input of the command.
# $1: the time limit in seconds
# Further arguments: the command. HAS_PLACEHOLDERS tells it that the files are not fit for a parser.
set -eu
seconds=$1 unknown='(known after apply)'
shift

# A killed check has left its folder.
find /run/brokers -maxdepth 1 -name 'plan.*' -mmin +10 -exec rm -rf {} +
folder=$(mktemp -d /run/brokers/plan.XXXXXX)
trap 'rm -rf "$folder"' EXIT
trap 'exit 124' HUP INT PIPE TERM
chmod 755 "$folder"
staged=$folder/staged
root=$staged/etc/brokers
mkdir -p "$root"
mkdir -m 700 "$root/secrets"
cp -R /etc/brokers/manifest /etc/brokers/delivered "$root"
cat >"$folder/bundle"
sed -n 's#^@@file /\(.*\)/[^/]*$#\1#p' "$folder/bundle" | while IFS= read -r path; do mkdir -p "$staged/$path"; done
awk -v staged="$staged" '/^@@file \// { if (path) close(path); path = staged substr($0, 8); printf "" > path; next }
  { print > path }' "$folder/bundle"

# A plan has no secrets, and no files with unknown values. It uses those of the host, or else a placeholder.
while read -r _ _ _ path; do
  case $path in
    '') ;;
    /etc/brokers/secrets/*)
      [ ! -f "$path" ] || continue
      echo "$unknown" >"$staged$path"
      ! grep -rqE "@@secret(-key|-chain)?:${path##*/}@@" "$root/delivered" || export HAS_PLACEHOLDERS=1
      ;;
    *)
      [ ! -f "$root/delivered$path" ] || continue
      mkdir -p "$root/delivered${path%/*}"
      echo "$unknown" >"$root/delivered$path"
      export HAS_PLACEHOLDERS=1
      ;;
  esac
done <"$root/manifest"

ONLY_ASKING=1 timeout "$seconds" /opt/brokers/bin/check-staged "$staged" "$folder/rendered" '' ask "$@" <"$staged/input"

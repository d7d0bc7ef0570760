#!/bin/sh
# Prints what a plan needs to know of a running container, one fact a line. Changes nothing.
# Without arguments, it does not compare the declarations.
# $1: the checksum of the declared scripts together
# Further arguments: the command that prints the drift of the declarations
set -eu
root=/etc/brokers bin=/opt/brokers/bin max_lines=100

# Compares each installed file with what the host's own installer would write.
# A service that keeps a manual change in a file has a copy of that file at PATH.kept.
print_edited_files() {
  [ -f $root/manifest ] && [ -f $bin/install-files ] || return 0
  renderer=$(sed -n '/^render() {$/,/^}$/p' $bin/install-files)
  [ -n "$renderer" ] || return 0
  eval "from=''; $renderer"
  while read -r _ _ _ path; do
    [ -f "$root/delivered$path" ] || continue
    cmp -s "$root/delivered$path" "$path" || cmp -s "$path.kept" "$path" ||
      render "$root/delivered$path" | cmp -s - "$path" || echo "edited $path"
  done <$root/manifest
}

# Release 0.7.0 also keeps permissions that were only narrowed by hand. Only its scripts have these functions.
print_earlier_locks() {
  for each in rabbitmq_locked:rabbitmq-node rocketmq_access.py:rocketmq-joined valkey-access:valkey-declared \
    kafka_users.py:kafka-declare; do
    grep -qsE 'restrict_item|intersect_rules|list_denials|keep_restrictions' "$bin/${each%:*}" || continue
    timeout 18 "$bin/${each#*:}" drift </dev/null | tr '\t' ' ' | sed -n "1,${max_lines}s/^locked /earlier-lock /p"
  done
}

print_drift() {
  # The records of another release are migrated only by a deploy.
  [ "$scripts" = "$1  -" ] || { print_earlier_locks; return 0; }
  shift
  drift=$("$@") || return 0
  echo compared
  printf '%s\n' "$drift" | sed -n "1,${max_lines}s/^./drift &/p"
}

# An error message may quote a secret.
exec 2>/dev/null
[ -e /run/brokers/started ] || { echo 'state starting' && exit; }
[ ! -e /run/brokers/unapplied ] || echo unapplied
scripts=$(cd $bin && sed 1d contents | xargs cat | sha256sum)
{ echo "${scripts%-}scripts" && find -L $root/manifest $root/hosts $root/delivered -type f -exec sha256sum {} +; } |
  sed 's/^\(.\{12\}\)[^ ]* /sum \1/'
print_edited_files
[ $# = 0 ] || print_drift "$@"
echo 'state running'

#!/bin/bash
# Exits 0 when this image has version $1 and would start with the configuration below folder $2.
# Files there have their final paths. A failure prints one sentence on standard error.
# A separate Erlang VM reads the files as a boot does, so the broker notices nothing.
set -euo pipefail
# shellcheck source=lib/rabbitmq/node/rabbitmq-release.sh
. "${0%/*}/rabbitmq-release"

# Catches another version with the same image. For another image, `rabbitmq-upgrade-check` runs instead.
if [[ ${DECLARED_VERSION:-$1} != "$1" && $release =~ ^[0-9]+\.[0-9]+ && $release. != "$1".* ]]; then
  echo "the image has RabbitMQ $release, declared is $1: change the image or the version" >&2
  exit 1
fi
shift
"${0%/*}/rabbitmq-definitions-check" "$1"

new=$1/etc/rabbitmq now=/etc/rabbitmq changed=''
limits=conf.d/zz-11-limits.conf shared=shared-machine-limits.conf
share=$(cat "$new/$shared" 2>/dev/null || true) unchanged=$now/$limits
# Both limits follow the broker's share of its machine.
[[ $share == "$(cat $now/$shared 2>/dev/null)" ]] || unchanged=/dev/null

# Prints the limit $1 as an argument of `rabbitmq-fits`, or $2 if it is unchanged.
format_changed() {
  grep "^$1" "$new/$limits" | grep -vxFf $unchanged | sed -E 's/^[a-z_]+\.([a-z]+) = ([0-9.]+).*/{\1,\2}/' || echo "$2"
}

# A reload applies new limits, and the deploy itself checks only those of a restart.
if [[ -e $new/$limits && -e $now/$limits ]] && ! cmp -s "$new/$limits" $unchanged; then
  read -rd '' -a variables <<<"$share" || true
  memory=$(sed -n 's/^total_memory_available_override_value = \(.*\)MiB/\1/p' "$new"/conf.d/zz-10-*.conf)
  env "${variables[@]}" "${0%/*}/rabbitmq-fits" "${memory:-0}" "$(format_changed disk_free_limit '{absolute,0}')" \
    "$(format_changed vm_memory_high_watermark '{relative,1}')"
fi
for path in "$new"/advanced.config "$new"/conf.d/*; do
  cmp -s "$path" "$now/${path#"$new"/}" || changed=yes
done
[[ $changed ]] || exit 0
# Adds the files of the image.
for path in "$now"/rabbitmq.conf "$now"/conf.d/*; do
  [[ ! -f $path || -e $new/${path#"$now"/} || -e /etc/brokers/delivered$path ]] || cp "$path" "$new/${path#"$now"/}"
done
# A boot checks that files named in the configuration exist. New files are still in the staging folder.
while IFS= read -r file; do
  sed -i "s#= *${file#"$1"}\$#= $file#" "$new"/conf.d/*
done < <(find "$1" -type f)

# A deploy does not repeat the check that its plan has just passed. Community plugins may differ between them.
passed=/run/brokers/check-passed
digest=$(cd "$1" && find . -type f | sort | while IFS= read -r file; do
  echo "$file" && sed "s#$1##g" "$file"
done | sha256sum)
[[ ${PLUGINS_FOLDER:-} || $(find $passed -mmin -10 -exec cat {} + 2>/dev/null) != "$digest" ]] || exit 0

status=0
report=$(ERL_LIBS=${PLUGINS_FOLDER:-$home/plugins} ERL_CRASH_DUMP_SECONDS=0 LIMIT=150 /opt/brokers/bin/rabbitmq-cli \
  escript "${0%/*}/rabbitmq_check" "$new" 2>&1) || status=$?
case $status in
  0)
    [[ ${PLUGINS_FOLDER:-} ]] || (umask 077 && echo "$digest" >$passed) 2>/dev/null || true
    exit 0
    ;;
  # This image does not have escript, or the functions that the check calls.
  127) exit 0 ;;
  3) ;;
  # The agent explains a signal. Erlang's crash report may quote a secret.
  *)
    ((status > 128)) || echo "the configuration check did not finish (exit code $status): deploy again" >&2
    exit "$status"
    ;;
esac
# RabbitMQ repeats a value that it cannot read.
for path in "${STAGED_SECRETS:-/etc/brokers/secrets}"/setting-*; do
  [[ ! -f $path ]] || report=${report//"$(<"$path")"/***}
done
reasons=$(sed -E 's/^[ -]+//; /^(Error preparing|Are these files|$)/d' <<<"${report//"$1"/}" |
  awk '!seen[$0]++' | paste -sd ' ')
/opt/brokers/bin/rabbitmq-redact <<<"rabbitmq rejects its configuration: $reasons" >&2
exit 1

#!/bin/bash
# Exits 0 when the image of this container has version $1 and its broker would start with the configuration below folder $2,
# where files have the paths that they will have. Otherwise prints one sentence on standard error. An Erlang of its own reads
# the files as a boot does: no broker notices.
set -euo pipefail
# shellcheck source=lib/rabbitmq/node/rabbitmq-release.sh
. "${0%/*}/rabbitmq-release"

# Another version is declared, and no other image, or the broker would be asked about an upgrade.
if [[ ${DECLARED_VERSION:-$1} != "$1" && $release =~ ^[0-9]+\.[0-9]+ && $release. != "$1".* ]]; then
  echo "the image has RabbitMQ $release, declared is $1: change the image or the version" >&2
  exit 1
fi
shift

new=$1/etc/rabbitmq now=/etc/rabbitmq changed=''
for path in "$new"/advanced.config "$new"/conf.d/*; do
  cmp -s "$path" "$now/${path#"$new"/}" || changed=yes
done
[[ $changed ]] || exit 0
# What the image has besides.
for path in "$now"/rabbitmq.conf "$now"/conf.d/*; do
  [[ ! -f $path || -e $new/${path#"$now"/} ]] || cp "$path" "$new/${path#"$now"/}"
done
# A boot looks whether files are there that the configuration names: those that come with it are here as yet.
while IFS= read -r file; do
  sed -i "s#= *${file#"$1"}\$#= $file#" "$new"/conf.d/*
done < <(find "$1" -type f)

status=0
report=$(ERL_LIBS=$home/plugins ERL_CRASH_DUMP_SECONDS=0 timeout 60 /opt/brokers/bin/rabbitmq-cli \
  escript "${0%/*}/rabbitmq_check" "$new" 2>&1) || status=$?
# Anything else says nothing about the files.
((status == 3)) || exit 0
reasons=$(sed -E 's/^[ -]+//; /^(Error preparing|Are these files|$)/d' <<<"${report//"$1"/}" | awk '!seen[$0]++' | paste -sd ' ')
/opt/brokers/bin/rabbitmq-redact <<<"rabbitmq refuses its configuration: $reasons" >&2
exit 1

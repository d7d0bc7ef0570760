#!/bin/sh
# Prints the memory of the container's processes without cached files, and its hard limit if it has one, in
# bytes. Then prints the use of disks in KiB.
# $1: a folder on the data disk, or an empty string
# The rest: variables as NAME=VALUE. Prints "other-sizes" for each that has another value in the container.

root=/sys/fs/cgroup
# No limit is "max" in cgroup v2, and a number of 19 digits in v1.
limit=$(grep -hsEx "[0-9]{1,18}" $root/memory.max $root/memory/memory.limit_in_bytes)
# Adds up the processes where the kernel keeps no account of the container.
used=$(grep -hsE "^(anon|total_rss) " $root/memory.stat $root/memory/memory.stat | cut -d" " -f2 | grep . ||
  grep -hs ^RssAnon: /proc/[0-9]*/status | awk "{ sum += \$2 } END { printf \"%.0f\", sum * 1024 }")
echo "memory $used${limit:+ $limit}"
[ -z "$1" ] || df -Pk "$1" | awk "NR == 2 { print \"disk\", \$3, \$3 + \$4 }"
df -Pk / /etc/brokers | awk "NR > 1 { printf \"system-disk %s %.0f\\n\", \$3, \$3 + \$4 }"
shift
for variable; do env | grep -Fqx "$variable" || echo other-sizes; done

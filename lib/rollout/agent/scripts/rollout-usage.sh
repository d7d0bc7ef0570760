#!/bin/sh
# Prints the memory of the container's processes without cached files, and its hard limit if it has one, in
# bytes. Then prints the use of disks in KiB.
# $1: a folder on the data disk, or an empty string
# The rest: variables as NAME=VALUE. Prints "other-sizes" for each that has another value in the container.

# No limit is "max" in cgroup v2, and a number of 19 digits in v1.
limit=$(cat /sys/fs/cgroup/memory.max /sys/fs/cgroup/memory/memory.limit_in_bytes 2>/dev/null | grep -Ex '[0-9]{1,18}')
# Adds up the processes where the kernel keeps no account of the container.
used=$(cat /sys/fs/cgroup/memory.stat /sys/fs/cgroup/memory/memory.stat 2>/dev/null |
  awk '$1 == "anon" || $1 == "total_rss" { print $2 }' | grep . ||
  cat /proc/[0-9]*/status 2>/dev/null | awk '$1 == "RssAnon:" { sum += $2 } END { printf "%.0f\n", sum * 1024 }')
echo "memory $used${limit:+ $limit}"
[ -z "$1" ] || df -Pk "$1" | awk 'NR == 2 { print "disk", $3, $3 + $4 }'
df -Pk / /etc/brokers | awk 'NR > 1 { printf "system-disk %s %.0f\n", $3, $3 + $4 }'
shift
for variable; do
  env | grep -Fqx "$variable" || echo other-sizes
done

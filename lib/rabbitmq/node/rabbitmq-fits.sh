#!/bin/bash
# Exits 1 when this node would raise an alarm with the declared limits. An alarm on one node
# blocks the publishers of all nodes.
# $1: memoryMiB, or 0 for the machine's memory. MACHINE_MEMORY_MIB has the machine's next size, if that changes.
# With the variables of `ServiceSpec.memoryShare`, 0 stands for the broker's share of that memory.
# $2, $3: diskFreeLimit and memoryWatermark, each as {relative,SHARE} or {absolute,MIB}
# Only a limit that gets stricter can fail, and a broker that does not answer passes: a deploy must be able to
# end an alarm or to fix a broker. A query that was killed fails.
set -euo pipefail

memory=$1
share=''
if [[ ${MEMORY_SHARES:-} ]]; then
  memory=$(/opt/brokers/bin/rabbitmq-share memory) share=", its share of a machine with other hosts"
fi
((memory > 0)) || memory=${MACHINE_MEMORY_MIB:-0}
# The broker's own figure is exact, unless a memoryMiB or a share that is being removed overrides it.
question="MiB = 1048576,
  Memory = case {$memory, application:get_env(rabbit, total_memory_available_override_value, undefined)} of
    {0, undefined} -> vm_memory_monitor:get_total_memory();
    {0, _} -> 1024 * $(awk '/^MemTotal:/ { print $2 }' /proc/meminfo);
    {Declared, _} -> Declared * MiB
  end,
  Bytes = fun({relative, Share}) -> Share * Memory; ({absolute, Size}) -> Size * MiB end,
  [io:format(\"~b \", [round(Each / MiB)]) || Each <- [Memory,
    Bytes($2), rabbit_disk_monitor:get_disk_free_limit(),
    Bytes($3), vm_memory_monitor:get_memory_limit(), vm_memory_monitor:get_process_memory()]], ok."
answer=$(LIMIT=30 /opt/brokers/bin/rabbitmq-eval "$question" 2>/dev/null) || exit $(($? > 128 ? $? : 0))
read -r memory limit limit_now watermark watermark_now used _ <<<"$answer"
# The broker's own figure may be from before the disk was enlarged.
free=$(df -Pk /var/lib/rabbitmq | awk 'NR == 2 { printf "%.0f", int($4 / 1024) }')

blocks='alarm would block all publishers'
if ((limit > limit_now && limit >= free)); then
  [[ $2 != *relative* ]] || cause=" with $memory MiB of memory"
  echo "a disk $blocks: diskFreeLimit would rise to $limit MiB${cause:-}, but only $free MiB are free." \
    "Enlarge the disk, or keep the current limit with diskFreeLimit: { absoluteMiB: $limit_now }" >&2
  exit 1
fi
if ((watermark < watermark_now && watermark <= used)); then
  [[ $3 != *relative* ]] || cause=" with $memory MiB of memory$share"
  fix='Give it more memory or a higher memoryWatermark, or let consumers empty the queues first'
  [[ -z $share ]] || fix="Let consumers empty the queues first, set memoryMiB, or keep the current watermark with memoryWatermark: { absoluteMiB: $watermark_now }"
  echo "a memory $blocks: memoryWatermark would fall to $watermark MiB${cause:-}, but the broker uses $used MiB." \
    "$fix" >&2
  exit 1
fi

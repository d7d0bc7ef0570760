#!/bin/bash
# Works out the share of a broker without memoryMiB in the memory of a machine that has other hosts too.
#   rabbitmq-share memory     prints it in MiB, from the variables of `ServiceSpec.memoryShare`
#   rabbitmq-share log-bytes  prints the size of the write-ahead log that follows from the installed file
#   rabbitmq-share install    writes both into the broker's configuration
# MACHINE_MEMORY_MIB has the machine's next size, if that changes.
set -euo pipefail

declared=/etc/rabbitmq/shared-machine-limits.conf conf=/etc/rabbitmq/conf.d/zz-13-share.conf
# shellcheck source=/dev/null
[[ $1 == memory || ! -e $declared ]] || . $declared
machine=${MACHINE_MEMORY_MIB:-$(awk '/^MemTotal:/ { printf "%.0f", int($2 / 1024) }' /proc/meminfo)}
memory=$(((machine - ${MEMORY_RESERVED_MIB:-0}) / ${MEMORY_SHARES:-1}))
# See `LEAST_SHARE_MIB`.
((memory >= 384)) || memory=384
# The bounds are those of `writeAheadLogBytes`.
log=$((memory / ${LOG_DIVISOR:-1}))
log=$((1048576 * (log < 16 ? 16 : log > 512 ? 512 : log)))

case $1 in
  memory) echo $memory ;;
  log-bytes) [[ -z ${LOG_KEY:-} ]] || echo $log ;;
  install)
    # A running broker gets the whole machine back when the other hosts have gone.
    [[ -e $declared || -e $conf ]] || exit 0
    {
      echo "total_memory_available_override_value = ${memory}MiB"
      [[ -z ${LOG_KEY:-} ]] || echo "$LOG_KEY = $log"
    } >$conf.new
    chmod 644 $conf.new
    mv $conf.new $conf
    ;;
esac

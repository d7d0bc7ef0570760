#!/bin/bash
# Exits 0 while the broker accepts AMQP connections, or while host $1 accepts connections on port $2.
# Starts no Erlang, so it may run every few seconds.
# Without the time limit, the kernel would try for two minutes when packets get lost.
# shellcheck disable=SC2016 # the inner shell expands them
exec timeout 2 bash -c 'exec 3<>"/dev/tcp/$0/$1"' "${1:-127.0.0.1}" "${2:-5672}" 2>/dev/null

#!/bin/bash
# Exits 0 if a port of this host accepts connections. With a path, the response must have status 200.
#   port-ready PORT[/PATH] [--wait SECONDS]
set -u
port=${1%%/*} path=${1#"${1%%/*}"}
seconds=0
while (($# > 1)); do
  shift
  [[ $1 != --wait ]] || seconds=$2
done

answers() {
  local status
  exec 3<>"/dev/tcp/127.0.0.1/$port" || return 1
  [[ -n $path ]] || return 0
  printf 'GET %s HTTP/1.0\r\nHost: localhost\r\n\r\n' "$path" >&3
  read -r -t 5 _ status _ <&3 && [[ $status == 200 ]]
}

end=$((SECONDS + seconds))
until (answers) 2>/dev/null; do
  if ((SECONDS >= end)); then
    echo "nothing answers at port $port$path" >&2
    exit 1
  fi
  sleep 0.2
done

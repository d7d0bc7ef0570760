#!/bin/bash
# backup-courier FOLDER ACTION: connects a server to its host's backup sidecar, and holds it in a restore.
# FOLDER is on the server's data disk.
#   start PROGRAM COMMAND...   answers the sidecar in the background unless PROGRAM is -, and execs COMMAND
#   run PROGRAM...             runs the sidecar's requests
#   ready COMMAND...           fails during a restore, and execs COMMAND otherwise
#   store                      stages standard input for a restore, and prints its digest
#   hold                       keeps the software from its next start
#   is-held                    exits 0 while the software is kept from starting
#   release                    lets it start, and deletes what is staged
set -uo pipefail
folder=$1 action=$2
shift 2
# Names in capitals would overwrite variables that the software gets, such as its PORT.
readonly keeper_port=${BROKERS_KEEPER_PORT:-9102} held=/run/brokers/held

# Proves that this side knows the shared secret, without revealing it.
proof() {
  printf '%s %s %s' "$1" "$2" "$(</etc/brokers/secrets/backup-link)" | sha256sum | cut -c 1-64
}

store() (
  set -e
  umask 077
  install -d -m 711 "$folder"
  rm -f "$folder/staged"
  trap 'rm -f "$folder/part"' EXIT
  cat >"$folder/part" && sync "$folder/part" && mv "$folder/part" "$folder/staged" || exit
  sha256sum <"$folder/staged" | cut -c 1-64
)

# Prints NAME:VALUE for each password of a user that looks like a generated one, and for their times.
passwords() (
  [[ ! -e /etc/brokers/secret-times ]] || echo "secret-times:$(</etc/brokers/secret-times)"
  cd /etc/brokers/secrets && grep -rxE --include='user-*' --include=administrator-password '[0-9a-f]{64}'
  (($? < 2))
)

# Handles one request on descriptor 3. Any process on this machine might be listening there.
obey() {
  local own theirs shown order words
  own=$(</proc/sys/kernel/random/uuid)
  echo "$own" >&3
  read -r -t 10 shown theirs order <&3 && [[ $shown == "$(proof keeper "$own")" ]] || return
  proof courier "$theirs" >&3
  case $order in
    take | count) words=$("$@" "$order" 2>&1 >&3 3>&-) ;;
    passwords) words=$(passwords 2>&1 >&3) ;;
    store) words=$(store 2>&1 <&3) ;;
    result)
      printf '%s\n' "$result" "$(head -n 1 "${folder%/*}/cluster-id")" >&3
      return
      ;;
  esac
  result="$? ${words##*$'\n'}"
}

run() {
  local result='1 its server has restarted'
  trap : PIPE
  while :; do
    { obey "$@"; } 2>/dev/null 3<>"/dev/tcp/127.0.0.1/$keeper_port" || sleep 1
  done
}

start() {
  rm -f "$held"
  # The container's init adopts the loop, so the software finds no child that it has not started.
  # shellcheck disable=SC2086 # PROGRAM is a path with its first arguments
  [[ $1 == - ]] || ("$0" "$folder" run $1 </dev/null >/dev/null 2>&1 &)
  if [[ -e $folder/hold ]]; then
    trap 'exit 0' TERM
    /opt/brokers/bin/install-files >/dev/null
    touch "$held" /run/brokers/started
    echo 'waiting for a restore to finish'
    while [[ -e $folder/hold ]]; do sleep 0.2; done
    rm "$held"
  fi
  exec "${@:2}"
}

case $action in
  start | run) "$action" "$@" ;;
  store) store ;;
  ready)
    [[ -e $folder/hold ]] || exec "$@"
    [[ $* != *--explain* ]] || echo 'cause: restore-unfinished' >&2
    echo 'a restore has not finished: wait for it, or repeat npx cdktf-brokers restore' >&2
    exit 1
    ;;
  hold) install -d -m 711 "$folder" && touch "$folder/hold" && sync "$folder" ;;
  is-held) [[ -e $held && -e $folder/hold ]] ;;
  release) rm -rf "$folder" && sync "${folder%/*}" ;;
  *) exit 2 ;;
esac

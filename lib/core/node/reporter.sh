#!/bin/bash
# Describes the node exporter of this host what only a service's own container knows.
#   start SERVICE FOLDER MEMORY_MIB COMMAND...   reports in the background, and becomes COMMAND
#   run SERVICE FOLDER MEMORY_MIB                reports every 10 s
#   may-stop COMMAND...                          prints the answer of COMMAND as a metric
#   takes-writes SCRIPT                          does the same for SCRIPT, once a roll-out has delivered it
#   open-files                                   prints the open files of the process that has most, and its limit
#   certificates                                 prints when each certificate expires
#   system-disk FOLDER                           prints the use of the system disk, and whether FOLDER is on it
set -u
folder=/run/brokers/reports
limit_seconds=60

usage() {
  cat /sys/fs/cgroup/memory.stat /sys/fs/cgroup/memory/memory.stat 2>/dev/null |
    awk '$1 == "anon" || $1 == "total_rss" { print "brokers_memory_used_bytes", $2; exit }'
  (($2 == 0)) || echo "brokers_memory_limit_bytes $(($2 * 1048576))"
  df -Pk "$1" | awk 'NR == 2 { printf "brokers_disk_used_bytes %.0f\nbrokers_disk_free_bytes %.0f\n", $3 * 1024, $4 * 1024 }'
}

# Starts a report when it is due. The script `reports` calls it once for each.
every() {
  local file=$folder/$((++number))
  if ((EPOCHSECONDS < ${due[number]:-0})) || kill -0 "${running[number]:-}" 2>/dev/null; then return; fi
  due[number]=$((EPOCHSECONDS + $1))
  {
    nice timeout -k 5 "$limit_seconds" "${@:2}" >"$file.new" ||
      echo "brokers_report_failed{report=\"$number\"} 1" >"$file.new"
    mv "$file.new" "$file.prom"
  } &
  running[number]=$!
}

send() {
  { echo "$1 $started" && usage "$2" "$3" && awk 1 /dev/null "$folder"/*.prom; } \
    >"/dev/tcp/127.0.0.1/${BROKERS_REPORTS_PORT:-9101}"
}

run() {
  local started=$EPOCHSECONDS number due=() running=()
  shopt -s nullglob
  rm -rf "$folder"
  mkdir -p "$folder"
  while :; do
    (send "$@")
    sleep 6
    number=0
    # A deploy may bring other reports.
    # shellcheck source=/dev/null
    source /opt/brokers/bin/reports
    # Most reports end within this time, and are sent while they are fresh.
    sleep 4
  done
}

open_files() {
  local process files most=0 limit=0
  for process in /proc/[0-9]*; do
    files=("$process"/fd/*)
    ((${#files[@]} > most)) || continue
    most=${#files[@]} limit=$(awk '/^Max open files/ { print $4 }' "$process/limits")
  done
  [[ $limit != [1-9]* ]] || printf 'brokers_open_files %d\nbrokers_open_files_limit %d\n' "$most" "$limit"
}

certificates() {
  local option path end
  while IFS='|' read -r option path _; do
    end=$(openssl x509 -noout -enddate -in "$path") || continue
    # The Rust coreutils reject the last day of 9999, which certificates use for "never".
    end=${end/% 9999 GMT/ 9998 GMT}
    echo "brokers_certificate_expiry_timestamp_seconds{option=\"${option//[\"\\]/}\",file=\"${path##*/}\"} $(date -d "${end#*=}" +%s)"
  done </etc/brokers/certificates
}

# Takes the fuller of the disks with Docker's files and with ours. A container's root has a device name of its
# own, so disks are compared by their figures.
system_disk() {
  df -Pk "$1" / /etc/brokers | awk '
    NR == 2 { size = $2; data = $3 }
    NR > 2 && $5 + 0 >= share { share = $5 + 0; used = $3; free = $4; same = $2 == size && ($3 - data) ^ 2 < 1e8 }
    END {
      printf "brokers_system_disk_used_bytes %.0f\nbrokers_system_disk_free_bytes %.0f\n", used * 1024, free * 1024
      print "brokers_data_on_system_disk", same
    }'
}

case ${1:-} in
  start)
    # The container's init adopts the loop, so the software finds no child that it has not started.
    ("$0" run "${@:2:3}" </dev/null >/dev/null 2>&1 &)
    exec "${@:5}"
    ;;
  run) run "${@:2}" ;;
  may-stop) if ONLY_ASKING=1 "${@:2}" >/dev/null; then echo brokers_may_stop 1; else echo brokers_may_stop 0; fi ;;
  takes-writes)
    [[ -e $2 ]] || exit 0
    ONLY_EXIT_CODE=true timeout 30 "$2" >/dev/null
    echo "brokers_takes_writes $(($? == 0))"
    ;;
  open-files) open_files ;;
  certificates) certificates ;;
  system-disk) system_disk "$2" ;;
  *) exit 2 ;;
esac

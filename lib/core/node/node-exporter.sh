#!/bin/bash
# Exposes the machine's metrics and the reports of the host's services.
#   serve SERVICE...   runs the node exporter, and receives reports on a loopback port
#   store              stores the report on standard input: a line with service and start time, then metrics
#   at-work REASON SECONDS OWN_HOST HOST...   records a planned stop of these hosts
set -euo pipefail
folder=/tmp/reports
lease=/tmp/at-work
# A service reports every 10 s.
silent_seconds=25
# For this long after a planned stop of this host, a start of its services is not counted.
lease_seconds=60

is_younger() {
  [[ -e $1 ]] && ((EPOCHSECONDS - $(stat -c %Y "$1") <= $2))
}

# The exporter must never read half a file.
publish() {
  local new=$folder/$1.$BASHPID
  cat >"$new"
  mv "$new" "$folder/$1.prom"
}

# Prints what is known of a service whether it runs or not.
state() {
  local count=0
  [[ ! -e $folder/$1.starts ]] || read -r _ count <"$folder/$1.starts"
  echo "brokers_service_running{service=\"$1\"} $2"
  echo "brokers_service_unplanned_starts_total{service=\"$1\"} $count"
}

store() {
  local service started before='' count=0
  read -r -t 5 service started
  [[ $service =~ ^[a-z0-9-]+$ && $started =~ ^[0-9]+$ && -e $folder/$service.seen ]] || return 0
  [[ ! -e $folder/$service.starts ]] || read -r before count <"$folder/$service.starts"
  [[ -z $before || $before == "$started" ]] || is_younger "$lease" "$lease_seconds" || count=$((count + 1))
  echo "$started $count" >"$folder/$service.starts"
  : >"$folder/$service.seen"
  {
    state "$service" 1
    sed -E -e '/^[a-zA-Z_]/!d' -e "s/^([a-zA-Z0-9_:]+)\{/\1{service=\"$service\",/" \
      -e "s/^([a-zA-Z0-9_:]+) /\1{service=\"$service\"} /"
  } | publish "$service"
}

# Removes the metrics of services that have stopped reporting, so that no alert uses stale data.
expire() {
  local service working published=''
  while :; do
    for service; do is_younger "$folder/$service.seen" "$silent_seconds" || state "$service" 0 | publish "$service"; done
    is_younger "$lease" "$lease_seconds" && working=1 || working=0
    [[ $working == "$published" ]] || echo "brokers_at_work $working" | publish at.work
    published=$working
    sleep 5
  done
}

# Reports the end as a time, so that nothing has to remove the record of a killed deploy.
record_stops() {
  local host
  for host in "${@:4}"; do
    [[ $host != "$3" ]] || touch "$lease"
    echo "brokers_planned_stop_end_seconds{stopped=\"$host\",reason=\"$1\"} $((EPOCHSECONDS + $2))" |
      publish "stop.$host"
  done
}

serve() {
  local service
  mkdir -p "$folder"
  for service; do : >"$folder/$service.seen"; done
  expire "$@" &
  socat -u -T 10 "TCP4-LISTEN:${BROKERS_REPORTS_PORT:-9101},bind=127.0.0.1,reuseaddr,fork" "EXEC:$0 store" &
  prometheus-node-exporter --log.level=error --web.disable-exporter-metrics --collector.disable-defaults \
    --collector.{cpu,diskstats,loadavg,meminfo,netdev,netdev.address-info,pressure,textfile,time} \
    --collector.textfile.directory="$folder" --web.listen-address=":${BROKERS_EXPORTER_PORT:-9100}" &
  trap 'exit 0' TERM
  # The container ends with any of the three, and is started again.
  wait -n
  exit 1
}

case ${1:-} in
  serve) serve "${@:2}" ;;
  store) store ;;
  at-work) record_stops "${@:2}" ;;
  *) exit 2 ;;
esac

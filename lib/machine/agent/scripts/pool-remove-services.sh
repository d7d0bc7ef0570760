#!/bin/sh
# Stops services of a deployment, and removes their units and files. Their data stays.
# $1: the name of the deployment
# $2: the folder for the data of all deployments
# $3: the services that stay, as DEPLOYMENT/HOST/SERVICE, separated by spaces
# $4: the groups that stay, likewise. The data of their removed services is renamed.
set -eu
name=${1:?} data_directory=${2:?} kept=$3 groups=$4
homes=/etc/brokers/services units=/etc/systemd/system

is_removed() {
  case " $kept " in *" $1 "*) return 1 ;; esac
  [ -d "$1" ]
}

container_of() {
  echo "$1" | tr / .
}

# A service's program folder is created first and removed last, so an interrupted run is detected.
cd /opt/brokers/services 2>/dev/null || exit 0

set --
for folder in "$name"/*/*; do
  is_removed "$folder" || continue
  unit=$(container_of "$folder").service
  [ ! -e "$units/$unit" ] || set -- "$@" "$unit"
done
if [ $# -gt 0 ]; then
  systemctl --quiet disable --now "$@"
  systemctl reset-failed "$@" 2>/dev/null || :
  (cd "$units" && rm "$@")
  systemctl daemon-reload
fi

for folder in "$name"/*/*; do
  is_removed "$folder" || continue
  service=${folder#*/} data=$data_directory/$folder
  host=${service%/*}
  docker rm --force --volumes "$(container_of "$folder")" >/dev/null 2>&1 || :
  if [ -d "$data" ]; then
    case " $groups " in *" ${host%-*} "*)
      aside=$data_directory/$name/$host.${service#*/}.left-$(date -u +%Y%m%dT%H%M%SZ)
      mv "$data" "$aside"
      data=$aside
      ;;
    esac
    echo "$service was removed, and its data is in $data"
  fi
  rm -rf "${homes:?}/$folder" "$folder"
  [ -n "$(find "$name/$host" -mindepth 1 -type d -print -quit)" ] || rm -f "$name/$host/check-data"
  # Each of these may still have other services.
  rmdir "$homes/$name/$host" "$name/$host" "$data_directory/$name/$host" 2>/dev/null || :
done

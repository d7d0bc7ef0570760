#!/bin/bash
# Entry point of a Valkey container. Installs the files, finds the primary, and runs a server or a sentinel.
set -euo pipefail
# shellcheck source=lib/valkey/node/valkey-common.sh
source /opt/brokers/bin/valkey-common

# Marks a disk that has held the replication's data.
readonly JOINED=$HOME_FOLDER/joined
# How long a restarted primary waits for a fail-over that should come.
readonly FAILOVER_SECONDS=20
# How long restarted replicas wait for their primary, whose disk is the newest.
readonly PRIMARY_SECONDS=60

# Writes sentinel.conf anew. Keeps only the primary and the epochs of the file that the sentinel rewrote.
# A sentinel with an empty disk begins with the others' primary, or else with the first host.
# Its epoch is 0, so that any fail-over overrules that guess.
prepare_sentinel() {
  local file=$HOME_FOLDER/sentinel.conf primary='' epoch='' current='' voted=''
  if [[ -s $file ]]; then
    read -r primary epoch current voted < <(awk '$1 == "sentinel" { last[$2] = $NF; if ($2 == "monitor") ip = $4 }
      END { print ip, last["config-epoch"], last["current-epoch"], last["leader-epoch"] }' "$file")
  else
    read -r _ primary < <(opinions) || true
  fi
  awk -v primary="$primary" '
    $2 == "monitor" { if (primary == "") primary = $4; $4 = primary }
    !($2 == "known-replica" && $4 == primary)' /etc/valkey/sentinel.conf >"$file.new"
  printf 'sentinel %s\n' "config-epoch $PRIMARY_NAME ${epoch:-0}" "current-epoch ${current:-0}" \
    "leader-epoch $PRIMARY_NAME ${voted:-0}" >>"$file.new"
  chown "$user:" "$file.new"
  sync "$file.new"
  mv "$file.new" "$file"
}

# Prints why this server must not start as the primary, although the sentinels name it. Prints nothing if it may.
# $1 is how long they have named it.
objection() {
  local address info
  for address in $(others); do
    if ! info=$(ask "$address" "$SERVER" info); then
      [[ -e $JOINED ]] || { echo "its disk is empty, and $(name_of "$address") does not tell whether it has data" && return; }
    elif [[ $(field role "$info") == master ]]; then
      echo "$(name_of "$address") is the primary, which the sentinels do not know yet" && return
    elif [[ $(field slave_priority "$info") != 0 ]] && (($1 < FAILOVER_SECONDS)); then
      echo "it was the primary, and the sentinels are about to promote a replica" && return
    elif [[ ! -e $JOINED && ($info == *:keys=* || $(field loading "$info") == 1) ]]; then
      echo "its disk is empty, so the sentinels must promote a replica with data, such as $(name_of "$address")" && return
    fi
  done
}

# Waits until the role is safe, and writes it into the server's file.
prepare_server() {
  local primary reason told='' named=''
  for (( ; ; )); do
    if ! primary=$(elected); then
      reason='no majority of the sentinels answers' named=''
    elif [[ $primary != "$ADDRESS" ]]; then
      printf '%s\n' "replicaof $primary $SERVER" 'replica-priority 0' >>"$COPIES/valkey.conf"
      break
    else
      named=${named:-$SECONDS}
      reason=$(objection $((SECONDS - named)))
      [[ -n $reason ]] || { touch "$JOINED" && sync "$HOME_FOLDER" && break; }
    fi
    [[ $reason == "$told" ]] || echo "waits to start: $reason" | tee "$COPIES/waiting"
    told=$reason
    sleep 0.5
  done
  rm -f "$COPIES/waiting"
}

# Lets the sentinels promote this replica once the primary's data is on its disk.
# The append-only file keeps no offset, so sentinels could not tell a stale replica from a fresh one.
# If the primary stays away, the replica offers its disk. A later last write then gives a better priority.
await_sync() {
  local info written=$1 offered=''
  SECONDS=0
  for (( ; ; )); do
    if ((SECONDS < 10)); then sleep 0.2; else sleep 1; fi
    info=$(ask 127.0.0.1 "$SERVER" info replication persistence) || continue
    if [[ $(field role "$info") == master || $(field master_link_status "$info") == up ]]; then
      [[ $(field aof_rewrite_in_progress "$info") == 0 && $(field aof_rewrite_scheduled "$info") == 0 ]] || continue
      touch "$JOINED" && sync "$HOME_FOLDER"
      ask 127.0.0.1 "$SERVER" config set replica-priority "$IN_SYNC" >/dev/null && return
    elif [[ -n $written && -z $offered && $(field loading "$info") == 0 ]] && ((SECONDS >= PRIMARY_SECONDS)); then
      # A priority has 31 bits, which hold the seconds until 2089.
      offered=$(ask 127.0.0.1 "$SERVER" config set replica-priority $((3760000000 - written))) || true
    fi
  done
}

# Prints when this disk last took a write. Prints nothing for a disk that never had the data.
last_write() {
  [[ ! -e $JOINED ]] || find "$HOME_FOLDER/appendonlydir" -type f -printf '%Ts\n' | sort -n | tail -n 1
}

# Before the server runs, a stop has nothing to shut down.
trap 'exit 0' TERM

/opt/brokers/bin/install-files >/dev/null
rm -f /run/brokers/unapplied
umask 077
chown -R "$user:" "$HOME_FOLDER"
rm -rf "$COPIES"
copy_files valkey.conf users.acl tls.pem
touch /run/brokers/started
# Bash handles a stop during `wait`, but not during a foreground program.
"prepare_$ROLE" &
wait $!

arguments=("$HOME_FOLDER/sentinel.conf" --sentinel)
if [[ $ROLE == server ]]; then
  arguments=("$COPIES/valkey.conf")
  written=$(last_write) || true
  if grep -q '^replicaof ' "$COPIES/valkey.conf"; then await_sync "$written" & fi
fi
exec setpriv --reuid="$user" --regid="$user" --init-groups "$brand-server" "${arguments[@]}"

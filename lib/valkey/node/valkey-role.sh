#!/bin/bash
# Functions with which the entry point gives a server its role, so that no disk overwrites a fuller one.
# They share `written`, the millisecond of this disk's last write, and `damaged`, why it cannot be loaded.
# shellcheck disable=SC2153,SC2154

# How long a restarted primary waits for a fail-over that should come.
readonly FAILOVER_SECONDS=20
# How long restarted replicas wait for their primary, whose disk is the newest.
readonly PRIMARY_SECONDS=60
# A replica has this priority while it offers its disk.
readonly OFFERED=1000000
# A server tells the others its `written` by this setting, which has no effect outside a cluster.
readonly NOTICE=cluster-config-file

# Prints the `written` with which the server at $1 has started. Fails for a server that does not tell.
written_on() {
  [[ $(ask "$1" "$SERVER" config get "$NOTICE") =~ written-([0-9]+) ]] && echo "${BASH_REMATCH[1]}"
}

# Succeeds if an answer to INFO shows keys, or may soon.
has_data() {
  [[ $1 == *:keys=* || $(field loading "$1") == 1 ]]
}

# Prints why this server must not start as the primary, although the sentinels name it.
# Prints nothing if it may. $1 is how long they have named it.
objection() {
  local address info name own='its disk is empty' changed=''
  [[ ! -e $BROUGHT ]] || own='its disk has only a dump'
  ! was_changed "$written" || changed='its append-only file was changed after its last write'
  for address in $(others); do
    name=$(name_of "$address")
    if ! info=$(ask "$address" "$SERVER" info); then
      [[ -e $JOINED ]] || { echo "$own, and $name does not tell whether it has data" && return; }
      [[ -z $changed ]] || (($1 >= FAILOVER_SECONDS)) ||
        { echo "$changed, and $name may have more" && return; }
    elif [[ $(field role "$info") == master ]]; then
      echo "$name is the primary, which the sentinels do not know yet" && return
    elif [[ $(field slave_priority "$info") != 0 ]] && (($1 < FAILOVER_SECONDS)); then
      echo "it was the primary, and the sentinels are about to promote a replica" && return
    elif [[ -e $JOINED ]]; then
      [[ -z $changed ]] || (($(written_on "$address" || echo 0) <= written)) ||
        { echo "$changed, so the sentinels must promote a replica with more, such as $name" && return; }
    elif has_data "$info"; then
      # Among dumps, that of the primary counts.
      [[ -e $BROUGHT && $(field slave_priority "$info") == 0 && $(written_on "$address") == 0 ]] ||
        { echo "$own, so the sentinels must promote a replica with data, such as $name" && return; }
    fi
  done
  # A deploy writes this reason once the servers have served.
  [[ -e $JOINED || -e $BROUGHT || -v gave_up ]] || cat /etc/brokers/no-bootstrap 2>/dev/null || true
}

# Gives up a damaged store for the data of the primary at $1, or cuts it once somebody accepts the loss.
heal() {
  local address info
  info=$(ask "$1" "$SERVER" info) || info=''
  if [[ $(field role "$info") == master && $(field loading "$info") == 0 ]]; then
    set_aside "$STORE" "it is damaged, and $(name_of "$1") has the data"
    rm -f "$JOINED"
  elif accepted; then
    cut_at_damage
    gave_up=true
  else
    for address in $(others); do
      ! has_data "$(ask "$address" "$SERVER" info)" || { withdraw_loss && return; }
    done
    offer_loss "its append-only file is damaged ($damaged), and no other server with data answers. \
Going on loses the writes behind the damage, or all if the damage is in the base"
    return
  fi
  withdraw_loss
  damaged='' written=$(last_write)
}

# Waits until the role is safe, and writes it into the server's file.
prepare_server() {
  local primary reason named='' written damaged
  tidy_disk
  own_home
  written=$(last_write)
  waits 'checks its append-only file' >/dev/null
  damaged=$(damage)
  for (( ; ; )); do
    if ! primary=$(elected); then
      reason='no majority of the sentinels answers and knows the primary' named=''
    elif [[ -n $damaged ]]; then
      heal "$primary"
      [[ -n $damaged ]] || continue
      reason="its append-only file is damaged ($damaged), so it needs the data of another primary"
    elif [[ $primary != "$ADDRESS" ]]; then
      printf '%s\n' "replicaof $primary $SERVER" 'replica-priority 0' >>"$COPIES/valkey.conf"
      touch "$COPIES/copying"
      break
    else
      named=${named:-$SECONDS}
      reason=$(objection $((SECONDS - named)))
      [[ -n $reason ]] || { become_primary && break; }
    fi
    waits "waits to start: $reason"
    sleep 0.5
  done
  echo "$NOTICE written-$written" >>"$COPIES/valkey.conf"
}

become_primary() {
  [[ ! -e $BROUGHT || ! -d $ASIDE ]] || find "$ASIDE" -samefile "$BROUGHT" -delete
  note_joined
}

# Notes that this disk has the data. After the loss of its disk, the server takes the id of its cluster again.
note_joined() {
  [[ -s $HOME_FOLDER/cluster-id ]] || cp /etc/brokers/cluster-id "$HOME_FOLDER" 2>/dev/null || true
  touch "$JOINED" && sync "$HOME_FOLDER"
}

# Lets the sentinels promote this replica if no other disk is newer. Only the primary at $1 need not tell.
offer_disk() {
  local address theirs written silent=''
  written=$(written_on 127.0.0.1) || return 0
  for address in $(others); do
    if [[ $address == "$1" ]]; then
      continue
    elif ! theirs=$(written_on "$address"); then
      silent+="${silent:+, }$(name_of "$address")"
    elif ((theirs > written)); then
      withdraw_loss && return
    fi
  done
  if [[ -n $silent ]] && ! accepted; then
    offer_loss "waits for $(name_of "$1") or $silent, whose disks may be newer. \
Going on loses the writes that only they have"
    return
  fi
  ask 127.0.0.1 "$SERVER" config set replica-priority "$OFFERED" >/dev/null || return 0
  withdraw_loss
}

# Lets the sentinels promote this replica once it has the primary's data, since it then counts for WAIT.
# The append-only file keeps no offset, so sentinels could not tell a stale replica from a fresh one.
await_sync() {
  local info
  SECONDS=0
  for (( ; ; )); do
    if ((SECONDS < 10)) || [[ ${info:-} == *in_progress:1* ]]; then sleep 0.2; else sleep 1; fi
    info=$(ask 127.0.0.1 "$SERVER" info replication persistence keyspace) || continue
    if [[ $(field role "$info") == master || $(field master_link_status "$info") == up ]]; then
      withdraw_loss
      ask 127.0.0.1 "$SERVER" config set replica-priority "$IN_SYNC" >/dev/null || continue
      if [[ $(field aof_rewrite_in_progress "$info")$(field aof_rewrite_scheduled "$info") == 00 ]]; then
        note_joined && rm "$COPIES/copying" && return
      elif [[ $(field role "$info") == master && -e $JOINED ]]; then
        # The disk still has the data from before the copy, with which it must not start as the primary.
        rm "$JOINED" && sync "$HOME_FOLDER"
      fi
    elif ((SECONDS >= PRIMARY_SECONDS)) && [[ -e $JOINED || $info == *:keys=* ]] &&
      [[ $(field slave_priority "$info") == 0 && $(field loading "$info") == 0 ]]; then
      if ask "$(field master_host "$info")" "$SERVER" info replication | grep -x role:master >/dev/null; then
        withdraw_loss
      else
        offer_disk "$(field master_host "$info")"
      fi
    fi
  done
}

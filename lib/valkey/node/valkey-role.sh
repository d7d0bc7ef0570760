#!/bin/bash
# Functions with which the entry point gives a server its role, so that no disk overwrites a fuller one.
# They gather the facts for valkey-rules.sh, and carry out its decisions.
# shellcheck disable=SC2153,SC2154
# shellcheck source=lib/valkey/node/valkey-kept.sh
source /opt/brokers/bin/valkey-kept

# A replica has this priority while it offers its disk.
readonly OFFERED=1000000
# A server publishes its `written` in this setting, which has no effect outside cluster mode.
readonly NOTICE=cluster-config-file

# Prints the `written` with which the server at $1 has started. Fails if the server does not report it.
written_on() {
  [[ $(ask "$1" "$SERVER" config get "$NOTICE") =~ written-([0-9]+) ]] && echo "${BASH_REMATCH[1]}"
}

# These three examine an answer to INFO.
has_keys() {
  [[ $1 == *:keys=* ]]
}

has_data() {
  has_keys "$1" || [[ $(field loading "$1") == 1 ]]
}

rewrites() {
  [[ $(field aof_rewrite_in_progress "$1")$(field aof_rewrite_scheduled "$1") != 00 ]]
}

# objection WRITTEN SECONDS GAVE_UP
# Prints why this server must not start as the primary, although the sentinels have named it for SECONDS.
# Prints nothing if it may. Fails if it prints a wait that only a loss can end.
objection() {
  local address info name theirs disk changed
  local own='its disk is empty' late='its append-only file may be outdated'
  [[ ! -e $BROUGHT ]] || own='its disk has only a dump'
  disk=(joined="$(flag test -e "$JOINED")" brought="$(flag test -e "$BROUGHT")")
  disk+=(stale="$(flag test -e "$AOF_OFF")" complete="$(complete_until "$1")")
  disk+=(alone="$(flag is_alone)" accepted="$(flag accepted)")
  changed=$(was_changed "$1")
  ((!changed)) || late='its append-only file was changed after its last write'
  [[ ! -e $AOF_OFF ]] || late='its append-only file was turned off'
  for address in $(others); do
    name=$(name_of "$address") theirs=''
    if info=$(ask "$address" "$SERVER" info); then theirs=$(written_on "$address") || true; fi
    case $(objection_to_primary "${disk[@]}" changed="$changed" written="$1" seconds="$2" theirs="$theirs" \
      role="$(field role "$info")" priority="$(field slave_priority "$info")" has_data="$(flag has_data "$info")") in
      none) continue ;;
      may-have-data) echo "$own, and $name does not report whether it has data" ;;
      may-have-more) echo "$late, and $name may have more" ;;
      offer-loss) echo "$late, and $name does not answer. Continuing loses the writes that only it has" && return 1 ;;
      is-primary) echo "$name is the primary, which the sentinels do not know yet" ;;
      may-be-promoted) echo 'it was the primary, and the sentinels are about to promote a replica' ;;
      has-more) echo "$late, so the sentinels must promote a replica with more, such as $name" ;;
      *) echo "$own, so the sentinels must promote a replica with data, such as $name" ;;
    esac
    return
  done
  # A deploy writes this reason once the servers have been healthy.
  [[ $(start_of_primary "${disk[@]}" gave_up="$3") == resume ]] || cat /etc/brokers/no-bootstrap 2>/dev/null || true
}

is_alone() {
  local address
  for address in $(others); do ! ask "$address" "$SERVER" info server >/dev/null || return 1; done
}

others_have_data() {
  local address
  for address in $(others); do ! has_data "$(ask "$address" "$SERVER" info)" || return 0; done
  return 1
}

# Prints what happens to a damaged store, while the sentinels name the primary at $1.
repair_beside() {
  local others info
  others=$(flag others_have_data)
  info=$(ask "$1" "$SERVER" info) || info=''
  repair_of_store role="$(field role "$info")" loading="$(field loading "$info")" \
    accepted="$(flag accepted)" others_have_data="$others"
}

# Waits until the role is safe, and writes it into the server's file.
prepare_server() {
  local primary reason named='' written damaged repair gave_up=0
  tidy_disk
  own_home
  waits 'checks its append-only file' >/dev/null
  damaged=$(damage)
  written=$(last_write)
  for (( ; ; )); do
    primary=$(elected) || primary=''
    case $(role_at_start address="$ADDRESS" primary="$primary" damaged="$(flag test -n "$damaged")") in
      await-sentinels) reason='no majority of the sentinels answers and knows the primary' named='' ;;
      heal)
        reason="its append-only file is damaged ($damaged), so it needs the data of another primary"
        repair=$(repair_beside "$primary")
        case $repair in
          wait) withdraw_loss ;;
          offer-loss) offer_loss "its append-only file is damaged ($damaged), and no other server with data \
answers. Continuing loses the writes after the damage, or all if the damage is in the base" ;;
          set-aside)
            set_aside "$STORE" "it is damaged, and $(name_of "$primary") has the data"
            rm -f "$JOINED"
            ;;
          cut)
            cut_at_damage
            gave_up=1
            ;;
        esac
        if [[ $repair == set-aside || $repair == cut ]]; then
          withdraw_loss
          damaged='' written=$(last_write)
          continue
        fi
        ;;
      replica)
        withdraw_loss
        printf '%s\n' "replicaof $primary $SERVER" 'replica-priority 0' >>"$COPIES/valkey.conf"
        touch "$COPIES/copying"
        record_sync_counters "$primary"
        break
        ;;
      primary)
        named=${named:-$SECONDS}
        if reason=$(objection "$written" $((SECONDS - named)) "$gave_up"); then withdraw_loss; else offer_loss "$reason"; fi
        [[ -n $reason ]] || { become_primary && break; }
        ;;
    esac
    waits "waits to start: $reason"
    sleep 0.5
  done
  printf '%s\n' "$NOTICE written-$written" "$DEPLOYED_NOTICE $(format_deployed)" >>"$COPIES/valkey.conf"
}

become_primary() {
  [[ ! -e $BROUGHT || ! -d $ASIDE ]] || find "$ASIDE" -samefile "$BROUGHT" -delete
  note_joined
}

# Records that this disk has the data. A server that lost its disk gets the cluster id back.
note_joined() {
  [[ -s $HOME_FOLDER/cluster-id ]] || cp /etc/brokers/cluster-id "$HOME_FOLDER" 2>/dev/null || true
  touch "$JOINED" && sync "$HOME_FOLDER"
}

# Lets the sentinels promote this replica if no other disk is newer. All but the primary at $1 must answer.
offer_disk() {
  local address each written theirs='' silent=''
  written=$(written_on 127.0.0.1) || return 0
  for address in $(others); do
    [[ $address != "$1" ]] || continue
    each=$(written_on "$address") || each=silent silent+="${silent:+, }$(name_of "$address")"
    theirs+=" $each"
  done
  case $(promotion_of_replica written="$written" theirs="$theirs" accepted="$(flag accepted)") in
    yield) withdraw_loss ;;
    offer-loss) offer_loss "waits for $(name_of "$1") or $silent, whose disks may be newer. \
Continuing loses the writes that only they have" ;;
    promote) ! ask 127.0.0.1 "$SERVER" config set replica-priority "$OFFERED" >/dev/null || withdraw_loss ;;
  esac
}

# Lets the sentinels promote this replica once it has the primary's data, since it then counts for WAIT.
# The append-only file keeps no offset, so sentinels could not tell a stale replica from a fresh one.
await_sync() {
  local info step primary
  SECONDS=0
  for (( ; ; )); do
    if ((SECONDS < 10)) || [[ ${info:-} == *in_progress:1* ]]; then sleep 0.2; else sleep 1; fi
    info=$(ask 127.0.0.1 "$SERVER" info replication persistence keyspace) || continue
    step=$(step_of_replica role="$(field role "$info")" link="$(field master_link_status "$info")" \
      priority="$(field slave_priority "$info")" loading="$(field loading "$info")" seconds="$SECONDS" \
      rewrites="$(flag rewrites "$info")" joined="$(flag test -e "$JOINED")" has_keys="$(flag has_keys "$info")")
    case $step in
      join | mark-stale | await-rewrite)
        withdraw_loss
        ask 127.0.0.1 "$SERVER" config set replica-priority "$IN_SYNC" >/dev/null || continue
        ;;&
      join) note_joined && rm "$COPIES/copying" && return ;;
      mark-stale) rm "$JOINED" && sync "$HOME_FOLDER" ;;
      offer-disk)
        primary=$(field master_host "$info")
        if ask "$primary" "$SERVER" info replication | grep -x role:master >/dev/null; then
          withdraw_loss
        else
          offer_disk "$primary"
        fi
        ;;
    esac
  done
}

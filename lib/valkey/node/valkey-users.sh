#!/bin/bash
# valkey-users ACTION
# Applies the declared users, but gives a user that was locked out by hand no more access.
#   share [ADDRESS...]   locks such users out on all hosts. Fails if one of these servers does not answer
#   load                 gives this container's process its users, and honours ONLY_USERS
#   restore              gives the ONLY_USERS their declarations on this host's server and sentinel
#   drift                prints `locked` and `password` lines for this host
#   admit-default        applies the user `default`, once the server has loaded its data
set -euo pipefail
# shellcheck source=lib/valkey/node/valkey-common.sh
source /opt/brokers/bin/valkey-common
# shellcheck source=lib/valkey/node/valkey-acl.sh
source /opt/brokers/bin/valkey-acl
# shellcheck source=lib/valkey/node/valkey-access.sh
source /opt/brokers/bin/valkey-access
# shellcheck source=lib/valkey/node/valkey-kept.sh
source /opt/brokers/bin/valkey-kept

# The hosts, the proxies and the exporters log in as these, so they are always reverted.
readonly INTERNAL_USERS='inner|probe|cdktf-brokers-metrics'
# A server's copy of its sentinel's users.acl.
readonly SENTINEL_ACL=/etc/valkey/sentinel-users.acl
declare -rA CHANGES=([deleted]='was deleted' [disabled]='was disabled' [password]='was given another password'
  [permissions]='was given fewer permissions')
ASK_SECONDS=5
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT

# Makes the other functions work on this host's `server` or `sentinel`.
select_process() {
  process=$1 port=$SERVER acl=/etc/valkey/users.acl
  [[ $process == server ]] || port=$SENTINEL
  [[ $process == "$ROLE" ]] || acl=$SENTINEL_ACL
  rm -f "$folder"/*
}

own() {
  ASK_SECONDS=60 ask 127.0.0.1 "$port" "$@"
}

# send ADDRESS TEXT: runs the ACL commands in TEXT, one a line, and keeps them out of the process list.
send() {
  local answer
  answer=$(sed 's/[\\"]/\\&/g; s/[^ ][^ ]*/"&"/g' <<<"$2" | ask_host "$1" "$port") || answer=''
  ! grep -qvxE 'OK|[0-9]+' <<<"$answer" || fail "the $process of $(name_of "$1") does not accept a change of its users"
}

# format_command NAME RULES: prints the command that gives a user these rules. Without any, it is deleted.
format_command() {
  if [[ $2 ]]; then echo "acl setuser $1 reset $2"; else echo "acl deluser $1"; fi
}

# has_applied ADDRESS FINGERPRINT
has_applied() {
  grep -q "^user $ACL_RECORD .*#$2" "$folder/$1"
}

is_named() {
  [[ $'\n'${ONLY_USERS:-}$'\n' == *$'\n'"$1"$'\n'* ]]
}

# is_locked NAME CHANGE. The user `default` counts only if it is declared, and so has a password.
is_locked() {
  [[ $2 != none && ! $1 =~ ^($INTERNAL_USERS)$ ]] && ! is_named "$1" && grep -qF "user $1 on >" "$acl"
}

# Prints the record of a process that has none: it is from an earlier release, or somebody has deleted it.
infer_record() {
  local line file=$acl
  [[ $process != "$ROLE" ]] || ! grep -qs " $acl\$" /run/brokers/unapplied || file=$COPIES/users.acl
  printf 'user %s off' "$ACL_RECORD"
  while read -r line; do printf ' #%s' "$(hash_text "$line")"; done < <(read_acl "$file")
  echo
}

# Saves the ACL LIST of this host's process. Sets `inferred` if it has no record.
list_own_acl() {
  inferred=''
  own acl list >"$folder/$ADDRESS" || fail "the $process does not list its users"
  grep -q "^user $ACL_RECORD " "$folder/$ADDRESS" || inferred=$(infer_record | tee -a "$folder/$ADDRESS")
}

# Asks on one connection. ACL WHOAMI marks the end of each answer, since a sentinel has no ECHO.
list_categories() {
  local names name
  names=$(own acl cat) || return
  for name in all $names; do
    if [[ $name == all ]]; then echo 'command list'; else echo "acl cat $name"; fi
    echo 'acl whoami'
  done | own | awk -v names="all ${names//$'\n'/ }" '
    BEGIN { count = split(names, name, " "); print "category", name[++i] }
    $0 == "inner" { if (++i <= count) print "category", name[i]; next }
    { print }
    END { exit i <= count }'
}

list_declarations() {
  local line name password hash
  while read -r line; do
    read -r _ name _ password _ <<<"$line"
    hash=-
    [[ $password != '>'* ]] || hash=$(hash_text "${password#>}")
    echo "declared $(hash_text "$line") $hash $line"
    list_earlier_fingerprints "$line" | sed 's/^/earlier /'
  done < <(read_acl "$acl")
}

# Prints the saved listings with the primary's last, since `cli` changes a password there.
print_listings() {
  local primary address
  primary=$(field master_host "$(own info replication)")
  primary=${primary:-$ADDRESS}
  [[ $process != server || ! -e $LOCKED ]] || { echo 'listing saved' && cat "$LOCKED"; }
  for address in $(addresses | grep -vxF "$primary") "$primary"; do
    [[ -s $folder/$address ]] || continue
    if [[ $address == "$ADDRESS" ]]; then echo 'listing own'; else echo 'listing other'; fi
    cat "$folder/$address"
  done
}

# Sets `decisions` to the output of `decide_access` for the saved listings.
decide() {
  decisions=$({ list_categories && list_declarations && print_listings; } | decide_access "$ACL_RECORD") ||
    fail "the $process does not list its commands"
}

decide_for_all_hosts() {
  list_acls "$folder" "$port"
  list_own_acl
  decide
}

# Saves a server's locked-out users, unless its disk is full.
save_locked() {
  local name fingerprint change rules record='' lines=''
  [[ $process == server ]] || return 0
  while IFS=$'\t' read -r name fingerprint change _ rules; do
    is_locked "$name" "$change" || continue
    record+=" #$fingerprint ~$fingerprint"
    [[ -z $rules ]] || lines+=$'\n'"user $name $rules"
  done <<<"$decisions"
  if [[ $record ]]; then
    (umask 077 && echo "user $ACL_RECORD off$record$lines" >"$LOCKED.new" && sync "$LOCKED.new" &&
      mv "$LOCKED.new" "$LOCKED") || true
  else
    rm -f "$LOCKED"
  fi
  sync "$HOME_FOLDER"
}

# Locks the users out on each host that has applied their current lines.
share_locks() {
  local name fingerprint change rules address
  list_own_acl
  [[ -z $inferred ]] || send "$ADDRESS" "acl set$inferred"
  decide_for_all_hosts
  save_locked
  while IFS=$'\t' read -r name fingerprint change _ rules; do
    is_locked "$name" "$change" || continue
    for address; do
      [[ -s $folder/$address ]] || fail "$(name_of "$address") does not answer, and may still admit user $name"
    done
    for address in $(addresses); do
      ! has_applied "$address" "$fingerprint" ||
        send "$address" "$(format_command "$name" "$rules")"$'\n'"acl setuser $ACL_RECORD ~$fingerprint"
    done
  done <<<"$decisions"
}

# Succeeds in a server's container if its sentinel answers, and a deploy has delivered that one's users.
reaches_sentinel() {
  [[ $ROLE == server && -e $SENTINEL_ACL ]] && ask 127.0.0.1 "$SENTINEL" ping >/dev/null
}

# A process that does not answer gets the locks from the others when it starts.
share() {
  (($# > 0)) || ask 127.0.0.1 "$port" info server >/dev/null || return 0
  share_locks "$@"
  reaches_sentinel || return 0
  select_process sentinel
  share_locks
}

# Prints the users that `load` applies, and their record.
list_users_to_load() {
  local line name fingerprint change rules record=''
  while IFS=$'\t' read -r name fingerprint change _ rules && read -r line <&3; do
    record+=" #$fingerprint"
    if is_locked "$name" "$change"; then
      record+=" ~$fingerprint" line=${rules:+user $name $rules}
    fi
    if [[ ${ONLY_USERS:-} ]] && ! is_named "$name" && has_applied "$ADDRESS" "$fingerprint"; then
      line=$(awk -v name="$name" '$2 == name ""' "$folder/$ADDRESS")
    fi
    [[ -z $line ]] || echo "$line"
  done <<<"$decisions" 3< <(read_acl "$acl")
  echo "user $ACL_RECORD off$record"
}

# Prints a `password` line for each internal user whose password was changed by hand.
list_changed_passwords() {
  local name change
  while IFS=$'\t' read -r name _ change _; do
    [[ $change != password || ! $name =~ ^($INTERNAL_USERS)$ ]] || printf 'password\tuser %s\n' "$name"
  done <<<"$decisions"
}

load() {
  local hand_made users
  if [[ -e $COPIES/waiting ]]; then
    install_start_users
    return
  fi
  keep_users
  if [[ $(field loading "$(own info persistence)") == 1 ]]; then
    users=$(list_start_users SERVER)
  else
    decide_for_all_hosts
    users=$(list_users_to_load)
    save_locked
    rm -f "$DEFAULT_WITHHELD"
    [[ ${ONLY_USERS:-} ]] || list_changed_passwords
  fi
  printf '%s\n' "$users" "$hand_made" | install_acl
  own acl load >/dev/null || fail "the $ROLE rejects its users"
  declared_users >"$COPIES/declared-users"
}

# Prints the ONLY_USERS that differ from the code on this host's process.
list_differing() {
  local name change wider
  list_own_acl
  decide
  while IFS=$'\t' read -r name _ change wider _; do
    ! is_named "$name" || [[ $change/$wider == none/0 ]] || echo "$name"
  done <<<"$decisions"
}

restore() {
  local names name line
  names=$(list_differing)
  load
  if reaches_sentinel; then
    select_process sentinel
    names+=$'\n'$(list_differing)
    while read -r _ name line; do
      ! is_named "$name" || send "$ADDRESS" "$(format_command "$name" "$line")"
    done < <(read_acl "$acl")
  fi
  sort -u <<<"$names" | sed -n 's/..*/user & has its declared password and permissions again/p'
}

# Prints the name, the change and WIDER of each user that is locked out on this host's process.
list_locked() {
  local name change wider
  while IFS=$'\t' read -r name _ change wider _; do
    ! is_locked "$name" "$change" || echo "$name $change $wider"
  done <<<"$decisions"
}

drift() {
  local name change wider reported=' '
  list_own_acl
  decide
  list_changed_passwords
  while read -r name change wider; do
    reported+="$name "
    printf 'locked\t%s\t%s\n' "$name" "${CHANGES[$change]}"
    ((!wider)) || echo "user $name also has access that the code does not declare"
  done < <(list_locked)
  reaches_sentinel || return 0
  select_process sentinel
  list_own_acl
  decide
  while read -r name change _; do
    [[ $reported == *" $name "* ]] || printf 'locked\t%s\t%s on the sentinel\n' "$name" "${CHANGES[$change]}"
  done < <(list_locked)
}

admit_default() {
  local name fingerprint rules
  decide_for_all_hosts
  while IFS=$'\t' read -r name fingerprint _ _ rules; do
    [[ $name != default ]] ||
      send "$ADDRESS" "$(format_command default "$rules")"$'\n'"acl setuser $ACL_RECORD #$fingerprint ~$fingerprint"
  done <<<"$decisions"
  rm -f "$DEFAULT_WITHHELD"
}

select_process "$ROLE"
case ${1:-} in
  share | load | restore | drift | admit-default) "${1/-/_}" "${@:2}" ;;
  *) fail 'usage: valkey-users share|load|restore|drift|admit-default' 64 ;;
esac

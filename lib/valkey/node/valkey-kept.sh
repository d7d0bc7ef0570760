#!/bin/bash
# Functions for the changes by hand that are kept: memory settings, and undeclared users.
# They start no test server, so they can also read the files for another image. The caller defines `own`.
# shellcheck disable=SC2153

readonly KEPT_SETTINGS=(maxmemory maxmemory-policy)
# A server publishes the values of its last deploy in this setting, which has no effect outside cluster mode.
readonly DEPLOYED_NOTICE=cluster-announce-hostname

# read_setting NAME FILE: prints a number or a keyword of a valkey.conf as CONFIG GET would.
read_setting() {
  awk -v name="$1" '$1 == name { value = tolower($2) }
    END {
      gsub(/["\047]/, "", value)
      if (value !~ /^[0-9]/) { print value; exit }
      power = match(value, /[kmg]/) ? index("kmg", substr(value, RSTART, 1)) : 0
      printf "%.0f\n", value * (value ~ /b$/ ? 1024 : 1000) ^ power
    }' "$2"
}

# Prints the value of setting $1 that the last deploy has applied. Early releases recorded none.
read_deployed() {
  local file=$COPIES/applied.conf
  [[ -e $file ]] || file=$CONF
  read_setting "$1" "$file"
}

# A server does not start unless this is a valid host name.
format_deployed() {
  echo "deployed.$(read_deployed maxmemory).$(read_deployed maxmemory-policy)" | tr -cd 'a-z0-9.-'
}

publish_deployed() {
  [[ $ROLE != server ]] || own config set "$DEPLOYED_NOTICE" "$(format_deployed)" >/dev/null || true
}

# get_deployed ADDRESS NAME: prints the value of another server's last deploy. Earlier releases publish none.
get_deployed() {
  [[ $(get_setting "$1" "$DEPLOYED_NOTICE") =~ ^deployed\.([0-9]+)\.(.+)$ ]] || return
  if [[ $2 == maxmemory ]]; then echo "${BASH_REMATCH[1]}"; else echo "${BASH_REMATCH[2]}"; fi
}

# get_setting ADDRESS NAME: prints the value of a running server. Fails if it gives none.
get_setting() {
  local answer
  answer=$(ASK_SECONDS=10 ask "$1" "$SERVER" config get "$2") && [[ $answer == *$'\n'* ]] && echo "${answer#*$'\n'}"
}

format_value() {
  if [[ $1 == [1-9]* ]] && (($1 % (1 << 20) == 0)); then echo "$(($1 >> 20))mb"; else echo "$1"; fi
}

# format_code NAME VALUE: prints the line that declares a value, in TypeScript and in YAML.
format_code() {
  echo "'$1': '$(format_value "$2")' (in settings)"
}

# Prints a `kept` line for each value of this server that the file $1 would revert. Fails without an answer.
list_kept() {
  local name running deployed declared risk='delete data'
  [[ $(read_setting maxmemory-policy "$1") != noeviction ||
    $(get_setting 127.0.0.1 maxmemory-policy) != noeviction ]] || risk='stop writes'
  for name in "${KEPT_SETTINGS[@]}"; do
    running=$(get_setting 127.0.0.1 "$name") && deployed=$(read_deployed "$name") &&
      declared=$(read_setting "$name" "$1") || return
    [[ $(decide_setting name="$name" running="$running" deployed="$deployed" declared="$declared") == keep ]] || continue
    declared=$(format_value "$declared")
    # Without -h, `cli` would go to the primary.
    printf 'kept\t%s\t%s\t%s\t%s\t%s\t%s\n' "$name" "$(format_value "$running")" "$declared" \
      "$(format_code "$name" "$running")" "valkey-cli -h $ADDRESS config set $name $declared" "$risk"
  done
}

# assert_successor_keeps PRIMARY REPLICA CODE: exits with CODE if the replica could delete data that the primary
# keeps, unless a deploy has changed its setting. A replica ignores maxmemory, and evicts as soon as it is promoted.
assert_successor_keeps() {
  local name running deployed theirs before risk='so a hand-over could delete data or stop writes'
  for name in "${KEPT_SETTINGS[@]}"; do
    running=$(get_setting "$1" "$name") || fail "the primary $(name_of "$1") does not answer" "$3"
    theirs=$(get_setting "$2" "$name") || fail "the replica $(name_of "$2") does not answer" "$3"
    deployed=$(get_deployed "$1" "$name") || deployed=$(read_deployed "$name")
    # A value that was set by hand is no change of the code.
    before=$theirs
    [[ $(get_deployed "$2" "$name") != "$theirs" ]] || before=$deployed
    [[ $(decide_setting name="$name" running="$running" deployed="$before" declared="$theirs") == keep ]] || continue
    [[ $running != "$deployed" ]] ||
      fail "$name is $(format_value "$theirs") on $(name_of "$2"), but $(format_value "$running") on the primary \
$(name_of "$1"), $risk. First run: valkey-cli -h $2 config set $name $(format_value "$running")" "$3"
    fail "$name was set to $(format_value "$running") by hand on the primary $(name_of "$1"), but is \
$(format_value "$theirs") on $(name_of "$2"), $risk. First deploy only this change: $(format_code "$name" "$running")" "$3"
  done
}

remember() {
  [[ -e $COPIES/applied.conf ]] || install -m 600 "$CONF" "$COPIES/applied.conf"
  [[ -e $COPIES/declared-users ]] || declared_users >"$COPIES/declared-users"
}

# Sets `hand_made` to the users that were created by hand, and saves them unless the disk is full.
# Counts a user as declared until a load has removed it, so that an interrupted reload keeps none.
keep_users() {
  remember
  declared_users >>"$COPIES/declared-users"
  hand_made=$(ASK_SECONDS=60 own acl list | without_users "$COPIES/declared-users") ||
    fail "the $ROLE does not list its users"
  [[ $hand_made == "$(cat "$HAND_MADE" 2>/dev/null)" ]] ||
    { (umask 077 && echo "$hand_made" >"$HAND_MADE.new") && mv "$HAND_MADE.new" "$HAND_MADE"; } || true
}

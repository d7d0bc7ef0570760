#!/bin/bash
# valkey-declared ACTION
# Makes the running server or sentinel follow its files, without a restart.
#   remember        records the settings and users that it has started with, unless its start has done so
#   restart-cause   prints the changed settings that need a restart
#   reload          gives it the changed settings, its users and its certificate
#   drift           prints the users and settings of a server that differ from its files
#   repair          reverts these, except for kept values, and prints them
set -euo pipefail
# shellcheck source=lib/valkey/node/valkey-common.sh
source /opt/brokers/bin/valkey-common
# shellcheck source=lib/valkey/node/valkey-kept.sh
source /opt/brokers/bin/valkey-kept

# The test server has different values for these, or for settings that these derive from.
readonly OF_START='port|tls-(port|replication|.*-file|auth-clients)|unixsocket.*|pidfile|dir|aclfile|appendonly|master.*'
readonly OF_SENTINEL='down-after-milliseconds|failover-timeout'
# Settings of modules may hold credentials.
readonly SECRET_NAMES='pass|secret|token|auth'
port=$SERVER
[[ $ROLE == server ]] || port=$SENTINEL

own() {
  ASK_SECONDS=60 ask 127.0.0.1 "$port" "$@"
}

trial() {
  ASK_SECONDS=60 ask "$TRIAL" 0 "$@"
}

# Runs a function of this script while a test server is running.
with_test_server() {
  /opt/brokers/bin/valkey-trial '' "$0" "$@"
}

# Prints the name of each line on standard input.
names() {
  awk '{ print $1 == "sentinel" ? $2 : $1 }' | sort -u
}

changed() {
  [[ -e $COPIES/applied.conf ]] || return 0
  { grep -vxFf "$COPIES/applied.conf" "$CONF"; grep -vxFf "$CONF" "$COPIES/applied.conf"; } | names || true
}

# Prints the test server's value of setting $1. Fails for a line that is no setting, such as loadmodule.
declared_value() {
  local answer
  answer=$(trial config get "$1") && [[ $answer ]] && tail -n +2 <<<"$answer"
}

# Prints those of its arguments that a running server rejects.
rejected() {
  local name value
  for name; do
    [[ ! $name =~ ^($OF_START)$ ]] && value=$(declared_value "$name") &&
      trial config set "$name" "$value" >/dev/null || echo "$name"
  done
}

restart_cause() {
  local names
  names=$(changed)
  # A server that is loading its data rejects PING, but takes settings.
  # shellcheck disable=SC2086 # each name is a word
  if [[ -z $names ]] || ! own info server >/dev/null; then :
  elif [[ $ROLE == sentinel ]]; then names=$(grep -vxE "$OF_SENTINEL" <<<"$names" || true)
  else names=$(with_test_server rejected $names) || names=valkey.conf
  fi
  echo "${names//$'\n'/, }"
}

# Prints those of its arguments that name no kept value.
omit_kept() {
  local kept name
  kept=$(list_kept "$CONF") || fail 'the server does not answer'
  for name; do [[ $kept == *kept$'\t'"$name"$'\t'* ]] || echo "$name"; done
}

# Gives the server the test server's values of its arguments, all in one step. Leaves kept values.
set_declared() {
  local names name value pairs=()
  names=$(omit_kept "$@")
  for name in $names; do
    # The check before a resumed deploy may have run on a host that already had the new limit.
    [[ $name != maxmemory ]] || /opt/brokers/bin/valkey-node fits
    value=$(declared_value "$name") || fail 'the test server does not answer'
    pairs+=("$name" "$value")
  done
  [[ -z $names ]] || own config set "${pairs[@]}" >/dev/null || fail "the server rejects ${*}: see its log"
}

# Leaves the server with the settings that it has, if it needs a restart for one.
apply_settings() {
  local names
  names=$(changed)
  [[ $names && -z $(restart_cause) ]] || return 0
  # shellcheck disable=SC2046,SC2086 # each name and each value is a word
  if [[ $ROLE == server ]]; then
    with_test_server set-declared $names
  else
    own sentinel set "$PRIMARY_NAME" $(awk -v names="^($OF_SENTINEL)\$" '$2 ~ names { print $2, $4 }' "$CONF") \
      >/dev/null || fail 'the sentinel rejects its settings'
  fi
  install -m 600 "$CONF" "$COPIES/applied.conf"
  publish_deployed
}

load_users() {
  local hand_made unsaved
  keep_users
  copy_files users.acl
  unsaved=$(without_users <(cut -d ' ' -f 2 "$COPIES/users.acl") <<<"$hand_made")
  [[ -z $unsaved ]] || echo "$unsaved" >>"$COPIES/users.acl"
  own acl load >/dev/null || fail "the $ROLE rejects its users"
  declared_users >"$COPIES/declared-users"
}

# Prints a `password` line for each user whose password the server rejects, although the code has not changed it.
list_changed_passwords() {
  local users loaded name password running hash
  users=$(own acl list) || fail "the $ROLE does not list its users"
  loaded=$(<"$COPIES/users.acl")
  while read -r _ name _ password _; do
    [[ $loaded == *"user $name on $password "* && $'\n'$users =~ $'\n'"user $name "[^$'\n']* ]] || continue
    running=${BASH_REMATCH[0]} hash=$(printf %s "${password#>}" | sha256sum)
    [[ $running == *" #${hash%% *}"* || $running == *' nopass '* ]] || printf 'password\tuser %s\n' "$name"
  done </etc/valkey/users.acl
}

reload() {
  local file
  for file in "${PEM_FILES[@]}"; do
    [[ ! -e $file ]] || cmp -s "$file" "$COPIES/${file##*/}" || touch "$COPIES/new-certificate"
  done
  copy_files "${PEM_FILES[@]}"
  [[ ! -e $COPIES/waiting ]] || { copy_files users.acl && return; }
  list_changed_passwords
  load_users
  apply_settings
  [[ $ROLE == server && -e $COPIES/tls.pem ]] || return 0
  # Newer releases reject a certificate that has expired while in use. That must not fail other changes.
  own config set tls-cert-file "$COPIES/tls.pem" >/dev/null || [[ ! -e $COPIES/new-certificate ]] ||
    fail 'the server rejects its certificate'
  rm -f "$COPIES/new-certificate"
}

# Prints the declared settings for which the server has other values than the test server, except kept ones.
drifted_settings() {
  local name running declared drifted=()
  for name in $(names <"$CONF" | grep -vxE "$OF_START"); do
    running=$(own config get "$name") || fail 'the server does not answer'
    declared=$(trial config get "$name") || fail 'the test server does not answer'
    [[ $running == "$declared" ]] || drifted+=("$name")
  done
  omit_kept "${drifted[@]}"
}

describe_settings() {
  local name line
  for name; do
    line="$name differs from the code"
    [[ $name =~ $SECRET_NAMES ]] ||
      line="$name is $(own config get "$name" | tail -n +2), but the code declares $(declared_value "$name")"
    echo "${line//[[:cntrl:]]/ }"
  done
}

# Prints how the declared users differ, without the hashes of their passwords.
describe_users() {
  local running declared passwords
  running=$(own acl list) || fail 'the server does not answer'
  declared=$(trial acl list) || fail 'the test server does not answer'
  passwords=$(list_changed_passwords) || exit
  printf '%s\n' "$passwords" "$running" declared "$declared" | awk '
    $1 == "password" { print; reported[$3] }
    $1 == "declared" { compares = 1 }
    $1 != "user" { next }
    {
      rules = hashes = ""
      for (i = 3; i <= NF; i++)
        if ($i ~ /^#/) hashes = hashes $i
        else if ($i != "sanitize-payload") rules = rules " " $i
      gsub(/[[:cntrl:]]/, " ", rules)
    }
    !compares { rules_of[$2] = rules; hashes_of[$2] = hashes; next }
    !($2 in rules_of) { print "user " $2 " is missing"; next }
    rules_of[$2] != rules { print "user " $2 " has different permissions:" rules_of[$2] ", but the code declares" rules }
    hashes_of[$2] != hashes && !($2 in reported) { print "user " $2 " accepts a password that the code does not declare" }'
}

# shellcheck disable=SC2086 # each name is a word
differences() {
  local names
  describe_users
  names=$(drifted_settings)
  describe_settings $names
  list_kept "$CONF" || fail 'the server does not answer'
}

# shellcheck disable=SC2086 # each name is a word
revert() {
  local users names settings
  users=$(describe_users)
  names=$(drifted_settings)
  settings=$(describe_settings $names)
  [[ -z $users ]] || load_users
  [[ -z $names ]] || set_declared $names
  printf '%s\n' "$users" "$settings" | sed '/^$/d; /^password\t/!s/$/: set back/'
}

case ${1:-} in
  remember | restart-cause | reload | rejected | set-declared | differences | revert) "${1/-/_}" "${@:2}" ;;
  drift) with_test_server differences ;;
  repair) with_test_server revert ;;
  *) fail 'usage: valkey-declared remember|restart-cause|reload|drift|repair' 64 ;;
esac

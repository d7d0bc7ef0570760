#!/bin/bash
# valkey-declared ACTION
# Makes the running server or sentinel follow its files, without a restart.
#   remember        records the settings and users that it has started with, unless its start has done so
#   restart-cause   prints the changed settings that need a restart
#   reload          gives it the changed settings, its users and its certificate
#   keep-users      saves the users that were created by hand, for the next start
#   drift           prints the users and settings of a server that differ from its files
#   repair          reverts these, and prints them
set -euo pipefail
# shellcheck source=lib/valkey/node/valkey-common.sh
source /opt/brokers/bin/valkey-common

# The test server has different values for these, or for settings that these derive from.
readonly OF_START='port|tls-(port|replication|.*-file|auth-clients)|unixsocket.*|pidfile|dir|aclfile|appendonly|master.*'
readonly OF_SENTINEL='down-after-milliseconds|failover-timeout'
port=$SERVER
[[ $ROLE == server ]] || port=$SENTINEL

own() {
  ASK_SECONDS=60 ask 127.0.0.1 "$port" "$@"
}

trial() {
  ask "$TRIAL" 0 "$@"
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
  # shellcheck disable=SC2086 # each name is a word
  if [[ -z $names ]] || ! own ping >/dev/null; then :
  elif [[ $ROLE == sentinel ]]; then names=$(grep -vxE "$OF_SENTINEL" <<<"$names" || true)
  else names=$(with_test_server rejected $names) || names=valkey.conf
  fi
  echo "${names//$'\n'/, }"
}

# Gives the server the test server's values of its arguments, all in one step.
set_declared() {
  local name pairs=()
  for name; do pairs+=("$name" "$(declared_value "$name")"); done
  own config set "${pairs[@]}" >/dev/null || fail "the server rejects ${*}: see its log"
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
}

remember() {
  [[ -e $COPIES/applied.conf ]] || install -m 600 "$CONF" "$COPIES/applied.conf"
  [[ -e $COPIES/declared-users ]] || declared_users >"$COPIES/declared-users"
}

# Counts a user as declared until a load has removed it, so that an interrupted reload keeps none.
keep_users() {
  local users
  remember
  declared_users >>"$COPIES/declared-users"
  users=$(own acl list) || return 0
  users=$(without_users "$COPIES/declared-users" <<<"$users")
  [[ $users == "$(cat "$HAND_MADE" 2>/dev/null)" ]] ||
    { (umask 077 && echo "$users" >"$HAND_MADE.new") && mv "$HAND_MADE.new" "$HAND_MADE"; } || true
}

load_users() {
  keep_users
  copy_files users.acl
  own acl load >/dev/null || fail "the $ROLE rejects its users"
  declared_users >"$COPIES/declared-users"
}

reload() {
  copy_files "${PEM_FILES[@]}"
  [[ ! -e $COPIES/waiting ]] || { copy_files users.acl && return; }
  load_users
  apply_settings
  [[ $ROLE == server && -e $COPIES/tls.pem ]] || return 0
  own config set tls-cert-file "$COPIES/tls.pem" >/dev/null || fail 'the server rejects its certificate'
}

# Prints the declared settings for which the server has other values than the test server.
drifted_settings() {
  local name
  for name in $(names <"$CONF" | grep -vxE "$OF_START"); do
    [[ $(trial config get "$name") == "$(own config get "$name")" ]] || echo "$name"
  done
}

differences() {
  local users name
  users=$(own acl list) || fail 'the server does not answer'
  for name in $(trial acl list | grep -vxFf <(echo "$users") | cut -d ' ' -f 2); do
    if own acl users | grep -xF -- "$name" >/dev/null; then
      echo "user $name has different permissions or another password"
    else
      echo "user $name is missing"
    fi
  done
  for name in $(drifted_settings); do
    echo "$name is $(own config get "$name" | tail -n +2), but the code declares $(declared_value "$name")"
  done
}

# Rejects a limit that would evict keys, as a deploy does.
revert() {
  local told names
  told=$(differences)
  [[ $told ]] || return 0
  load_users
  names=$(drifted_settings)
  # shellcheck disable=SC2086 # each name is a word
  [[ -z $names ]] || { /opt/brokers/bin/valkey-node fits; set_declared $names; }
  echo "${told//$'\n'/$': set back\n'}: set back"
}

case ${1:-} in
  remember | restart-cause | reload | keep-users | rejected | set-declared | differences | revert) "${1/-/_}" "${@:2}" ;;
  drift) with_test_server differences ;;
  repair) with_test_server revert ;;
  *) fail 'usage: valkey-declared remember|restart-cause|reload|keep-users|drift|repair' 64 ;;
esac

#!/bin/bash
# Prints the warnings of this server for `status`: discarded writes, large client buffers, and ACL denials.
set -euo pipefail
# shellcheck source=lib/valkey/node/valkey-common.sh
source /opt/brokers/bin/valkey-common
export LC_ALL=C

readonly RECENT_SECONDS=900 MAX_LINES=5 MAX_ENTRIES=1024
# The exporter tries commands that it is not meant to have.
readonly METRICS_USER=cdktf-brokers-metrics
readonly DEFAULT_COMMANDS="'+@all', '-@dangerous', '+info', '+role'"
# Commands that give control of a server. CONFIG GET reveals the inter-node password.
readonly CONTROLLING='acl|config|debug|failover|module|p?sync|replicaof|shutdown|slaveof'
readonly WORD='[A-Z]?[a-z]{0,15}([A-Z][a-z]{2,15}){0,3}[0-9]{0,2}|[A-Z]{1,15}'

warn_of_buffers() {
  local info buffers limit
  info=$(ask 127.0.0.1 "$SERVER" info memory)
  buffers=$(field mem_clients_normal "$info") limit=$(field maxmemory "$info")
  ((limit == 0 || buffers < limit / 10)) ||
    echo "client buffers take $((buffers >> 20)) MiB of maxmemory ($((limit >> 20)) MiB), which leaves less for data. \
Look for a large tot-mem in CLIENT LIST."
}

# Prints the count, age, reason, user, command and object of each recent denial, the newest first.
# With --no-raw, each value is one line of printable ASCII. A failed AUTH may have a password as its user name.
list_denials() {
  ASK_SECONDS=10 ask 127.0.0.1 "$SERVER" --no-raw acl log "$MAX_ENTRIES" |
    awk -v recent="$RECENT_SECONDS" -v ignored="$METRICS_USER" '
      { sub(/^[ 0-9)]*(\(integer\) |")/, ""); sub(/"$/, "") }
      NR % 2 { key = $0; next }
      { value[key] = substr($0, 1, 100) }
      key == "client-info" && value["reason"] ~ /^(command|key|channel)$/ {
        age = int(value["age-seconds"])
        sub(/.* cmd=/, "")
        if (age < recent && value["username"] != ignored)
          print value["count"], age, value["reason"], value["username"], $1, value["object"]
      }'
}

# Prints a pattern for the key or channel $1: its leading words, up to the first colon.
# The rest may be a secret, such as the id of a session. Prints nothing if it begins with no word.
generalize() {
  local words="^(($WORD)[-_./{}])*"
  if [[ $1 =~ $words($WORD)$ ]]; then
    printf %s "$1"
  elif [[ $1 =~ $words(($WORD):)? && ${BASH_REMATCH[0]} ]]; then
    printf '%s*' "${BASH_REMATCH[0]}"
  fi
}

# explain REASON COMMAND OBJECT USER: prints what was denied, a tab, and the fix.
explain() {
  local pattern name=${2^^} fix defaults=$DEFAULT_COMMANDS
  if [[ $1 == command ]]; then
    ! grep -qs "^user $4 on [^ ]* ~\* " /etc/valkey/users.acl || defaults+=", '+keys', '+client|list'"
    name=${3^^} fix="To allow it, append '+$3' to the user's commands, by default [$defaults]."
    [[ ! ${3%|*} =~ ^($CONTROLLING)$ ]] ||
      fix="Turn that call off in the client: '+$3' in the user's commands can give it control of the server."
    printf '%s\t%s' "${name/|/ }" "$fix"
    return
  fi
  pattern=$(generalize "$3")
  if [[ $1 == channel && $2 != *subscribe && $3 == __sentinel__:* ]]; then
    fix='That channel is reserved for the sentinels.'
  elif [[ $2 == psubscribe ]]; then
    fix="To allow it, add the client's exact pattern, or '*', to the user's channels."
  elif [[ $pattern ]]; then
    fix="To allow it, add '$pattern' to the user's $1s."
  else
    fix="To allow it, add it to the user's $1s. ACL LOG has its name."
  fi
  printf '%s\t%s' "${name/|/ } on $1 ${pattern:-(not shown)}" "$fix"
}

warn_of_denials() {
  local denials locked count age reason name command object
  denials=$(list_denials)
  [[ $denials ]] || return 0
  # The code of a locked-out user may already allow what was denied.
  locked=$(/opt/brokers/bin/valkey-users drift | awk -F '\t' '$1 == "locked" { print $2 }') || true
  while read -r count age reason name command object; do
    printf '%s\t' "$count" "$age" "$name"
    explain "$reason" "$command" "$object" "$name"
    ! grep -qxF -- "$name" <<<"$locked" || printf '\t%s' 'The user was locked out by hand.'
    echo
  done <<<"$denials" | awk -F '\t' -v max="$MAX_LINES" '
    { denial = "user " $3 " was denied " $4 }
    !(denial in count) { order[++total] = denial; age[denial] = $2; fix[denial] = $NF }
    { count[denial] += $1 }
    END {
      for (i = 1; i <= total && i <= max; i++) {
        denial = order[i]
        print denial " (" (count[denial] == 1 ? "once," : count[denial] " times, last") " " age[denial] " s ago). " fix[denial]
      }
      if (total > max) print "ACL LOG has " total - max " other recent denials."
    }'
}

/opt/brokers/bin/valkey-discarded warn
warn_of_buffers
warn_of_denials

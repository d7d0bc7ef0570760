#!/bin/sh
# Adds rules to ufw or firewalld, and keeps a list of them. A rule that was there before is never removed.
#   open LIST RULE...    adds those that are missing
#   close LIST RULE...   removes the listed ones that are not among the rules
# A rule is `FIREWALL INTERFACE PROTOCOL PORTS SOURCE`.
set -eu

# $1: has, add or remove
with_ufw() {
  range=$(echo "$ports" | tr - :)
  # This is how ufw displays the rule.
  case $protocol:$source in
    vrrp:*) words="allow from $source proto vrrp" ;;
    *:0.0.0.0/0) words="allow $range/$protocol" ;;
    *) words="allow from $source to any port $range proto $protocol" ;;
  esac
  # shellcheck disable=SC2086
  case $1 in
    has) : "${added:=$(ufw show added | sed 's/ comment .*//')}" && echo "$added" | grep -qxF "ufw $words" ;;
    add) ufw $words comment cdktf-brokers >/dev/null ;;
    remove) ufw delete $words >/dev/null ;;
  esac
}

with_firewalld() {
  : "${zone:=$(firewall-cmd --get-zone-of-interface="$interface" 2>/dev/null || firewall-cmd --get-default-zone)}"
  words="port port=$ports protocol=$protocol"
  [ "$protocol" != vrrp ] || words='protocol value=112'
  words="rule family=ipv4 source address=$source $words accept"
  if [ "$1" = has ]; then
    firewall-cmd --quiet --permanent --zone="$zone" --query-rich-rule="$words"
  else
    # A reload would drop the runtime rules that others have added.
    firewall-cmd --zone="$zone" "--$1-rich-rule=$words" >/dev/null
    firewall-cmd --permanent --zone="$zone" "--$1-rich-rule=$words" >/dev/null
  fi
}

apply() {
  read -r firewall interface protocol ports source <<END
$2
END
  if [ "$firewall" = ufw ]; then with_ufw "$1"; else with_firewalld "$1"; fi
}

# Checks whether another deployment's list has the rule. A rule is removed with its last user.
is_shared() {
  grep -lsxF "$1" "${list%/*/*}"/*/"${list##*/}" | grep -qvxF "$list"
}

action=$1 list=$2
shift 2
if [ "$action" = open ]; then
  for rule; do
    if apply has "$rule"; then
      grep -qsxF "$rule" "$list" || ! is_shared "$rule" || echo "$rule" >>"$list"
      continue
    fi
    grep -qsxF "$rule" "$list" || echo "$rule" >>"$list"
    apply add "$rule"
  done
elif [ -f "$list" ]; then
  while read -r rule; do
    if printf '%s\n' "$@" | grep -qxF "$rule"; then
      echo "$rule"
    elif ! is_shared "$rule" && apply has "$rule" </dev/null; then
      apply remove "$rule" </dev/null
    fi
  done <"$list" >"$list.new"
  mv "$list.new" "$list"
fi

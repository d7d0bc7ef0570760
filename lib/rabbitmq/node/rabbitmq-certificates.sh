#!/bin/bash
# Exits 0 when the certificates of this node would serve. A failure prints one sentence on standard error.
# RabbitMQ itself starts with a key that does not fit, and then fails every handshake.
#   FOLDER   checks what would change by the files below FOLDER, which have their final paths
# Without an argument, checks the installed files. A node that has data starts with an expired certificate.
set -euo pipefail

now=/etc/rabbitmq/tls staged=${1:-} time=()
new=$staged$now
[[ $staged || ! -d /var/lib/rabbitmq/mnesia/$RABBITMQ_NODENAME ]] || time=(-no_check_time)

refuse() {
  echo "$option is refused: $*" >&2
  exit 1
}

# Verifies certificate $1 with the other options of `openssl verify`. Sets `reason`.
verify() {
  local report
  report=$(openssl verify -partial_chain -untrusted "$1" "${@:2}" "$1" 2>&1) && return
  reason=$(sed -n 's/^error .* lookup: *//p' <<<"$report" | paste -sd ,)
  return 1
}

differs() {
  [[ -z $staged ]] || ! cmp -s "$new/$1" "$now/$1"
}

# Checks the pair $1, `server` or `node`, for the purposes that follow.
check_pair() {
  local pair=$new/$1.pem trusted=$new/$1-authority.pem public kind name by
  differs "$1.pem" || differs names || { [[ -e $trusted ]] && differs "$1-authority.pem"; } || return 0
  [[ -e $trusted ]] || trusted=$pair
  public=$(openssl x509 -in "$pair" -noout -pubkey 2>/dev/null) || refuse 'its certificate cannot be read'
  [[ $public == "$(openssl pkey -in "$pair" -passin pass: -pubout 2>/dev/null)" ]] ||
    refuse 'the key does not belong to the first certificate'
  for purpose in "${@:2}"; do
    verify "$pair" -trusted "$trusted" -purpose "$purpose" "${time[@]}" ||
      refuse "$reason ($(openssl x509 -in "$pair" -noout -issuer -dates | paste -sd ' '))"
  done
  while read -r kind name; do
    [[ $name =~ ^[0-9.]+$ || $name == *:* ]] && by=-verify_ip || by=-verify_hostname
    [[ $kind != "$1" ]] || verify "$pair" -trusted "$pair" -no_check_time "$by" "$name" ||
      refuse "its certificate does not name $name"
  done <"$new/names"
}

option=tls
type openssl &>/dev/null || refuse 'the image has no openssl, which checks certificates'
# OpenSSL reads past a byte order mark, and Erlang skips the whole certificate or key.
! LC_ALL=C grep -q $'^\xef\xbb\xbf-' "$new"/*.pem || refuse 'a certificate or key has a byte order mark: save it as ASCII'
check_pair server sslserver
[[ ! -e $new/client-authority.pem ]] || openssl x509 -in "$new/client-authority.pem" -noout 2>/dev/null ||
  refuse 'its clientAuthority cannot be read'
[[ -e $new/node.pem ]] || exit 0

option=tls.betweenNodes
check_pair node sslserver sslclient
# Nodes change one after the other, so changed and unchanged nodes must trust each other.
[[ $staged && -e $now/node.pem ]] || exit 0
{ verify "$new/node.pem" -trusted "$now/node-authority.pem" -no_check_time &&
  verify "$now/node.pem" -trusted "$new/node-authority.pem" -no_check_time; } ||
  refuse 'nodes would not trust each other meanwhile: deploy both authorities first, then the certificate'

#!/bin/sh
# Prints the machine's public key. The key lives in memory only, and is generated again after each boot.
set -eu
umask 077
box=/run/brokers-agent
mkdir -p "$box"
[ -f "$box/key" ] || {
  new=$(mktemp "$box/key.XXXXXX")
  openssl genpkey -algorithm RSA -pkeyopt rsa_keygen_bits:2048 -out "$new" 2>/dev/null
  # The agent of another group may have created the key first.
  ln "$new" "$box/key" 2>/dev/null || :
  rm "$new"
}
openssl pkey -in "$box/key" -pubout

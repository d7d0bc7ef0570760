#!/bin/bash
# Fakes a server for `backup-courier`. A file replaces the connection to the backup sidecar.

# Turns the digest into the role and the secret, so that a row can contain a proof.
sha256sum() {
  local role secret
  read -r role _ secret
  echo "$role-$secret"
}

# Empties the connection, so that a request is read only once.
fake-server() {
  : >/dev/tcp/127.0.0.1/9102
  record "$1"
}

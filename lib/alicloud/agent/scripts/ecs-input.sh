#!/bin/sh
# Defines how ecs-run.sh gets the encrypted input of a command.

# receive_input FOLDER PASSWORD SHA256 data BASE64
# receive_input FOLDER PASSWORD SHA256 parts PREFIX
receive_input() {
  # The machine has rebooted since it sent its key.
  [ -f /run/brokers-agent/key ] || { echo 'no key' && exit 0; }
  echo "$2" | base64 -d >"$1/password"
  if [ "$4" = data ]; then
    echo "$5" | base64 -d >"$1/sealed"
  else
    # Uses a pattern, because the names of hundreds of parts would not fit into a command.
    cat "$5".* >"$1/sealed"
    rm -f "$5".*
  fi
  echo "$3  $1/sealed" | sha256sum -c --status || { echo 'the input is incomplete' >&2 && exit 1; }
  unseal "$1"
}

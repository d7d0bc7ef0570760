#!/bin/sh
# Part of `install-docker` for a mirror.

# Fetches Docker's key from $1 to the file $2, and checks the fingerprint $3, since a mirror may use plain
# HTTP.
# Accepts exactly one primary key, because every key in the file would be trusted.
# An export also includes any key that has Docker's key as a subkey.
fetch_key() {
  GNUPGHOME=$(mktemp -d)
  export GNUPGHOME
  curl --fail --silent --show-error --location --retry 5 --retry-connrefused --max-time 60 --output "$GNUPGHOME/keys" "$1"
  gpg --batch --quiet --import "$GNUPGHOME/keys" || true
  gpg --batch --armor --export "$3" >"$2.new"
  primary=$(gpg --show-keys --with-colons "$2.new" 2>/dev/null |
    awk -F: '$1 == "pub" { primary = 1 } $1 == "fpr" && primary { print $10; primary = 0 }')
  rm -r "$GNUPGHOME"
  [ "$primary" = "$3" ] || {
    echo "$1 does not have Docker's key" >&2
    exit 1
  }
  mv "$2.new" "$2"
}

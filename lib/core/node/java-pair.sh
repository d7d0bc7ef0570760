#!/bin/sh
# java-pair FROM TO OWNER
# Copies a key and its certificates for a Java server, which reads keys only as PKCS #8.
# Appends a timestamp, so that the server sees every copy as new.
set -eu

umask 077
{ openssl pkey -in "$1" -passin pass: && sed -n '/^-----BEGIN CERT/,/^-----END CERT/p' "$1" && date '+# %s.%N'; } >"$2.new" 2>/dev/null ||
  { echo "the key in $1 cannot be read: give it as PEM, without a passphrase" >&2 && exit 1; }
chown "$3:" "$2.new"
mv "$2.new" "$2"

#!/bin/sh
# Prints "PATH|SUBJECT|ISSUER|notAfter=DATE" for each certificate in the given files, with hashes as names.
# Reads the files below STAGED_FILES, if that is set.
set -eu
# A longer file is a bundle of public CAs.
max_certificates=10

command -v openssl >/dev/null || exit 0
[ -n "${STAGED_FILES:-}" ] || [ ! -e /run/brokers/unapplied ] || echo unapplied
for path; do
  file=${STAGED_FILES:-}$path
  count=$(grep -sc 'BEGIN CERTIFICATE' "$file") || continue
  [ "$count" -le $max_certificates ] || continue
  for index in $(seq "$count"); do
    awk -v wanted="$index" '/BEGIN CERTIFICATE/ { seen++ } seen == wanted' "$file" |
      { echo "$path" && openssl x509 -noout -subject_hash -issuer_hash -enddate 2>/dev/null; } | paste -sd '|'
  done
done

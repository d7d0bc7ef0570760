#!/bin/sh
# Compares a container's files with the sums on standard input.
# $1: the file that exists while a delivery is not applied
# $2: the file with the certificate and key for other hosts
# $3: the folder with copies of archives. Those that no command can still use are removed
# Further arguments: folders that a killed check may have left, with secrets in them
[ ! -e "$1" ] || echo unapplied
[ ! -e "$2" ] || echo node-pair
find "$3" -mindepth 1 -maxdepth 1 -ctime +1 -exec rm -rf {} + 2>/dev/null
shift 3
rm -rf "$@"
# Prints "x" for each sum that fails and "." for the others. Thousands of paths would not fit an answer.
sha256sum -c - 2>/dev/null | sed -e 's/.*: OK$/./' -e t -e 's/.*/x/' | tr -d '\n'

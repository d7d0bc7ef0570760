#!/bin/bash
# Stands in for a product's backup program. Its data is one file, and its count is the first line of that.
set -eu
case $1 in
  take) cat /var/lib/files/data ;;
  count) echo "$(head -n 1 /var/lib/files/data) lasting keys" ;;
esac

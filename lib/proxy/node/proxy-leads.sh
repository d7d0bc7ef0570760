#!/bin/sh
# Exits 0 on the host that holds the floating address.
exec grep -q -- "-- $FLOATING_ADDRESS\$" /proc/net/fib_trie

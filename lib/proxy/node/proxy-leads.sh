#!/bin/sh
# Exits 0 on the host that holds the VIP.
exec grep -q -- "-- $FLOATING_ADDRESS\$" /proc/net/fib_trie

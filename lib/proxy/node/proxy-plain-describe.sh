#!/bin/sh
# Prints the version of HAProxy on a proxy without a VIP.
set -eu

haproxy -v | sed -n 's/^HA-\{0,1\}Proxy version \([0-9.]*\).*/HAProxy \1/p'

#!/bin/sh
# Prints the version of HAProxy, and whether this host holds the VIP.
set -eu

release=$(haproxy -v | sed -n 's/^HA-\{0,1\}Proxy version \([0-9.]*\).*/\1/p')
if /opt/brokers/bin/proxy-leads; then role='holds'; else role='stands by for'; fi
echo "HAProxy $release, $role $FLOATING_ADDRESS"

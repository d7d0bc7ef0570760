#!/bin/sh
# Prints a cause if the proxy has started without a declared certificate. It would load one only after an hour.
set -eu

# The entry point adds this line if there is a certificate.
running=/run/rocketmq/proxy.json
[ ! -s $running ] || grep -qx '"tlsCertWatchIntervalMs":1000,' $running || echo 'TLS is turned on'

#!/bin/sh
# Puts the certificate and the key where the proxy reads them. It takes a new pair only when both files change.
# It skips the part of each file that belongs to the other.
set -eu

for part in key crt; do /opt/brokers/bin/java-pair /etc/rocketmq/tls.pem /run/rocketmq/tls.$part rocketmq; done

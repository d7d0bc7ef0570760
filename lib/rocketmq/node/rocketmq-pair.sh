#!/bin/sh
# Puts the certificate and the key where the proxy reads them. The proxy reloads only when both files change.
# In each file it skips the part that belongs to the other.
set -eu

for part in key crt; do /opt/brokers/bin/java-pair /etc/rocketmq/tls.pem /run/rocketmq/tls.$part rocketmq; done

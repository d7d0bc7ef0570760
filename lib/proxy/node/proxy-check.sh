#!/bin/sh
# Exits 0 while HAProxy responds on health port $1 and every essential listener has a healthy server.
# Keepalived runs this script every second. The engine runs it as the container's health check.
exec /opt/brokers/bin/proxy-get 1 127.0.0.1 "$1" alive >/dev/null

#!/bin/sh
# Exits 0 while HAProxy answers on health port $1 and every essential listener has a living server.
# Keepalived runs this script every second. The engine runs it for the container's health.
exec /opt/brokers/bin/proxy-get 1 127.0.0.1 "$1" alive >/dev/null

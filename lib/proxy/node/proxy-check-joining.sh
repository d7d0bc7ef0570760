#!/bin/sh
# Like proxy-check on health port $1, for a third or fourth host. Also fails while the holder of the VIP $2
# rejects this host: it does not know this host yet and sends it no adverts, so both would take the VIP.
unset http_proxy
! timeout 0.5 wget -q -O /dev/null "http://$2:$1/alive" 2>&1 | grep -q 'reset by peer\|error getting response' &&
  exec /opt/brokers/bin/proxy-check "$1"

#!/bin/bash
# data.sh write_backup | write_monitoring | read_backup | read_metrics | read_alerts
# Runs in a sidecar image, with its data in /data. COMMIT.tar.gz is that folder after both write actions in
# the images of that release. It is kept, because images on Debian testing cannot be rebuilt the same.
set -euo pipefail
export RESTIC_REPOSITORY=/data/restic RESTIC_PASSWORD=key
metrics=http://127.0.0.1:8428
alerts=http://127.0.0.1:9093

request() {
  python3 -c 'import sys, urllib.request as r
print(r.urlopen(sys.argv[1], *map(str.encode, sys.argv[2:])).read().decode())' "$@"
}

wait_for() {
  until "$@" >/dev/null 2>&1; do
    ((SECONDS < 120))
    sleep 0.5
  done
}

start_metrics() {
  victoria-metrics -storageDataPath=/data/metrics -retentionPeriod=100y -loggerLevel=ERROR &
  wait_for request $metrics/health
}

# The receiver appends each notification to /tmp/received.
start_alerts() {
  python3 -c 'import http.server as h
class Receiver(h.SimpleHTTPRequestHandler):
    def do_POST(self):
        with open("/tmp/received", "ab") as file:
            file.write(self.rfile.read(int(self.headers["Content-Length"])))
        self.do_HEAD()
h.HTTPServer(("127.0.0.1", 9095), Receiver).serve_forever()' &
  wait_for request http://127.0.0.1:9095
  cat >/tmp/config <<YAML
route: { receiver: all, group_by: [alertname], group_wait: 0s, repeat_interval: 50y }
receivers: [{ name: all, webhook_configs: [{ url: 'http://127.0.0.1:9095/' }] }]
YAML
  alertmanager --config.file=/tmp/config --storage.path=/data/alerts --data.retention=876000h \
    --cluster.listen-address= --log.level=error &
  wait_for request $alerts/-/ready
}

# Fires alerts, and waits until the last has been sent.
fire() {
  for name; do amtool --alertmanager.url=$alerts alert add "alertname=$name"; done
  wait_for grep "$name" /tmp/received
  sleep 2
}

case $1 in
  write_backup)
    restic init
    restic backup --host cache --stdin-filename data --stdin-from-command -- echo saved
    ;;
  read_backup)
    restic backup --quiet --host later --stdin-from-command -- echo later
    restic check --read-data >&2
    restic dump --host cache latest /data
    ;;
  write_monitoring)
    start_metrics
    request $metrics/api/v1/import/prometheus "$(for i in {1000..1999}; do echo "saved $((i * i % 997)) 179000${i}000"; done)"
    request $metrics/internal/force_flush ''
    kill $! && wait $!
    start_alerts
    amtool --alertmanager.url=$alerts silence add --author=test --comment=test --duration=50y alertname=Silenced
    fire Sent
    kill $! && wait $!
    ;;
  read_metrics)
    start_metrics
    request $metrics/api/v1/export 'match[]=saved'
    ;;
  read_alerts)
    start_alerts
    fire Silenced Sent New
    cat /tmp/received
    ;;
  *) exit 2 ;;
esac

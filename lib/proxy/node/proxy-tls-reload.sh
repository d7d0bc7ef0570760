#!/bin/sh
# Like proxy-reload, for a proxy that terminates TLS. Passes certificates to the running worker, so a renewal
# needs no reload, whose old worker would exit after reloadDrainSeconds.
#   --check FOLDER   only checks the files, which are under their final paths below FOLDER
set -eu

scripts=${0%/*}
runtime=/run/brokers

if [ "${1:-}" = --check ]; then
  export STAGED_FOLDER="$2"
  # HAProxy detects a key that does not match. Any password will do for checking the files.
  if ! report=$(STATISTICS_PASSWORD=unknown haproxy -c -f "$2/etc/haproxy/haproxy.cfg" 2>&1); then
    alert=$(printf '%s\n' "$report" | grep -m 1 ALERT | sed "s#$2/#/#g")
    listener=$(printf '%s\n' "$alert" | sed -n 's#.*inconsistencies between private key.*/tls/\([a-z0-9-]*\)\.pem.*#\1#p')
    if [ -n "$listener" ]; then
      echo "the key of listener $listener does not match its certificate: pass the matching key" >&2
    else
      printf 'haproxy rejects its configuration: %s\n' "$alert" >&2
    fi
    exit 1
  fi
  exec "$scripts/proxy-reload" "$@"
fi

# Sends standard input to the worker's socket, and prints the answer.
ask() {
  # shellcheck disable=SC2016 # the variables are Perl's
  timeout 10 perl -MIO::Socket::UNIX -e '
    my $socket = IO::Socket::UNIX->new(Peer => $ARGV[0]) or exit 1;
    print $socket <STDIN>;
    print <$socket>' "$runtime/haproxy/admin.sock"
}

# An empty line ends the text of a certificate.
hand_over() {
  { echo "set ssl cert $1 <<" && grep '[^[:space:]]' "$1" && echo; } | ask | grep -q '^Transaction' &&
    echo "commit ssl cert $1" | ask | grep -q 'Success!'
}

# A changed CA needs a reload.
! grep -qs '^reload /etc/haproxy/tls/.*\.crt$' "$runtime/unapplied" || rm -f "$runtime/haproxy.loaded"
"$scripts/proxy-reload"
for pair in /etc/haproxy/tls/*.pem; do
  ! hand_over "$pair" || continue
  # The socket accepts at most 16 kB.
  rm -f "$runtime/haproxy.loaded"
  "$scripts/proxy-reload"
  break
done

# A new worker trusts each server until it has first verified it. A server without an address never is.
tries=25
while [ "$tries" -gt 0 ] && echo 'show stat' | ask | grep -q '^[^,]*,[^,]*\.trust,.*INI,'; do
  tries=$((tries - 1))
  sleep 0.2
done

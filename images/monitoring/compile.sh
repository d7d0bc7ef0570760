#!/bin/sh
# compile.sh MODULE@VERSION PREFIX PACKAGE...
# Compiles Go programs into /programs. A PREFIX such as main.Version=v puts the release into that variable.
# Each image folder is a complete build context, so backup, exporter and monitoring have this same file.
set -eu
module=$1 prefix=$2
shift 2

if ! command -v go >/dev/null; then
  apt-get update
  DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends ca-certificates golang-go
  [ ! -e /recipe/authorities.crt ] || cat /recipe/authorities.crt >>/etc/ssl/certs/ca-certificates.crt
fi

# Debian's Go only downloads this toolchain. It checks that and each module against Go's checksum database.
export GOTOOLCHAIN=go1.27.5 GOPROXY="${GO_MIRROR:-}" CGO_ENABLED=0
export GOPATH=/tmp/go GOCACHE=/tmp/go/cache
# `go install` rejects a module that has replace directives.
go mod download "$module"
cd "$(go list -m -f '{{.Dir}}' "$module")"
# Alertmanager embeds a web UI that is built with npm. It listens only on loopback here, and needs none.
if [ -d ui/app ]; then
  mkdir -p ui/app/dist
  echo 'This build has no web UI. Use amtool.' >ui/app/dist/index.html
fi
# The tag leaves out gRPC for Google Cloud Storage, as restic's official build does.
nice go build -trimpath -tags disable_grpc_modules -ldflags "-s -w ${prefix:+-X $prefix${module#*@v}}" \
  -o /programs/ "$@"

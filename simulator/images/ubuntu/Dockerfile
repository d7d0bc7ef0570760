# Makes Ubuntu 24.04 from its package archive, so that no image registry is needed. Debian has the archive's keys.
ARG BASE=debian:trixie-slim
FROM ${BASE} AS maker
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends mmdebstrap ubuntu-keyring \
    && mirror=http://archive.ubuntu.com/ubuntu \
    && { [ "$(dpkg --print-architecture)" = amd64 ] || mirror=http://ports.ubuntu.com/ubuntu-ports; } \
    && mmdebstrap --variant=apt --include=ubuntu-keyring --keyring=/usr/share/keyrings/ubuntu-archive-keyring.gpg \
        --dpkgopt=force-unsafe-io --aptopt='Acquire::Languages "none"' \
        noble /ubuntu "deb $mirror noble main universe" "deb $mirror noble-updates main universe"

FROM scratch
COPY --from=maker /ubuntu /

# restic and Python on Debian.
# The image holds programs only: entry point, configuration and secrets are delivered.
ARG BASE=debian:trixie-slim
# The official images of series.json, whose programs need no libraries. By default, they are compiled instead.
ARG RESTIC=${BASE}
FROM ${RESTIC} AS restic

FROM ${BASE} AS base
ENV LANG=C.UTF-8
ARG DEBIAN_MIRROR=
RUN [ -z "$DEBIAN_MIRROR" ] || find /etc/apt -name '*.sources' -o -name sources.list \
    | xargs -r sed -i "s#http://deb.debian.org/debian#$DEBIAN_MIRROR#"

# A file authorities.crt beside this one adds certificate authorities, such as that of a company's proxy.
FROM base AS programs
ARG GO_MIRROR=
# COPY needs one file that exists. The brackets make the others optional.
COPY compile.sh authorities.cr[t] /recipe/
COPY --from=restic /etc/passwd /usr/bin/resti[c] /programs/
RUN set -e; \
    [ -e /programs/restic ] || sh /recipe/compile.sh github.com/restic/restic@v0.20.0 '' ./cmd/restic; \
    rm -rf /tmp/go

FROM base
# A new value bypasses the build cache, so the next step installs the current packages.
ARG UPDATES=
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get dist-upgrade -y --no-install-recommends \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends ca-certificates python3 \
    && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin /var/cache/apt/archives/*.deb /var/log/apt /var/log/dpkg.log
COPY NOTICE /usr/share/doc/cdktf-brokers/
COPY --from=programs /programs/restic /usr/bin/
CMD ["restic", "version"]

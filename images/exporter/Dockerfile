# The node exporter and the Redis exporter on Debian.
# The image holds programs only: entry point, configuration and secrets are delivered.
ARG BASE=debian:trixie-slim
# The official images of series.json, whose programs need no libraries. By default, they are compiled instead.
ARG NODE_EXPORTER=${BASE}
ARG REDIS_EXPORTER=${BASE}
FROM ${NODE_EXPORTER} AS node-exporter
FROM ${REDIS_EXPORTER} AS redis-exporter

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
COPY --from=node-exporter /etc/passwd /bin/node_exporte[r] /programs/
COPY --from=redis-exporter /etc/nsswitch.conf /redis_exporte[r] /programs/
RUN set -e; \
    [ -e /programs/node_exporter ] || sh /recipe/compile.sh github.com/prometheus/node_exporter@v1.13.1 \
        github.com/prometheus/common/version.Version= .; \
    [ -e /programs/redis_exporter ] || sh /recipe/compile.sh github.com/oliver006/redis_exporter@v1.100.0 \
        main.BuildVersion=v .; \
    rm -rf /tmp/go

FROM base
# A new value bypasses the build cache, so the next step installs the current packages.
ARG UPDATES=
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get dist-upgrade -y --no-install-recommends \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends socat \
    && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin /var/cache/apt/archives/*.deb /var/log/apt /var/log/dpkg.log
COPY NOTICE /usr/share/doc/cdktf-brokers/
RUN groupadd --gid 3010 --system exporter && useradd --uid 3010 --system --gid exporter exporter
# The scripts call them by Debian's names.
COPY --from=programs /programs/node_exporter /usr/bin/prometheus-node-exporter
COPY --from=programs /programs/redis_exporter /usr/bin/prometheus-redis-exporter
EXPOSE 9100 9121
CMD ["prometheus-node-exporter"]

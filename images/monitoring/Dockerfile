# VictoriaMetrics, vmalert, Alertmanager and Python on Debian.
# The image holds programs only: entry point, configuration and secrets are delivered.
ARG BASE=debian:trixie-slim
# The official images of series.json, whose programs need no libraries. By default, they are compiled instead.
ARG VICTORIA_METRICS=${BASE}
ARG VMALERT=${BASE}
ARG ALERTMANAGER=${BASE}
FROM ${VICTORIA_METRICS} AS victoria-metrics
FROM ${VMALERT} AS vmalert
FROM ${ALERTMANAGER} AS alertmanager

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
COPY --from=victoria-metrics /etc/passwd /victoria-metrics-pro[d] /programs/
COPY --from=vmalert /etc/passwd /vmalert-pro[d] /programs/
COPY --from=alertmanager /etc/passwd /bin/alertmanage[r] /bin/amtoo[l] /programs/
RUN set -e; \
    for name in victoria-metrics vmalert; do \
        [ ! -e /programs/$name-prod ] || mv /programs/$name-prod /programs/$name; \
        [ -e /programs/$name ] || sh /recipe/compile.sh github.com/VictoriaMetrics/VictoriaMetrics@v1.159.0 \
            github.com/VictoriaMetrics/VictoriaMetrics/lib/buildinfo.Version=v ./app/$name; \
    done; \
    [ -e /programs/alertmanager ] || sh /recipe/compile.sh github.com/prometheus/alertmanager@v0.35.1 \
        github.com/prometheus/common/version.Version= ./cmd/alertmanager ./cmd/amtool; \
    rm -rf /tmp/go /programs/passwd

FROM base
# A new value bypasses the build cache, so the next step installs the current packages.
ARG UPDATES=
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get dist-upgrade -y --no-install-recommends \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends ca-certificates python3 \
    && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin /var/cache/apt/archives/*.deb /var/log/apt /var/log/dpkg.log
COPY NOTICE /usr/share/doc/cdktf-brokers/
RUN groupadd --gid 3011 --system monitoring \
    && useradd --uid 3011 --system --home-dir /var/lib/monitoring --gid monitoring monitoring \
    && install -d -o monitoring -g monitoring /var/lib/monitoring
COPY --from=programs /programs /usr/local/bin/
EXPOSE 8428
CMD ["victoria-metrics"]

# Prometheus's own checker of rules and configuration.
ARG BASE=debian:forky-slim
FROM ${BASE}
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends promtool \
    && rm -rf /var/lib/apt/lists/*

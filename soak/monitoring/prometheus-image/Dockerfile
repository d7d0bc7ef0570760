# A Prometheus server, which reads the files of `export-monitoring`.
ARG BASE=debian:forky-slim
FROM ${BASE}
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends prometheus \
    && rm -rf /var/lib/apt/lists/*

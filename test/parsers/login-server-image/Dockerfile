# OpenLDAP, and OpenSSL to serve the keys of tokens by HTTPS.
ARG BASE=debian:trixie-slim
FROM ${BASE}
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends slapd openssl \
    && rm -rf /var/lib/apt/lists/*

# Replaces the GNU coreutils of an image with the Rust ones, which Ubuntu 26.04 and so the official RabbitMQ 4.4 have.
# Ubuntu still keeps a few of GNU's, such as cp and df. An update can change that, so this image keeps none.
ARG BASE=rabbitmq:4.3.5
FROM ${BASE}
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends rust-coreutils \
    && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin /var/log/apt /var/log/dpkg.log \
    && for path in $(dpkg-query --listfiles coreutils | grep -E '^/usr/s?bin/'); do \
        ! coreutils --list | grep -qxF "${path##*/}" || coreutils ln -f /usr/bin/coreutils "$path" || exit; \
    done \
    && install --version | grep uutils

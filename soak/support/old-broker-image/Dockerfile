# RabbitMQ 3.13 from conda-forge, for engines that reach no image registry: no release of Debian has that series.
# The folder `conda` is an environment that micromamba has made for /opt/conda.
ARG BASE=debian:trixie-slim
FROM ${BASE}
COPY conda /opt/conda
ENV LANG=C.UTF-8 HOME=/var/lib/rabbitmq PATH=/opt/conda/lib/rabbitmq/sbin:/opt/conda/bin:/usr/sbin:/usr/bin:/sbin:/bin
RUN groupadd --gid 999 --system rabbitmq \
    && useradd --uid 999 --system --home-dir /var/lib/rabbitmq --gid rabbitmq rabbitmq \
    && install -d -o rabbitmq -g rabbitmq /var/lib/rabbitmq /var/log/rabbitmq /etc/rabbitmq \
    && sed -i 's/^SYS_PREFIX=.*/SYS_PREFIX=/' /opt/conda/lib/rabbitmq/sbin/rabbitmq-defaults
CMD ["rabbitmq-server"]

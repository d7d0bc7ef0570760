# Kafka from Maven Central on a Java runtime of Debian. The folder lib beside this file has the archives that
# jars.sha256 names. The image holds programs only: entry point, configuration and secrets are delivered.
ARG BASE=debian:trixie-slim
FROM ${BASE}
ENV LANG=C.UTF-8
# RocketMQ's image begins with the same lines, so the engine builds and keeps this layer once.
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends openjdk-21-jre-headless openssl python3 \
    && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin /var/cache/apt/archives/*.deb /var/log/apt /var/log/dpkg.log
RUN groupadd --gid 3001 --system kafka \
    && useradd --uid 3001 --system --home-dir /var/lib/kafka --gid kafka kafka \
    && install -d -o kafka -g kafka /var/lib/kafka
COPY lib /opt/kafka/lib
VOLUME /var/lib/kafka
EXPOSE 9091 9092 9093
ENTRYPOINT ["java", "-cp", "/opt/kafka/lib/*"]
CMD ["kafka.Kafka"]

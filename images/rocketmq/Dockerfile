# RocketMQ from Maven Central on a Java runtime of Debian: the folder lib beside this file has the archives that jars.sha256 names. It
# holds the programs only: configuration and secrets are delivered to the container, whose entry point becomes the server itself, so
# that a stop reaches it.
ARG BASE=debian:trixie-slim
FROM ${BASE}
ENV LANG=C.UTF-8
# Kafka's image begins with the same lines, so the engine builds and keeps this layer once.
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends openjdk-21-jre-headless openssl python3 \
    && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin /var/cache/apt/archives/*.deb /var/log/apt /var/log/dpkg.log
RUN groupadd --gid 3000 --system rocketmq \
    && useradd --uid 3000 --system --home-dir /var/lib/rocketmq --gid rocketmq rocketmq \
    && install -d -o rocketmq -g rocketmq /var/lib/rocketmq
COPY lib /opt/rocketmq/lib
COPY mend-store.py /opt/rocketmq/
RUN python3 /opt/rocketmq/mend-store.py /opt/rocketmq/lib
VOLUME /var/lib/rocketmq
EXPOSE 8080 8081 9876 10909 10911 10912
ENTRYPOINT ["java", "--add-exports", "java.base/jdk.internal.ref=ALL-UNNAMED", "-Drocketmq.home.dir=/opt/rocketmq", "-cp", "/opt/rocketmq/lib/*"]
CMD ["org.apache.rocketmq.namesrv.NamesrvStartup"]

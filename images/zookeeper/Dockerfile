# ZooKeeper from Maven Central on a Java runtime of Debian. The folder lib beside this file has the archives that
# jars.sha256 names. The image holds programs only: entry point, configuration and secrets are delivered.
ARG BASE=debian:trixie-slim
FROM ${BASE}
ENV LANG=C.UTF-8
# The images of Kafka and RocketMQ begin with the same lines, so the engine builds and keeps this layer once.
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends openjdk-21-jre-headless openssl python3 \
    && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin /var/cache/apt/archives/*.deb /var/log/apt /var/log/dpkg.log
RUN groupadd --gid 3002 --system zookeeper \
    && useradd --uid 3002 --system --home-dir /var/lib/zookeeper --gid zookeeper zookeeper \
    && install -d -o zookeeper -g zookeeper /var/lib/zookeeper
COPY lib /opt/zookeeper/lib
VOLUME /var/lib/zookeeper
EXPOSE 2181 2888 3888
ENTRYPOINT ["java", "-cp", "/opt/zookeeper/lib/*"]
CMD ["org.apache.zookeeper.server.quorum.QuorumPeerMain"]

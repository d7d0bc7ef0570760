# Kafka from Maven Central on a Java runtime of Debian. The image holds programs only: entry point,
# configuration and secrets are delivered.
ARG BASE=debian:trixie-slim
# The three images with Java have this stage in common, so an engine builds and keeps it once.
FROM ${BASE} AS java
ENV LANG=C.UTF-8
ARG DEBIAN_MIRROR=
RUN [ -z "$DEBIAN_MIRROR" ] || find /etc/apt -name '*.sources' -o -name sources.list \
    | xargs -r sed -i "s#http://deb.debian.org/debian#$DEBIAN_MIRROR#"
# A new value bypasses the build cache, so the next step installs the current packages.
ARG UPDATES=
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get dist-upgrade -y --no-install-recommends \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends openjdk-25-jre-headless openssl python3 \
    && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin /var/cache/apt/archives/*.deb /var/log/apt /var/log/dpkg.log

# Fetches the archives that the list JARS names, and refuses one with another checksum.
# A file authorities.crt beside this one adds certificate authorities, such as that of a company's proxy.
FROM java AS archives
ARG JARS=jars.sha256
ARG MAVEN_MIRROR=https://repo.maven.apache.org/maven2
COPY ${JARS} authorities.cr[t] /recipe/
WORKDIR /archives
RUN [ ! -e /recipe/authorities.crt ] || cat /recipe/authorities.crt >> /etc/ssl/certs/ca-certificates.crt
RUN xargs -P 8 -L 1 sh -c '/usr/lib/apt/apt-helper -qq -o APT::Sandbox::User=root \
        download-file "$MAVEN_MIRROR/$1" "$PWD/${1##*/}" "SHA256:$0"' < "/recipe/$JARS"
# Only a watched server loads the JMX exporter, so it is not on the class path.
RUN mkdir /agents && mv jmx_prometheus_javaagent-*.jar /agents/jmx-exporter.jar

FROM java
RUN groupadd --gid 3001 --system kafka \
    && useradd --uid 3001 --system --home-dir /var/lib/kafka --gid kafka kafka \
    && install -d -o kafka -g kafka /var/lib/kafka
COPY --from=archives /archives /opt/kafka/lib
COPY --from=archives /agents /opt/kafka/agents
VOLUME /var/lib/kafka
EXPOSE 9091 9092 9093
ENTRYPOINT ["java", "-cp", "/opt/kafka/lib/*"]
CMD ["kafka.Kafka"]

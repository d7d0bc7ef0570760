# ZooKeeper's own client, compiled in the image of ZooKeeper, which has the library. Its Java comes without a compiler.
ARG BASE=cdktf-brokers/zookeeper:3.10
FROM ${BASE}
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends libeclipse-jdt-core-compiler-batch-java \
    && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin /var/log/apt /var/log/dpkg.log
COPY *.java logback.xml /opt/client/
RUN java -cp /usr/share/java/eclipse-jdt-core-compiler-batch.jar org.eclipse.jdt.internal.compiler.batch.Main \
    -17 -proc:none -cp "$(echo /opt/zookeeper/lib/*.jar | tr ' ' :)" /opt/client/*.java
USER zookeeper
# In FIPS mode, which is the default, the client refuses DIGEST-MD5.
ENTRYPOINT ["java", "-Xmx128m", "-Dzookeeper.fips-mode=false", "-cp", "/opt/client:/opt/zookeeper/lib/*", "Clients"]

# Clients of the remoting protocol, compiled in the image of RocketMQ, which has the library. Its Java comes without a compiler.
ARG BASE=cdktf-brokers/rocketmq:5.5
FROM ${BASE}
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends libeclipse-jdt-core-compiler-batch-java \
    && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin /var/log/apt /var/log/dpkg.log
COPY *.java /opt/client/
RUN java -cp /usr/share/java/eclipse-jdt-core-compiler-batch.jar org.eclipse.jdt.internal.compiler.batch.Main \
    -17 -proc:none -cp "$(echo /opt/rocketmq/lib/*.jar | tr ' ' :)" /opt/client/*.java
USER rocketmq
ENTRYPOINT ["java", "-Xmx192m", "--add-exports", "java.base/jdk.internal.ref=ALL-UNNAMED", "-cp", "/opt/client:/opt/rocketmq/lib/*", "Clients"]

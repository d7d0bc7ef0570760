# Kafka's own clients, compiled in the image of Kafka, which has the library. Its Java comes without a compiler.
ARG BASE=cdktf-brokers/kafka:4.4
FROM ${BASE}
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends libeclipse-jdt-core-compiler-batch-java \
    && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin /var/log/apt /var/log/dpkg.log
COPY *.java /opt/client/
RUN java -cp /usr/share/java/eclipse-jdt-core-compiler-batch.jar org.eclipse.jdt.internal.compiler.batch.Main \
    -17 -proc:none -cp "$(echo /opt/kafka/lib/*.jar | tr ' ' :)" /opt/client/*.java
USER kafka
# The simple logger writes to standard error, and starts a second sooner than the whole of Log4j.
ENTRYPOINT ["java", "-Xmx256m", "-Dlog4j2.loggerContextFactory=org.apache.logging.log4j.simple.SimpleLoggerContextFactory", \
    "-Dlog4j2.simplelogLevel=WARN", "-Dlog4j2.simplelogShowdatetime=true", "-cp", "/opt/client:/opt/kafka/lib/*", "Clients"]

# `npm run jars` resolves this file. See docs/contributing/java-images.md.
roots:
  - org.apache.zookeeper:zookeeper:$release
  - org.apache.zookeeper:zookeeper-prometheus-metrics:$release
  # The server needs these, but its POM leaves them to the distribution.
  - ch.qos.logback:logback-classic:1.3.16
  - commons-cli:commons-cli:1.5.0
  - io.dropwizard.metrics:metrics-core:4.1.12.1
  - io.netty:netty-transport-native-epoll:4.1.141.Final:linux-aarch_64
  - org.eclipse.jetty:jetty-servlet:9.4.58.v20250814
  - org.xerial.snappy:snappy-java:1.1.10.12
overrides:
  # A patch release of ZooKeeper's own version. Keep the root above at the same one.
  - io.netty:netty-bom:4.1.141.Final
exclusions:
  # The servers use Java's TLS.
  - io.netty:netty-tcnative-boringssl-static
  # The metrics provider does not use it.
  - org.eclipse.jetty:jetty-util-ajax

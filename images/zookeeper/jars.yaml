# `npm run jars` resolves this file. See docs/contributing/java-images.md.
roots:
  - org.apache.zookeeper:zookeeper:$release
  - org.apache.zookeeper:zookeeper-prometheus-metrics:$release
  # The server needs these, but its POM leaves them to the distribution.
  - ch.qos.logback:logback-classic:1.5.37
  - commons-cli:commons-cli:1.5.0
  - io.dropwizard.metrics:metrics-core:4.1.12.1
  - io.netty:netty-handler:4.1.141.Final
  - io.netty:netty-transport-native-epoll:4.1.141.Final:linux-aarch_64
  - io.netty:netty-transport-native-epoll:4.1.141.Final:linux-x86_64
  - jakarta.servlet:jakarta.servlet-api:6.0.0
  - org.eclipse.jetty.ee10:jetty-ee10-servlet:12.1.16
  - org.xerial.snappy:snappy-java:1.1.10.12
overrides:
  # A patch release of ZooKeeper's own version. Keep the root above at the same one.
  - org.eclipse.jetty:jetty-bom:12.1.16

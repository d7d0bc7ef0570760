<!-- Standard output is for what the clients tell. -->
<configuration>
  <appender name="errors" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d %level %msg %ex{1}%n</pattern>
    </encoder>
  </appender>
  <root level="WARN">
    <appender-ref ref="errors" />
  </root>
</configuration>

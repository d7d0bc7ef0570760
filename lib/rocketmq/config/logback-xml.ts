import { LOGBACK_JSON_PATTERN } from '../../core/config/logback-json';

/** A server prefers this file to the settings for its log files, which each start writes. */
export const LOGBACK_PATH = '/opt/rocketmq/conf/rmq.logback-test.xml';

/** Loggers that write a line for each request, connection or second. */
const BUSY_LOGGERS = [
  'AuthAudit',
  'NamesrvWaterMark',
  'Pop',
  'ProxyWatermark',
  'Remoting',
  'Stats',
  'Traffic',
  'WaterMark',
];

/** Sends all logs of a server as JSON to the container's output, where the engine rotates them. */
export const JSON_LOGBACK_XML = `<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>${LOGBACK_JSON_PATTERN}</pattern>
    </encoder>
  </appender>
${BUSY_LOGGERS.map((name) => `  <logger name="Rocketmq${name}" level="WARN"/>`).join('\n')}
  <root level="INFO">
    <appender-ref ref="console"/>
  </root>
</configuration>
`;

/** Sends the log to the container's output, where the engine rotates it. */
export const LOG4J2_PROPERTIES = [
  'appender.console.type=Console',
  'appender.console.name=console',
  'appender.console.layout.type=PatternLayout',
  'appender.console.layout.pattern=[%d] %p %m (%c{1})%n',
  'rootLogger.level=INFO',
  'rootLogger.appenderRef.console.ref=console',
  // Log4j would stop before the server has told of its shutdown.
  'shutdownHook=disable',
  '',
].join('\n');

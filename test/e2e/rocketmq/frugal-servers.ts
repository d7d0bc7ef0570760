// Reduces the CPU use of idle RocketMQ servers, to leave more for other tests. The long scenarios run them
// unchanged.
import { engineImages } from '../../../scripts/engine-images';
import { anotherBuild } from '../support/another-build';
import { BRIEF_JAVA } from '../support/java-process';

/** Has a broker flush its wheel of delayed messages less often. By default it compares the whole wheel with its file every second. */
export const RARE_TIMER_FLUSH = 'timerFlushIntervalMs=20000';

/** How late the kernel may wake a sleeping thread. Controllers and brokers have threads that poll every millisecond. */
const TIMER_SLACK_NANOSECONDS = 10_000_000;

/** Holds the port of a proxy on any host but `except`, and costs nothing. */
const idleProxy = (except: string): string =>
  `[ "$ROLE" != proxy ] || [ "$HOST_NAME" = "${except}" ] || exec python3 -c ` +
  '"import socket\\ns = socket.create_server((str(), 8081))\\nwhile True: s.accept()"';

/**
 * Builds the image of RocketMQ as `name`, with a Java that compiles and polls less.
 * @param idleProxies for tests that talk to the brokers alone
 * @param except names a host whose proxy works all the same
 */
export async function buildFrugalImage(
  name: string,
  { idleProxies = false, except = '' } = {},
): Promise<void> {
  const java = '/usr/local/bin/java';
  const script = [
    '#!/bin/sh',
    ...(idleProxies ? [idleProxy(except)] : []),
    `echo ${TIMER_SLACK_NANOSECONDS} >/proc/self/timerslack_ns`,
    'exec /usr/bin/java "$@"',
  ];
  const write = `RUN printf '${script.join('\\n')}' >${java} && chmod 755 ${java} && java -version`;
  await anotherBuild(engineImages().rocketmq, name, `ENV JAVA_TOOL_OPTIONS="${BRIEF_JAVA}"\n${write}`);
}

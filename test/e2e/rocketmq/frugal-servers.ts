// Reduces the CPU use of idle RocketMQ servers, to leave more for other tests. The long scenarios run them
// unchanged.
import { engineImages } from '../../../scripts/engine-images';
import { anotherBuild } from '../support/another-build';
import { BRIEF_JAVA } from '../support/java-process';

/**
 * Makes a broker flush its timer wheel of delayed messages less often. By default it compares the whole wheel
 * with its file every second.
 */
export const RARE_TIMER_FLUSH = 'timerFlushIntervalMs=20000';

/**
 * How late the kernel may wake a sleeping thread. Controllers and brokers have threads that poll every
 * millisecond.
 */
const TIMER_SLACK_NANOSECONDS = 10_000_000;

/**
 * Replaces the proxy on every host but `except` with a stub that only listens on its port and uses no CPU.
 */
const idleProxy = (except: string): string =>
  `[ "$ROLE" != proxy ] || [ "$HOST_NAME" = "${except}" ] || exec python3 -c ` +
  '"import socket\\ns = socket.create_server((str(), 8081))\\nwhile True: s.accept()"';

/**
 * Builds the RocketMQ image as `name`, with a JVM that uses less CPU: less JIT compilation and fewer timer
 * wake-ups.
 * @param idleProxies replaces the proxies with stubs, for tests that talk only to the brokers
 * @param except a host that keeps its real proxy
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

// Pulls images from a registry.
import { run } from './command.mjs';

const FIRST_ANSWER_SECONDS = 20;
const WHOLE_PULL_SECONDS = 1200;

/**
 * Pulls `image` onto the engine. An unreachable registry is detected within seconds, because the engine
 * prints a first line as soon as the registry responds. A slow download gets a much longer timeout. Resolves
 * to the reason for a failure, or to undefined on success.
 */
export async function pull(image) {
  const { code, stdout, stderr, timedOut } = await run('docker', ['pull', image], {
    timeoutSeconds: WHOLE_PULL_SECONDS,
    firstOutputSeconds: FIRST_ANSWER_SECONDS,
  });
  if (code === 0) return undefined;
  if (timedOut) return stdout === '' ? `no answer in ${FIRST_ANSWER_SECONDS} s` : 'too slow';
  const reason = stderr
    .trim()
    .split('\n')
    .at(-1)
    ?.replace(/^Error response from daemon: /, '');
  return reason || 'no reason given';
}

/** Whether the engine has `image`. */
export async function isOnEngine(image) {
  return (await run('docker', ['image', 'inspect', '--format', '{{.Id}}', image])).code === 0;
}

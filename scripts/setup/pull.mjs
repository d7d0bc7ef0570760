// Images from a registry.
import { run } from './command.mjs';

const FIRST_ANSWER_SECONDS = 20;
const WHOLE_PULL_SECONDS = 1200;

/**
 * Pulls `image` onto the engine. A registry that does not answer is found out in seconds, since the engine names the
 * image as soon as the registry knows it; a slow download has its time.
 * Resolves to the reason of a failure, or else to undefined.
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

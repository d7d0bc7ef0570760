// Images from a registry.
import { run } from './command.mjs';

const FIRST_ANSWER_SECONDS = 20;
const WHOLE_PULL_SECONDS = 1200;

/**
 * Pulls `image` onto the engine. A registry that does not answer is found out in seconds, since the engine names the
 * image as soon as the registry knows it; a slow download has its time.
 * Resolves to undefined, or to `{ reason, unreachable }`. `unreachable`: further pulls would wait in vain.
 */
export async function pull(image) {
  const { code, stdout, stderr, timedOut } = await run('docker', ['pull', image], {
    timeoutSeconds: WHOLE_PULL_SECONDS,
    firstOutputSeconds: FIRST_ANSWER_SECONDS,
  });
  if (code === 0) return undefined;
  if (timedOut)
    return {
      reason: stdout === '' ? `no answer in ${FIRST_ANSWER_SECONDS} s` : 'too slow',
      unreachable: true,
    };
  // The exit code is the same for all failures, and one that comes at once costs no later pull any time.
  const reason = stderr
    .trim()
    .split('\n')
    .at(-1)
    ?.replace(/^Error response from daemon: /, '');
  return { reason: reason || 'no reason given', unreachable: false };
}

/** Whether the engine has `image`. */
export async function isOnEngine(image) {
  return (await run('docker', ['image', 'inspect', '--format', '{{.Id}}', image])).code === 0;
}

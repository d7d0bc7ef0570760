import { expect } from 'vitest';
import { must } from '../../../scripts/command';

/** File that a broker writes once all messages are on its disk, and removes when it starts. */
const CLEAN = /\/msg_store_persistent\/clean\.dot$/m;

/**
 * Stops all brokers at once, each within its container's stop timeout. Expects them to exit cleanly, with
 * their messages on disk.
 */
export async function stopInOrder(hosts: readonly string[]): Promise<void> {
  const started = performance.now();
  await must('docker', 'stop', ...hosts);
  console.log(`${hosts.join(', ')} stopped after ${((performance.now() - started) / 1000).toFixed(1)} s`);
  for (const host of hosts) {
    expect({ host, exitCode: await exitCode(host) }).toEqual({ host, exitCode: '0' });
    const files = `docker cp ${host}:/var/lib/rabbitmq/mnesia - | tar --list --file=-`;
    expect(await must('sh', '-c', files)).toMatch(CLEAN);
  }
}

/** Returns the exit code of a stopped container. */
export function exitCode(host: string): Promise<string> {
  return must('docker', 'inspect', '--format', '{{.State.ExitCode}}', host);
}

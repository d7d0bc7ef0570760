import { onTestFinished } from 'vitest';
import { run } from '../../../scripts/command';
import { begin, end, Fault } from '../checker/fault';
import { addressOfHost, cut } from '../checker/network-cut';

/** Injects `fault`, and reverts it at the end of the test. Resolves to a function that reverts it sooner. */
export async function hold(fault: Fault): Promise<() => Promise<void>> {
  const injection = await fault.aim(0);
  await begin(injection);
  onTestFinished(() => end(injection));
  return () => end(injection);
}

/** Drops all packets between `hosts` and `others`. The monitoring host still reaches both sides. */
export function apart(hosts: readonly string[], others: readonly string[]): Fault {
  return cut('cut', async () => ({ hosts, from: await Promise.all(others.map(addressOfHost)) }));
}

/** Returns the lines of a container's log that are JSON objects, and the others. */
export async function logOf(container: string): Promise<{ objects: object[]; texts: string[] }> {
  const lines = (await run('docker', ['logs', container])).output.split('\n').filter((line) => line !== '');
  return {
    objects: lines.filter((line) => line.startsWith('{')).map((line) => JSON.parse(line) as object),
    texts: lines.filter((line) => !line.startsWith('{')),
  };
}

/** Lists the non-empty files in a container, including its data folders, that look like logs. */
export async function logFilesOf(container: string): Promise<string> {
  const find = [
    'find',
    '/var/log',
    '/var/lib',
    '/tmp',
    '/run',
    '-type',
    'f',
    '-size',
    '+0',
    '-newer',
    '/.dockerenv',
  ];
  const names = ['(', '-name', '*.log', '-o', '-path', '/var/log/*', ')', '-print'];
  return (await run('docker', ['exec', container, ...find, ...names])).output.trim();
}

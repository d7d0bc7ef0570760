import { expect } from 'vitest';

/** Returns the lines that the agent printed about hosts with this prefix, in order. */
export function linesOfHosts(output: string, prefix: string): readonly string[] {
  return [...output.matchAll(/\(local-exec\): *(\S+: .*)/g)]
    .map(([, line = '']) => line.trim())
    .filter((line) => line.startsWith(`${prefix}-`));
}

/**
 * Expects that each host was stopped only after the previous one was healthy again. `doing` matches the line
 * that the agent prints for a stop.
 */
export function expectOneAfterTheOther(
  lines: readonly string[],
  hosts: readonly string[],
  doing: RegExp,
): void {
  const steps = lines.filter((line) => doing.test(line) || / healthy after /.test(line));
  const first = steps.findIndex((line) => doing.test(line));
  const rolled = steps.slice(first, first + 2 * hosts.length).map((line) => line.split(':')[0]);
  expect(rolled, lines.join('\n')).toEqual(hosts.flatMap((host) => [host, host]));
}

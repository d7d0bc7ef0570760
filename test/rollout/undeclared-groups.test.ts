import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MANIFEST } from '../../lib/rollout/stack/manifest';
import { undeclaredGroups } from '../../lib/rollout/status/undeclared-groups';
import { verdictOf } from '../../lib/rollout/status/verdict';

const root = mkdtempSync(join(tmpdir(), 'undeclared-'));
const RUNS = { configuration: 'abc' };
const IS_STOPPED = { problem: 'container orders-1 has exited (exit code 137)', isStopped: true };
const IS_GONE = { problem: 'there is no container orders-1', causes: [{ name: 'missing' }], isStopped: true };

/** Writes the manifest of one group, whose agent reports `host`. */
function stackWith(name: string, host: object): string {
  const folder = mkdtempSync(join(root, 'stack-'));
  const input = { request: 'request.json' };
  const entry = { kind: 'group', resource: name, program: 'agent.js', action: 'status', input };
  writeFileSync(join(folder, MANIFEST), JSON.stringify([entry]));
  writeFileSync(join(folder, 'request.json'), JSON.stringify({ name }));
  writeFileSync(join(folder, 'agent.js'), `console.log('${JSON.stringify({ name, hosts: [host] })}')`);
  return folder;
}

afterAll(() => {
  rmSync(root, { recursive: true });
});

it.each([
  ['is renamed in the program and still runs', 'shop', RUNS, ['orders']],
  ['is renamed in the program and stopped', 'shop', IS_STOPPED, ['orders']],
  ['has been renamed by a deploy from another computer', 'shop', IS_GONE, []],
  ['is still declared', 'orders', RUNS, []],
])('a cluster that %s', async (_, declared, host, expected) => {
  expect(await undeclaredGroups(stackWith(declared, IS_GONE), stackWith('orders', host))).toEqual(expected);
});

it('finds none before the first deploy', async () => {
  mkdirSync(join(root, 'empty'));
  expect(await undeclaredGroups(stackWith('orders', RUNS), join(root, 'empty/prod'))).toEqual([]);
});

it('status ends with the preview, and exits with 3', () => {
  expect(verdictOf([{ name: 'orders', state: 'healthy', hosts: [] }], 'prod', ['orders'])).toEqual({
    code: 3,
    advice: [expect.stringMatching(/no longer has orders\. .* npx cdktf diff prod$/)],
  });
});

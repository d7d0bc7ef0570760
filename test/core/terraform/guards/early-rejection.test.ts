import { App, TerraformStack } from 'cdktf';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Backup, SshPlatform, ValkeyReplication } from '../../../../lib';
import { StateResource } from '../../../../lib/core/terraform/cli/state-file';
import { findRejection } from '../../../../lib/core/terraform/guards/early-rejection';
import { findUnguardedLoss } from '../../../../lib/migrations/unguarded-state';
import { logicalId } from '../../../../lib/core/terraform/names/addresses';
import { ROOT } from '../../../docs/repository';

const MACHINES = ['10.0.0.11', '10.0.0.12', '10.0.0.13'];

function resource(name: string, ...keys: readonly string[]): StateResource {
  const instances = keys.map((key) => ({ index_key: key, attributes: {} }));
  return { mode: 'managed', type: 'terraform_data', name, instances };
}

const CLUSTERS = [resource('clusterNames', 'a (a on servers)', 'b (b on servers)')];

function stackOf(clusters: readonly string[], variables: object = {}, backup?: string): TerraformStack {
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, String(value));
  const stack = new TerraformStack(new App(), 'shop');
  const platform = new SshPlatform(stack, 'servers', { machines: MACHINES });
  const of = clusters.map((id) => new ValkeyReplication(stack, id, { platform }));
  if (backup !== undefined) new Backup(stack, backup, { of, to: Backup.folder('/mnt/backups') });
  vi.unstubAllEnvs();
  return stack;
}

it.each([
  [['a'], {}, undefined],
  [['a', 'b', 'c'], {}, undefined],
  [['a', 'c', 'd'], { BROKERS_NEW: 'd' }, 'BROKERS_NEW=d,c'],
  [['a', 'c', 'd'], { BROKERS_NEW: 'c,d' }, undefined],
])('the clusters %j with %j, in place of a and b', (clusters, variables, advice) => {
  const reason = findRejection(stackOf(clusters, variables), CLUSTERS);
  expect(reason?.split(' ').at(-1)).toBe(advice);
});

it('the key of an earlier release is noticed under any id', () => {
  const key = logicalId(stackOf([]), ['nightly', 'key']);
  const state = [resource(key), resource('nightly_link_0123ABCD')];
  const advice = (stack: TerraformStack, isDestroy = false): string | undefined =>
    findRejection(stack, state, isDestroy)?.match(/BROKERS_\S+/)?.[0];
  expect(advice(stackOf(['a'], {}, 'nightly'))).toBeUndefined();
  expect(advice(stackOf(['a'], {}, 'nightly'), true)).toBe('BROKERS_KEY_COPIED=nightly/key');
  expect(advice(stackOf(['a']))).toBe('BROKERS_KEY_COPIED=nightly/key');
  expect(advice(stackOf(['a'], { BROKERS_KEY_COPIED: 'nightly/key' }))).toBeUndefined();
});

it('the plan notices such a key too', () => {
  const state = [resource(logicalId(stackOf([]), ['nightly', 'key'])), resource('nightly_link_0123ABCD')];
  const stacks = [
    stackOf(['a']),
    stackOf(['a'], {}, 'nightly'),
    stackOf(['a'], { BROKERS_KEY_COPIED: 'nightly/key' }),
  ];
  expect(stacks.map((stack) => findUnguardedLoss(stack.toTerraform() as object, state))).toEqual([
    expect.stringContaining('BROKERS_KEY_COPIED=nightly/key'),
    undefined,
    undefined,
  ]);
});

it('the synth fails only for a cdktf command that would apply the stack', () => {
  const cwd = mkdtempSync(join(tmpdir(), 'brokers-rejection-'));
  onTestFinished(() => {
    rmSync(cwd, { recursive: true });
  });
  writeFileSync(join(cwd, 'terraform.shop.tfstate'), JSON.stringify({ resources: CLUSTERS }));
  writeFileSync(
    join(cwd, 'app.js'),
    `const load = require('node:module').createRequire(${JSON.stringify(join(ROOT, 'package.json'))});
    const [{ App, TerraformStack }, brokers] = [load('cdktf'), load('./dist/lib')];
    const app = new App();
    new TerraformStack(app, 'other');
    const stack = new TerraformStack(app, 'shop');
    const platform = new brokers.SshPlatform(stack, 'servers', { machines: ${JSON.stringify(MACHINES)} });
    new brokers.ValkeyReplication(stack, 'c', { platform });
    app.synth();`,
  );
  writeFileSync(
    join(cwd, 'cdktf.js'),
    "require('node:child_process').spawnSync(process.execPath, ['app.js'], { stdio: 'inherit' });",
  );
  const env = { ...process.env, CDKTF_CONTEXT_JSON: '{}' };
  const errorOf = (line: string): string =>
    spawnSync(process.execPath, ['cdktf.js', ...line.split(' ')], { cwd, env, encoding: 'utf8' }).stderr;
  expect(errorOf('deploy shop')).toContain('shop: This plan removes a cluster and adds c.');
  expect(['deploy other', 'diff shop'].map(errorOf)).toEqual(['', '']);
});

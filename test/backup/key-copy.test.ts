/** Applies the step that asks for a copy of the key with Terraform and the built runner. */
import { App, TerraformStack } from 'cdktf';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Backup, confirm, ValkeyReplication } from '../../lib';
import { formatKeyEntry } from '../../lib/core/model/deployment/key-entry';
import { StateResource } from '../../lib/core/terraform/cli/state-file';
import { findStaleKeyEntry } from '../../lib/runner/agent/key-checks';
import { ROOT } from '../../scripts/load';
import { GuardedState } from '../core/terraform/guards/guarded-stack';
import { PLATFORMS } from '../core/terraform/platforms';
import { synthesised } from '../stacks/synthesised';

/** Applies only the key and the step. The runner reads `backend` from `cdk.tf.json`. */
function apply(
  state: GuardedState,
  keyCopied: readonly string[],
  backend: object = { local: {} },
): Promise<string> {
  const stack = new TerraformStack(new App(), 'shop');
  const cache = new ValkeyReplication(stack, 'cache', { platform: PLATFORMS.SSH(stack, 'servers') });
  new Backup(stack, 'backup', { of: [cache], to: Backup.folder('/mnt/backups') });
  confirm(stack, { keyCopied });
  const all = synthesised(stack).resource['terraform_data'] ?? {};
  const steps = Object.entries(all).filter(([name]) => name.startsWith('backup_key'));
  const own = JSON.stringify(Object.fromEntries(steps));
  // Nothing may wait for the step, or a missing confirmation would hold up a repair.
  expect(JSON.stringify(all)).not.toContain('terraform_data.backup_key-copy');
  const runner = join(state.folder.directory, 'runner');
  cpSync(join(ROOT, 'dist/lib/runner/agent/main.js'), join(runner, 'main.js'));
  writeFileSync(join(runner, 'cdk.tf.json'), JSON.stringify({ terraform: { backend } }));
  const blocks = JSON.parse(own.replace(/node \S+\/main.js/, 'cd runner && node main.js')) as object;
  return state.apply({
    resource: { terraform_data: blocks },
  });
}

function readState({ folder }: GuardedState): readonly StateResource[] {
  const text = readFileSync(join(folder.directory, 'terraform.tfstate'), 'utf8');
  return (JSON.parse(text) as { readonly resources: readonly StateResource[] }).resources;
}

it('each deploy with a local state fails until a copy of that key is confirmed, and prints no key', async () => {
  const state = new GuardedState();
  const error = await apply(state, []);
  const stored = readState(state).find(({ name }) => name.startsWith('backup_key_'));
  const key = String(stored?.instances[0]?.attributes.triggers_replace?.value);
  const entry = formatKeyEntry('backup/key', key);
  expect(error).toContain('npx cdktf-brokers backup key shop');
  expect(error).toContain(`{"shop":{"keyCopied":["${entry}"]}}`);
  expect(error).not.toContain(key);
  expect(await apply(state, [])).toContain(entry);
  expect(await apply(state, ['backup/key@0123abcd'])).toContain('is not the one whose copy');
  expect(await apply(state, [entry])).toBe('');
  expect(await apply(state, [])).toBe('');
});

it('a remote state needs no confirmation', async () => {
  expect(await apply(new GuardedState(), [], { oss: {} })).toBe('');
});

it.each([
  [[], false],
  [['other/key@0123abcd'], false],
  [[formatKeyEntry('backup/key', 'present')], false],
  [[formatKeyEntry('backup/key', 'earlier')], true],
])('in a plan that deletes the key, the entries %j are stale: %s', (entries, isStale) => {
  const state = ['backup_key_0123ABCD', 'backup_link_0123ABCD'].map((name) => ({
    ...{ mode: 'managed', type: 'terraform_data', name },
    instances: [{ attributes: { triggers_replace: { value: 'present' } } }],
  }));
  expect(findStaleKeyEntry(entries, state) !== undefined).toBe(isStale);
});

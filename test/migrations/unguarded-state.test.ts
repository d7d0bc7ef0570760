import { App, TerraformStack } from 'cdktf';
import { Backup, ValkeyReplication } from '../../lib';
import { logicalId } from '../../lib/core/terraform/names/addresses';
import { findUnguardedLoss } from '../../lib/migrations/unguarded-state';
import { PLATFORMS } from '../core/terraform/platforms';

afterEach(() => {
  vi.unstubAllEnvs();
});

it.each([
  [false, '', 'deletes the generated key nightly/key'],
  [true, '', undefined],
  [false, 'nightly/key@0123abcd', undefined],
])('a key without a guard, under any id, still declared: %s, copied: "%s"', (isDeclared, copied, advice) => {
  vi.stubEnv('BROKERS_KEY_COPIED', copied);
  const stack = new TerraformStack(new App(), 'shop');
  const of = [new ValkeyReplication(stack, 'cache', { platform: PLATFORMS.SSH(stack, 'servers') })];
  if (isDeclared) new Backup(stack, 'nightly', { of, to: Backup.folder('/mnt/backups') });
  const state = [logicalId(stack, ['nightly', 'key']), 'nightly_link_0123ABCD'].map((name) => ({
    mode: 'managed',
    type: 'terraform_data',
    name,
    instances: [],
  }));
  expect(findUnguardedLoss(stack.toTerraform() as object, state)?.match(/deletes [^.]+/)?.[0]).toBe(advice);
});

import { Fn, TerraformStack } from 'cdktf';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Backup, BackupProps, confirm, Secret, SshPlatform, ValkeyReplication } from '../../lib';
import { formatKeyEntry } from '../../lib/core/model/deployment/key-entry';
import { TerraformData } from '../../lib/core/terraform/blocks/terraform-data';
import { StateResource } from '../../lib/core/terraform/cli/state-file';
import { previousInstanceKeys } from '../../lib/migrations/guards/previous-addresses';
import { configurationOf, GuardedState, Program } from '../core/terraform/guards/guarded-stack';

const ADVICE = /Copy it with npx cdktf-brokers backup key, .*?=backup\/key/;

/** Returns the entry for the key in `state`. */
function readEntry({ folder }: GuardedState): string {
  const { resources } = JSON.parse(readFileSync(join(folder.directory, 'terraform.tfstate'), 'utf8')) as {
    readonly resources: readonly StateResource[];
  };
  const found = resources.find((each) => each.name.startsWith('backup_key_') && !each.name.includes('copy'));
  return formatKeyEntry('backup/key', String(found?.instances[0]?.attributes.triggers_replace?.value));
}

const copiedFrom = (state: GuardedState): Record<string, string> => ({
  BROKERS_KEY_COPIED: readEntry(state),
});

const platformOnly = (stack: TerraformStack): SshPlatform =>
  new SshPlatform(stack, 'servers', { machines: ['10.0.0.11', '10.0.0.12', '10.0.0.13'] });
const unsaved = (stack: TerraformStack): ValkeyReplication =>
  new ValkeyReplication(stack, 'cache', { platform: platformOnly(stack) });

function saved(id = 'backup', more: (stack: TerraformStack) => Partial<BackupProps> = () => ({})) {
  return (stack: TerraformStack): Backup =>
    new Backup(stack, id, { of: [unsaved(stack)], to: Backup.folder('/mnt/backups'), ...more(stack) });
}

const givenKey = (): Partial<BackupProps> => ({ key: Secret.of(Fn.file(__filename)).derive('key') });

/** Returns the configuration that the release before the guard synthesised. */
function unguarded(): object {
  const configuration = configurationOf((stack) => new TerraformData(saved()(stack), 'key-notice', {}));
  const { backupKeys: _, ...blocks } = configuration.resource.terraform_data;
  return { ...configuration, resource: { terraform_data: blocks }, moved: undefined };
}

function withPreviousGuard(index: 0 | 1): object {
  const text = JSON.stringify({ ...configurationOf(saved()), moved: undefined });
  const key = previousInstanceKeys('backup/key')[index];
  return JSON.parse(text.replace(/No backup opens .*?Key=backup\/key/, key)) as object;
}

const LOSSES: Readonly<Record<string, Program>> = {
  'no Backup': unsaved,
  'no cluster': platformOnly,
  'another id': saved('copies'),
  'a given key': saved('backup', givenKey),
};

describe('a generated key', () => {
  it.each([
    ['this release', () => configurationOf(saved())],
    ['release 0.4.0', () => withPreviousGuard(0)],
    ['release 0.7.0', () => withPreviousGuard(1)],
    ['the release before', unguarded],
  ])('of %s is kept until its copy is confirmed', async (_, first) => {
    const state = new GuardedState();
    expect(await state.apply(first())).toBe('');
    for (const [loss, program] of Object.entries(LOSSES))
      expect(await state.apply(configurationOf(program)), loss).toMatch(ADVICE);
    expect(await state.apply(configurationOf(saved()), '-destroy')).toMatch(ADVICE);
    expect(await state.apply(configurationOf(unsaved, { BROKERS_KEY_COPIED: 'other/key@0123abcd' }))).toMatch(
      ADVICE,
    );
    expect(await state.apply(configurationOf(unsaved, copiedFrom(state)))).toBe('');
    state.folder.write(configurationOf(unsaved));
    expect(state.folder.plan()).toBe('empty');
  });

  it('keeps its value through an upgrade and a needless confirmation, and goes with a confirmed destroy', async () => {
    const state = new GuardedState();
    const [name = ''] = Object.keys(configurationOf(saved()).resource.terraform_data).filter((each) =>
      each.startsWith('backup_key_'),
    );
    const output = { key: { value: `\${terraform_data.${name}.triggers_replace}`, sensitive: true } };
    const values = new Set();
    const variants = [() => ({}), copiedFrom, () => ({})];
    for (const create of [unguarded, ...variants.map((set) => () => configurationOf(saved(), set(state)))]) {
      expect(await state.apply({ ...create(), output })).toBe('');
      values.add(state.folder.output('key'));
    }
    expect(values.size).toBe(1);
    const replaced = await state.apply(configurationOf(saved()), `-replace=terraform_data.${name}`);
    expect(replaced).toContain('Instance cannot be destroyed');
    expect(await state.apply(configurationOf(saved(), copiedFrom(state)), '-destroy')).toBe('');
  });

  it.each<[string, (secret: Secret) => Secret]>([
    ['itself', (secret) => secret],
    ['as the source of the key', (secret) => secret.derive('backups')],
  ])('of the program is guarded %s', async (_, keyOf) => {
    const state = new GuardedState();
    const own = (id: string): object =>
      configurationOf(saved('backup', (stack) => ({ key: keyOf(Secret.generate(stack, id)) })));
    expect(await state.apply(own('master'))).toBe('');
    expect(await state.apply(own('renamed'))).toContain('Key=master');
  });

  it('goes with a confirmation in the code, which does not hold for the next key', async () => {
    const state = new GuardedState();
    expect(await state.apply(configurationOf(saved()))).toBe('');
    const keyCopied = [readEntry(state)];
    const confirmed = configurationOf((stack) => {
      saved()(stack);
      confirm(stack, { keyCopied });
    });
    expect(await state.apply(confirmed)).toBe('');
    expect(state.folder.plan()).toBe('empty');
    expect(await state.apply(confirmed, '-destroy')).toBe('');
    expect(await state.apply(confirmed)).toContain('is not the one whose copy you have confirmed');
  });
});

it('a given key needs no confirmation', async () => {
  const state = new GuardedState();
  expect(await state.apply(configurationOf(saved('backup', givenKey)))).toBe('');
  expect(await state.apply(configurationOf(unsaved))).toBe('');
});

/**
 * Checks what each confirmation changes in a configuration. The guards' own tests apply them with Terraform.
 */
import { App, TerraformStack } from 'cdktf';
import { Backup, confirm, ValkeyReplication } from '../../../../lib';
import { Confirmations } from '../../../../lib/core/model/deployment/confirmation';
import { RENAME_GUARDS } from '../../../../lib/core/terraform/guards/guard-names';
import { MoveGuard } from '../../../../lib/core/terraform/guards/move-guard';
import { synthesised } from '../../../stacks/synthesised';
import { PLATFORMS } from '../platforms';

function createStack(inCode: Confirmations, app = new App()): TerraformStack {
  const stack = new TerraformStack(app, 'shop');
  const cache = new ValkeyReplication(stack, 'cache', { platform: PLATFORMS.SSH(stack, 'servers') });
  new Backup(stack, 'backup', { of: [cache], to: Backup.folder('/mnt/backups') });
  confirm(stack, inCode);
  return stack;
}

/** Returns the resources of type `terraform_data` by their names without the hash. */
function readSteps(stack: TerraformStack): Record<string, Readonly<Record<string, unknown>>> {
  const steps = Object.entries(synthesised(stack).resource['terraform_data'] ?? {});
  return Object.fromEntries(steps.map(([name, block]) => [name.replace(/_[0-9A-F]{8}$/, ''), block]));
}

afterEach(() => {
  vi.unstubAllEnvs();
});

it.each([
  ['', [], true],
  ['other/key@0123abcd', ['other/key@0123abcd'], true],
  ['backup/key@0123abcd', [], false],
  ['', ['backup/key@0123abcd'], false],
])(
  'with BROKERS_KEY_COPIED=%s and keyCopied %j, the key is protected: %s',
  (variable, keyCopied, isProtected) => {
    vi.stubEnv('BROKERS_KEY_COPIED', variable);
    const { backup_key: key, backupKeys: guard } = readSteps(createStack({ keyCopied }));
    expect(JSON.stringify(key).includes('"prevent_destroy":true')).toBe(isProtected);
    expect(String(guard?.['for_each']).includes('=backup/key')).toBe(isProtected);
    expect(guard).toHaveProperty('lifecycle.prevent_destroy', true);
  },
);

it.each([
  ['', [], []],
  ['cache-2@today', ['cache-2'], []],
  ['cache@today', [], ['start-empty']],
  ['', ['cache@today'], ['start-empty']],
])(
  'with BROKERS_START_EMPTY=%s and startEmpty %j, the steps %j may start empty',
  (variable, startEmpty, expected) => {
    vi.stubEnv('BROKERS_START_EMPTY', variable);
    const steps = Object.entries(readSteps(createStack({ startEmpty })));
    const allowed = steps.filter(([, block]) => /startsEmpty\W+true/.test(JSON.stringify(block)));
    expect(allowed.map(([name]) => name)).toEqual(
      expected.map((step): unknown => expect.stringContaining(step)),
    );
  },
);

it.each(['NEW', 'START_EMPTY', 'KEY_COPIED', 'TAKE_OVER', 'WITHOUT'])(
  'a plain name in BROKERS_%s fails the synth',
  (name) => {
    vi.stubEnv(`BROKERS_${name}`, 'other@today,cache');
    expect(() => createStack({})).toThrow(
      new RegExp(`BROKERS_${name}: .* must end with @ and an id, got "cache"`),
    );
  },
);

describe.each([
  ['', [], false],
  ['other@today', ['other'], false],
  ['cache@today', [], true],
  ['', ['cache@today'], true],
])('with BROKERS_NEW=%s and new %j', (variable, entries, isAllowed) => {
  beforeEach(() => {
    vi.stubEnv('BROKERS_NEW', variable);
  });

  it(`a cluster may take the place of another: ${isAllowed}`, () => {
    const stack = createStack({ new: entries });
    const guard = JSON.stringify(readSteps(stack)[RENAME_GUARDS.cluster.count]);
    const [, allowed] = /\|\| length\(setsubtract\(local.clusterNamesAdded, (.*?)\)\) == 0/.exec(guard) ?? [];
    expect(allowed?.includes('[\\"cache\\"]')).toBe(isAllowed);
  });

  it(`a stack may remove a cluster that another now declares: ${isAllowed}`, () => {
    const app = new App();
    const previous = new TerraformStack(app, 'previous');
    const guard = MoveGuard.of(previous);
    confirm(previous, { new: entries });
    createStack({}, app);
    const { moved = [] } = guard.toTerraform() as { readonly moved?: readonly { readonly from: string }[] };
    expect(moved.some(({ from }) => from.endsWith('["cache"]'))).toBe(!isAllowed);
  });
});

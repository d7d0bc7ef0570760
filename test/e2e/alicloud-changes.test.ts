import { App } from 'cdktf';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseSettings } from '../../lib/environments/settings/settings';
import { ROOT } from '../../scripts/load';
import { AlicloudProvider, interruptionOf, startAlicloudProvider } from '../../simulator/lib';
import { ProdStack } from '../../stacks/prod';
import { rollOutsAmong } from '../rollout/announced';
import { prodFile } from '../stacks/prod-file';
import { ROLLED_CLUSTER_SETTINGS, ROLLED_SETTINGS } from '../stacks/rolled-settings';
import { resourcesAlone } from './support/resources-alone';
import { PlannedChange, TerraformFolder } from './support/terraform';
import { joinLines } from './support/terraform-output';

const PAGE = readFileSync(join(ROOT, 'docs/alicloud.md'), 'utf8');
const BROKERS = ['prod-rabbitmq-1', 'prod-rabbitmq-2', 'prod-rabbitmq-3'];
const ZONES = ['cn-hangzhou-h', 'cn-hangzhou-i', 'cn-hangzhou-j'];

/** What a plan would do. */
interface Outcome {
  /** The existing resources that are removed or recreated, and the running ones that are interrupted. */
  readonly harm: readonly string[];
  /** Types of the cloud resources that are created. */
  readonly made: readonly string[];
  /** Types of the cloud resources that are updated in place. */
  readonly updated: readonly string[];
  /** Whether the files or settings of a running machine change. */
  readonly text: boolean;
  /** Machines that Terraform prints a warning about. */
  readonly warned: readonly string[];
}

const NOTHING: Outcome = { harm: [], made: [], updated: [], text: false, warned: [] };
const TEXT: Outcome = { ...NOTHING, text: true };

let provider: AlicloudProvider;
let folder: TerraformFolder;
/** Terraform's output from the first deploy. */
let first: string;
/** Called while a machine is stopped for a change. */
let whileStopped: () => void;

beforeAll(async () => {
  provider = await startAlicloudProvider({
    whileStopped: () => {
      whileStopped();
    },
  });
  folder = new TerraformFolder();
  first = await deploy();
});

beforeEach(() => {
  whileStopped = () => undefined;
});

afterAll(() => {
  folder.remove();
  provider.stop();
});

/** Writes the stack `prod` with the given settings overridden. */
function write(changes: object): void {
  const settings = parseSettings('test', {
    ...prodFile(),
    imageBucket: undefined,
    natGateway: undefined,
    registry: 'acme-registry-vpc.cn-hangzhou.cr.aliyuncs.com/brokers',
    ...changes,
  });
  folder.write(resourcesAlone(new ProdStack(new App(), 'prod', settings)));
}

async function deploy(changes: object = {}, ...options: readonly string[]): Promise<string> {
  write(changes);
  provider.journal.length = 0;
  const { code, output } = await folder.apply(provider.environment, ...options);
  expect(code, output).toBe(0);
  return output;
}

async function planned(changes: object): Promise<Outcome> {
  write(changes);
  const environment = { ...provider.environment, TF_VAR_registry_password: 'a-password' };
  const { changes: all, output } = await folder.planned(environment);
  const cloud = all.filter(({ address }) => address.startsWith('alicloud_'));
  const types = (action: string): string[] =>
    [...new Set(cloud.filter(({ change }) => change.actions.join() === action).map(typeOf))].sort();
  return {
    harm: cloud.flatMap(harmOf).sort(),
    made: types('create'),
    updated: types('update'),
    text: all.some(({ change }) => textsOf(change.before) !== textsOf(change.after)),
    warned: [
      ...new Set(
        [...output.replace(/\s+/g, ' ').matchAll(/machine (\S+) still has to/g)].map(([, name = '']) => name),
      ),
    ],
  };
}

/** The triggers of a resource that describe machines and their services, as JSON. */
function textsOf(resource: unknown): string {
  const { triggers_replace: triggers } = Object(resource) as { triggers_replace?: unknown };
  const [group = {}] = rollOutsAmong([triggers]);
  return JSON.stringify(Object.values(group).filter((section) => typeof section === 'object'));
}

function typeOf({ address }: PlannedChange): string {
  return address.replace(/^alicloud_|\..*$/g, '');
}

function harmOf(planned: PlannedChange): string[] {
  const { actions, before, after } = planned.change;
  const type = typeOf(planned);
  if (actions.includes('delete')) return [`${actions.join(' ')} ${type}`];
  if (!actions.includes('update')) return [];
  const changed = Object.keys(after ?? {}).filter(
    (name) => JSON.stringify(before?.[name]) !== JSON.stringify(after?.[name]),
  );
  const interruption = interruptionOf(`alicloud_${type}`, changed);
  return interruption === undefined ? [] : [`${String(before?.['instance_name'])} ${interruption}`];
}

/** Machines that the last deploy interrupted. */
function interrupted(): string[] {
  return provider.journal.flatMap(({ name, interruption }) =>
    interruption === undefined ? [] : [`${name} ${interruption}`],
  );
}

function machine(name: string): { readonly id: string; readonly status: unknown; readonly type: unknown } {
  const found = provider
    .resources('alicloud_instance')
    .find(({ values }) => values['instance_name'] === name);
  if (found === undefined) throw new Error(`there is no machine ${name}`);
  return { id: found.id, status: found.values['status'], type: found.values['instance_type'] };
}

/** Address of a machine's resource, for `-target` and `-replace`. */
function addressOf(name: string): string {
  const [address] = new RegExp(`ecs_prod-rabbitmq_${name}_[0-9A-F]{8}`).exec(folder.state()) ?? [];
  return `alicloud_instance.${address ?? ''}`;
}

/** The first column of the table in docs/alicloud.md, one entry per row. */
function rows(): string[] {
  const section = /\n## What a change does[^]*?(?=\n##)/.exec(PAGE)?.[0] ?? '';
  return [...section.matchAll(/^\| (`.*?|[a-z].*?) *\|/gm)].map(([, cell = '']) => cell);
}

/** Returns the setting `clusters` of the file, with `keys` in its entry. */
function inCluster(keys: object): object {
  const { clusters } = prodFile(keys) as { readonly clusters: object };
  return { clusters };
}

function rolled(...names: readonly (keyof typeof ROLLED_SETTINGS)[]): object {
  return Object.fromEntries(names.map((name) => [name, ROLLED_SETTINGS[name]]));
}

/** Each row of the table, with an example of that settings change and the expected plan. */
const PLANS: readonly (readonly [row: string, changes: object, outcome: Outcome])[] = [
  [
    '`hosts` raised, `zones` appended',
    { ...inCluster({ hosts: 5 }), zones: [...ZONES, 'cn-hangzhou-k'] },
    {
      ...TEXT,
      made: ['ecs_disk', 'ecs_disk_attachment', 'instance', 'slb_server_group_server_attachment', 'vswitch'],
    },
  ],
  // test/stacks/growth.test.ts checks that each of these settings shows in the diff.
  ['`queues`, passwords', inCluster({ queues: ROLLED_CLUSTER_SETTINGS.queues }), TEXT],
  [
    '`memoryMiB`, `heartbeatSeconds`, `openFiles`, `images`, `imageUpdates`, `imageSource`, `registry`, `insecureRegistries`',
    {
      ...inCluster(ROLLED_CLUSTER_SETTINGS),
      ...rolled('images', 'imageUpdates', 'imageSource', 'registry', 'insecureRegistries'),
    },
    TEXT,
  ],
  [
    '`instanceType`, `proxyInstanceType`, `keyPair`',
    { instanceType: 'ecs.g8i.xlarge', keyPair: 'ops' },
    TEXT,
  ],
  ['`systemUpdates`', { systemUpdates: '2026-12' }, TEXT],
  ['`image`', rolled('image'), TEXT],
  // Changing the operating system also requires another machine image.
  ['`registryUser`, `docker`, `os`', rolled('registryUser', 'docker', 'os', 'image'), TEXT],
  ['`kmsKey`, `systemDiskEncrypted`', { kmsKey: 'key-hzz1' }, TEXT],
  ['`kmsKey`, `systemDiskEncrypted`', { systemDiskEncrypted: false }, TEXT],
  ['`dataDiskGiB`', { dataDiskGiB: 200 }, { ...NOTHING, updated: ['ecs_disk'] }],
  ['`systemDiskGiB`', { systemDiskGiB: 60 }, { ...NOTHING, updated: ['instance'] }],
  [
    '`clients`, `operators`, `tags`, `natGateway`, `dnsZone`, `ramRole`, `httpTokens`, `deletionProtection`',
    {
      clients: ['10.0.0.0/16', '192.168.0.0/16'],
      operators: ['10.9.0.0/16'],
      tags: { environment: 'prod', team: 'mq' },
      natGateway: true,
      dnsZone: 'brokers.internal',
      ramRole: 'brokers',
      httpTokens: 'optional',
      deletionProtection: false,
    },
    expect.objectContaining({ harm: [] }) as Outcome,
  ],
];

/** Rows that have their own tests, here and in alicloud-protection.test.ts. */
const OTHERS = ['`cidr`, `zoneSpread`, reordered `zones` or groups', '`hosts` lowered', '`frontEnd`'];

describe('the table of changes', () => {
  it('has the rows that are tried here, and no others', () => {
    expect(rows()).toEqual(expect.arrayContaining(OTHERS));
    expect(new Set(rows())).toEqual(new Set([...PLANS.map(([row]) => row), ...OTHERS]));
  });

  it.each(PLANS)('is true of %s', async (_, changes, outcome) => {
    expect(await planned(changes)).toEqual(outcome);
  });

  it.each([
    [
      'another network',
      { cidr: '10.1.0.0/16' },
      /machine prod-rabbitmq-1 keeps address 10\.0\.0\.11 and cannot change to 10\.1\.0\.11/,
    ],
    [
      'another spread over zones',
      { zoneSpread: 2 },
      /machine prod-rabbitmq-3 is in zone cn-hangzhou-j and cannot move to cn-hangzhou-h/,
    ],
    [
      'another order of zones',
      { zones: [...ZONES].reverse() },
      /machine prod-rabbitmq-1 is in zone cn-hangzhou-h and cannot move to cn-hangzhou-j/,
    ],
    [
      'a smaller system disk',
      { systemDiskGiB: 20 },
      /the system disk of prod-rabbitmq-1 has 40 GiB and cannot become smaller, got 20: revert that change/,
    ],
    [
      'a smaller data disk',
      { dataDiskGiB: 50 },
      /the data disk of prod-rabbitmq-1 has 100 GiB and cannot become smaller, got 50: revert that change/,
    ],
  ])('is true of %s, which the plan rejects', async (_, changes, message) => {
    write({ ...changes, deletionProtection: false });
    const { code, output } = await folder.plan(provider.environment);
    expect(code).toBe(1);
    expect(output.replace(/\s+/g, ' ')).toMatch(message);
  });
});

describe('what nobody declares', () => {
  const RULE = /no construct declares: ([^.]*(?:\.\d+[^.]*)*)\. (?:To keep|Remove)/g;
  const warnings = async (changes: object = {}): Promise<readonly string[]> => {
    write(changes);
    const { output } = await folder.plan(provider.environment);
    expect(output).not.toContain('Check block assertion known after apply');
    return [...joinLines(output).matchAll(RULE)].map(([, texts = '']) => texts);
  };

  it('is not looked for in a first deploy, which warns of nothing', () => {
    expect(first).toContain('Apply complete!');
    expect(first).not.toContain('Check block');
  });

  it.each<[string, object]>([
    ['other clients', { clients: ['10.1.0.0/16'] }],
    ['another front end', { ...inCluster({ frontEnd: 'nlb' }), deletionProtection: false }],
  ])('is not what the stack itself removes for %s', async (_, changes) => {
    expect(await warnings(changes)).toEqual([]);
  });

  it('is in each plan: a rule of a firewall, and an entry of an access list', async () => {
    const [rule] = provider.resources('alicloud_security_group_rule');
    const [entry] = provider.resources('alicloud_slb_acl_entry_attachment');
    if (rule === undefined || entry === undefined) throw new Error('there are no rules');
    const open = {
      ...rule.values,
      source_security_group_id: null,
      cidr_ip: '0.0.0.0/0',
      port_range: '22/22',
    };
    const opened = await provider.add('alicloud_security_group_rule', {
      ...open,
      security_group_rule_id: null,
    });
    const entered = await provider.add('alicloud_slb_acl_entry_attachment', {
      ...entry.values,
      entry: '0.0.0.0/1',
    });
    expect(await warnings()).toEqual(['ingress tcp 22/22 accept 1 0.0.0.0/0', '0.0.0.0/1']);
    provider.remove('alicloud_security_group_rule', opened);
    provider.remove('alicloud_slb_acl_entry_attachment', entered);
  });
});

describe('a disk', () => {
  it('is made larger for the machine that runs, not for its next start', async () => {
    await deploy({ dataDiskGiB: 200 });
    const resized = provider.journal.filter(({ type }) => type === 'alicloud_ecs_disk');
    expect(resized.map(({ changed, unseen }) => ({ changed, unseen }))).toEqual(
      Array(3).fill({ changed: ['size'], unseen: undefined }),
    );
    expect(interrupted()).toEqual([]);
    expect(await planned({ dataDiskGiB: 200 })).toEqual(NOTHING);
  });
});

describe('a machine that no roll-out reaches', () => {
  const larger = { rollOut: false, dataDiskGiB: 200, instanceType: 'ecs.g8i.xlarge', keyPair: 'ops' };

  it('that is stopped by hand is started by the next deploy', async () => {
    const changes = { rollOut: false, dataDiskGiB: 200 };
    await deploy(changes);
    provider.change('alicloud_instance', machine('prod-rabbitmq-1').id, { status: 'Stopped' });
    expect(await planned(changes)).toEqual({ ...NOTHING, updated: ['instance'] });
    await deploy(changes);
    expect(machine('prod-rabbitmq-1').status).toBe('Running');
    expect(interrupted()).toEqual([]);
  });

  it('is the only one stopped for a new type when it is named, and the others are reported', async () => {
    await provider.add('alicloud_ecs_key_pair', { key_pair_name: 'ops' });
    const changes = { ...larger, mayStop: 'prod-rabbitmq-1' };
    expect(await planned(changes)).toEqual({
      ...NOTHING,
      harm: ['prod-rabbitmq-1 stopped'],
      updated: ['instance'],
      warned: BROKERS.slice(1),
    });
    await deploy(changes);
    expect(interrupted()).toEqual(['prod-rabbitmq-1 stopped']);
    expect(BROKERS.map((name) => machine(name).type)).toEqual([
      'ecs.g8i.xlarge',
      'ecs.g8i.large',
      'ecs.g8i.large',
    ]);
  });

  it('whose change failed while it was stopped is started by the next deploy, changed or not', async () => {
    whileStopped = () => {
      throw new Error('OperationDenied.NoStock');
    };
    write({ ...larger, mayStop: 'prod-rabbitmq-2' });
    const failed = await folder.apply(provider.environment);
    expect(failed.output).toContain('OperationDenied.NoStock');
    expect(machine('prod-rabbitmq-2')).toMatchObject({ status: 'Stopped', type: 'ecs.g8i.large' });
    expect(BROKERS.map((name) => machine(name).status)).toEqual(['Running', 'Stopped', 'Running']);

    await deploy(larger);
    expect(machine('prod-rabbitmq-2')).toMatchObject({ status: 'Running', type: 'ecs.g8i.large' });
    expect(interrupted()).toEqual([]);
  });

  it('is put in the place of another beside a change that the others wait for', async () => {
    const old = BROKERS.map((name) => machine(name).id);
    await deploy({ ...larger, deletionProtection: false });
    expect(interrupted()).toEqual([]);
    await deploy({ ...larger, deletionProtection: false }, `-replace=${addressOf('prod-rabbitmq-3')}`);
    expect(interrupted()).toEqual([]);
    const fresh = BROKERS.map((name) => machine(name).id);
    expect(fresh.slice(0, 2)).toEqual(old.slice(0, 2));
    expect(fresh[2]).not.toBe(old[2]);
    expect(machine('prod-rabbitmq-3').type).toBe('ecs.g8i.xlarge');
  });
});

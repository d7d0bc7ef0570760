// Changes a deployed stack in an account that cannot create what the change needs. No broker runs.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { Fault, parsePolicies } from '../../simulator/lib';
import { NewAccount } from './ecs/new-account';

const IMAGE = 'ubuntu_24_04_x64_20G_alibase_20260828.vhd';
const HOST = 'prod-rabbitmq-2';
const SETTINGS = {
  registry: 'registry.example.com/brokers',
  deletionProtection: false,
  ramRole: 'brokers',
  kmsKey: 'key-hzz1',
  dnsZone: 'brokers.internal',
};
const SOLD_OUT: Fault = { kind: 'no-stock', instanceType: 'ecs.g8i.large' };

let account: NewAccount;

function addFaults(...faults: readonly Fault[]): void {
  for (const fault of faults) account.cloud.provider.faults.add(fault);
}

function findAddress(type: string, name: string): string {
  const { resource } = JSON.parse(
    readFileSync(join(account.folder, 'cdktf.out/stacks/prod/cdk.tf.json'), 'utf8'),
  ) as {
    resource: Record<string, object>;
  };
  return `${type}.${Object.keys(resource[type] ?? {}).find((each) => each.includes(name))}`;
}

function replacing(name = HOST, type = 'alicloud_instance'): string {
  return `-replace=${findAddress(type, name)}`;
}

async function deploy(...options: readonly string[]): Promise<void> {
  const { code, output } = await account.terraform('apply', '-auto-approve', ...options);
  expect(code, output.slice(-4000)).toBe(0);
}

/** Expects a deploy to fail before it stops, deletes or buys anything. Returns its error. */
async function deployInVain(...options: readonly string[]): Promise<string> {
  const { cloud, billed } = account;
  cloud.events = [];
  const { code, output } = await account.terraform('apply', '-auto-approve', ...options);
  expect(
    [code, account.billed, cloud.matching(/^delete |power off|# systemctl/)],
    output.slice(-4000),
  ).toEqual([1, billed, []]);
  return output.slice(output.indexOf('Error:'));
}

async function printPolicy(): Promise<string> {
  return (await account.brokers('policy', 'prod')).output;
}

function useAccount(configure: () => void): void {
  beforeAll(async () => {
    account = await NewAccount.start();
    configure();
  });
  beforeEach(() => {
    account.cloud.provider.faults.clear();
    account.cloud.rejections = [];
    configure();
  });
  afterAll(() => {
    account.remove();
  });
}

describe('a deployed stack', () => {
  useAccount(() => {
    account.configure(SETTINGS);
  });
  beforeAll(() => deploy());

  it('is checked by the command replace before that asks', async () => {
    addFaults(SOLD_OUT);
    const { code, output } = await account.brokers('replace', 'prod', HOST);
    expect([code, output]).toEqual([1, expect.stringMatching(/is not on sale.*Nothing was changed/s)]);
  });

  it('keeps a machine, and names all that its successor is missing', async () => {
    addFaults(
      SOLD_OUT,
      { kind: 'not-sold', item: IMAGE },
      { kind: 'denied', action: 'ecs:AttachDisk' },
      { kind: 'missing', item: 'brokers' },
      { kind: 'unusable', item: 'key-hzz1' },
    );
    expect(await deployInVain(replacing())).toMatch(
      /rabbitmq-2 was not replaced.*not call ecs:AttachDisk.*not on sale.*vhd does not exist.*brokers does not exist.*Disabled/,
    );
  });

  it('keeps a tainted machine that is stopped, if its new type is sold out', async () => {
    const { provider } = account.cloud;
    const id =
      provider.resources('alicloud_instance').find(({ values }) => values['host_name'] === HOST)?.id ?? '';
    const address = findAddress('alicloud_instance', HOST);
    provider.change('alicloud_instance', id, { status: 'Stopped' });
    addFaults({ kind: 'no-stock', instanceType: 'ecs.g8i.xlarge' });
    account.configure({ ...SETTINGS, instanceType: 'ecs.g8i.xlarge' });
    await account.terraform('taint', address);
    expect(await deployInVain()).toContain('ecs.g8i.xlarge is not on sale');
    await account.terraform('untaint', address);
    provider.change('alicloud_instance', id, { status: 'Running' });
  });

  it('keeps a machine whose successor would be in another zone than its data disk', async () => {
    account.configure({ ...SETTINGS, zones: ['cn-hangzhou-h', 'cn-hangzhou-i', 'cn-hangzhou-k'] });
    expect(await deployInVain(replacing('rabbitmq-3'))).toContain(
      'is in zone cn-hangzhou-j, so its machine cannot move',
    );
  });

  it('checks the successor again after a replacement has failed for another reason', async () => {
    account.cloud.rejections = [{ of: /# systemctl stop/ }];
    expect((await account.terraform('apply', '-auto-approve', replacing())).output).toContain(
      'cannot release',
    );
    account.cloud.rejections = [];
    addFaults(SOLD_OUT);
    expect(await deployInVain(replacing())).toContain('ecs.g8i.large is not on sale');
  });

  it('replaces a machine with the printed policy, although the vCPU quota is used up', async () => {
    addFaults(
      { kind: 'policy', statements: parsePolicies(await printPolicy()) },
      { kind: 'quota', type: 'alicloud_instance', most: 3 },
    );
    await deploy(replacing());
    expect([...account.cloud.provider.faults.deniedActions]).toEqual([]);
    expect((await account.terraform('plan', '-detailed-exitcode')).code).toBe(0);
  });

  it("replaces a data disk if its category is on sale, even if the machine's type is not", async () => {
    const disk = replacing(HOST, 'alicloud_ecs_disk');
    addFaults({ kind: 'not-sold', item: 'cloud_essd' });
    expect(await deployInVain(disk)).toContain('cloud_essd is not on sale as dataDisk');
    account.cloud.provider.faults.clear();
    addFaults(SOLD_OUT);
    await deploy(disk);
  });

  it('does not call a resized machine replaced', async () => {
    account.configure({ ...SETTINGS, instanceType: 'ecs.g8i.xlarge' });
    expect((await account.deploy()).output).toContain(`${HOST}: changed and restarted (instance type)`);
    account.configure(SETTINGS);
    await deploy();
  });

  it.each<[object, Fault, string]>([
    [{ ramRole: 'other' }, { kind: 'missing', item: 'other' }, 'other does not exist'],
    [
      { frontEnd: 'nlb' },
      { kind: 'no-balancer', zone: 'cn-hangzhou-j' },
      'no network load balancer is on sale',
    ],
    [
      { frontEnd: 'haproxy-keepalived' },
      { kind: 'quota', type: 'alicloud_vpc_ha_vip', most: 0 },
      'may not create a HaVip',
    ],
  ])('rejects the change %j with %j', async (change, fault, error) => {
    addFaults(fault);
    account.configure(SETTINGS, change);
    expect(await deployInVain()).toContain(error);
  });

  it('keeps a load balancer whose zone sells no other', async () => {
    await deploy();
    addFaults({ kind: 'no-balancer', zone: 'cn-hangzhou-h' });
    expect(await deployInVain(replacing('', 'alicloud_slb_load_balancer'))).toContain(
      'no classic load balancer',
    );
  });

  it('changes from slb to nlb only with the policies of both', async () => {
    addFaults({ kind: 'policy', statements: parsePolicies(await printPolicy()) });
    account.configure(SETTINGS, { frontEnd: 'nlb' });
    expect(await deployInVain()).toMatch(/may not call nlb:.* keep the previous policy/);
    // As with the policy of an earlier release, only the dry run can confirm the denial.
    addFaults({ kind: 'denied', action: 'ram:ListPolicyAttachments' });
    expect(await deployInVain()).toContain('may not call nlb:CreateLoadBalancer ->');
    addFaults({ kind: 'policy', statements: parsePolicies(await printPolicy()) });
    await deploy();
    expect(account.billed.filter((type) => type.endsWith('balancer'))).toEqual(['nlb_load_balancer']);
  });

  it('is destroyed although nothing is on sale, and the code has changed', async () => {
    addFaults(SOLD_OUT, { kind: 'no-balancer', zone: 'cn-hangzhou-h' });
    await deploy('-destroy');
    expect(account.cloud.provider.size()).toBe(0);
  });
});

describe('shared machines', () => {
  useAccount(() => {
    account.useNeighbours({ platform: 'shared', deletionProtection: false });
  });

  it('are kept while their type is sold out, even if their first deploy has failed', async () => {
    account.cloud.rejections = [{ of: /^[\w-]+: / }];
    expect((await account.deploy()).code).toBe(1);
    addFaults(SOLD_OUT);
    expect(await deployInVain(replacing('-2'))).toMatch(/-2 was not replaced.*not on sale/);
  });
});

describe('a stack without roll-outs, whose NAT gateway is in the vSwitch of machines', () => {
  const settings = { ...SETTINGS, rollOut: false, natGateway: true };
  const listGateways = (): readonly unknown[] =>
    account.cloud.provider.resources('alicloud_nat_gateway').map(({ address }) => address);
  useAccount(() => {
    account.configure(settings);
    addFaults({ kind: 'nat-address', item: '10.0.0.14' });
  });
  beforeAll(async () => {
    account.configure({ ...settings, natVswitch: false });
    await deploy();
  });

  it('keeps a machine whose type is sold out', async () => {
    addFaults(SOLD_OUT);
    expect(await deployInVain(replacing())).toContain('ecs.g8i.large is not on sale');
  });

  it("keeps its gateway, and puts the gateway's vSwitch beside one that is not ours", async () => {
    const { provider } = account.cloud;
    account.configure({ ...settings, natVswitch: false });
    await deploy();
    const vpc = provider.resources('alicloud_vpc')[0]?.id ?? '';
    await provider.add('alicloud_vswitch', {
      vpc_id: vpc,
      zone_id: 'cn-hangzhou-h',
      cidr_block: '10.0.255.0/24',
    });
    account.configure(settings);
    account.cloud.events = [];
    await deploy();
    expect(account.cloud.events).toEqual([
      expect.stringMatching(/^create alicloud_vswitch .*"10.0.239.240\/28"/),
    ]);
    expect((await account.terraform('plan', '-detailed-exitcode')).code).toBe(0);
  });

  it('grows to the address of the gateway once that is replaced, and keeps its public address', async () => {
    const { provider } = account.cloud;
    const before = provider.resources('alicloud_eip_address');
    account.configure(settings, { hosts: 5 });
    expect(await deployInVain()).toContain('prod-rabbitmq-4 needs 10.0.0.14, which the NAT gateway');
    account.configure(settings);
    await deploy(replacing('', 'alicloud_nat_gateway'));
    account.configure(settings, { hosts: 5 });
    await deploy();
    expect(listGateways()).toEqual([expect.stringMatching(/^10\.0\.239\./)]);
    expect(provider.resources('alicloud_eip_address')).toEqual(before);
    account.configure({ ...settings, natVswitch: false }, { hosts: 5 });
    expect(await deployInVain()).toContain('the NAT gateway cannot move');
  });
});

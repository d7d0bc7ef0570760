import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CommandResult, run } from '../../scripts/command';
import { ScriptedCloud } from '../../test/e2e/ecs/scripted-cloud';

const STACKS = ['base', 'mq', 'edge', 'shop', 'billing'];
const RULE = 'alicloud_security_group_rule';
const cloud = new ScriptedCloud();
const directory = mkdtempSync(join(tmpdir(), 'client-rules-'));
const folderOf = (stack: string): string => join(directory, 'cdktf.out/stacks', stack);

function terraform(stack: string, ...args: string[]): Promise<CommandResult> {
  return run('terraform', [...args, '-no-color'], {
    cwd: folderOf(stack),
    env: { ...process.env, ...cloud.provider.environment },
  });
}

async function expectSuccess(stack: string, ...args: string[]): Promise<void> {
  const { code, output } = await terraform(stack, ...args);
  expect(code, output.slice(-4000)).toBe(0);
}

async function synth(...clients: string[]): Promise<void> {
  writeFileSync(join(directory, 'settings.json'), JSON.stringify({ clients }));
  const { code, output } = await run(process.execPath, [cloud.app, 'client-rules'], { cwd: directory });
  expect(code, output).toBe(0);
}

const valuesOf = (type: string, name: string): unknown[] =>
  cloud.provider.resources(type).map(({ values }) => values[name]);

beforeAll(async () => {
  await cloud.start();
  await synth('shop', 'billing');
  for (const stack of STACKS) {
    await expectSuccess(stack, 'init');
    await expectSuccess(stack, 'apply', '-auto-approve');
  }
});

afterAll(() => {
  cloud.remove();
  rmSync(directory, { recursive: true, force: true });
});

describe('stacks that share a network', () => {
  it('get their addresses and the values of variables, and then plan nothing', async () => {
    expect(new Set(valuesOf('alicloud_instance', 'private_ip'))).toEqual(
      new Set(['10.0.0.41', '10.0.0.81', '10.0.0.82']),
    );
    expect(valuesOf('alicloud_ecs_disk', 'size')).toEqual([60]);
    expect(valuesOf('alicloud_ecs_disk', 'tags')).toMatchObject([{ team: 'messaging' }]);
    expect(valuesOf(RULE, 'cidr_ip')).toContain('10.9.0.0/16');
    for (const stack of STACKS) await expectSuccess(stack, 'plan', '-detailed-exitcode');
  });

  it.each([
    ['size=50', 'cannot become smaller, got 50'],
    ['office=0.0.0.0/0', 'use Peer.anyIpv4()'],
  ])('reject the variable %s in the plan', async (variable, message) => {
    const { output } = await terraform('mq', 'plan', `-var=${variable}`);
    expect(output.replace(/\s+/g, ' ')).toContain(message);
  });

  it("keep each other's rules when the brokers remove one that was added by hand", async () => {
    const before = cloud.provider.resources(RULE);
    const ofShop = before.find(({ values }) => values['description'] === 'declared elsewhere: shop');
    await cloud.provider.add(RULE, {
      security_group_id: ofShop?.values['security_group_id'] ?? '',
      ...{
        type: 'ingress',
        nic_type: 'intranet',
        ip_protocol: 'tcp',
        port_range: '22/22',
        cidr_ip: '10.7.0.0/16',
      },
    });
    await expectSuccess('mq', 'apply', '-auto-approve');
    expect(cloud.provider.resources(RULE)).toEqual(before);
  });

  it('keep a rule that has the name of an earlier release', async () => {
    const { moved } = JSON.parse(readFileSync(join(folderOf('edge'), 'cdk.tf.json'), 'utf8')) as {
      moved: { from: string; to: string }[];
    };
    const { from = '', to = '' } = moved.find((each) => each.to.includes('-in-base')) ?? {};
    await expectSuccess('edge', 'state', 'mv', to, from);
    cloud.events = [];
    await expectSuccess('edge', 'apply', '-auto-approve');
    expect(cloud.matching(/security_group_rule/)).toEqual([]);
  });

  it('keep the rule of one client when another with the same rule is destroyed', async () => {
    await expectSuccess('shop', 'destroy', '-auto-approve');
    await synth('billing');
    for (const stack of ['mq', 'billing']) await expectSuccess(stack, 'plan', '-detailed-exitcode');
    expect(valuesOf(RULE, 'description')).toContain('declared elsewhere: billing');
    expect(valuesOf(RULE, 'description')).not.toContain('declared elsewhere: shop');
  });

  it('are destroyed in reverse order', async () => {
    for (const stack of ['billing', 'edge', 'mq', 'base'])
      await expectSuccess(stack, 'destroy', '-auto-approve');
    expect(cloud.provider.size()).toBe(0);
  });
});

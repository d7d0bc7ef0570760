// Runs the commands in a stack and an account that also hold other things. No broker runs.
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { CommandResult } from '../../scripts/command';
import { parsePolicies } from '../../simulator/lib';
import { NewAccount } from './ecs/new-account';

const STATE = 'terraform.prod.tfstate';

let account: NewAccount;

beforeEach(async () => {
  account = await NewAccount.start();
});

afterEach(() => {
  account.remove();
});

async function exiting(expected: number, result: Promise<CommandResult>): Promise<string> {
  const { code, output } = await result;
  expect(code, output.slice(-4000)).toBe(expected);
  return output;
}

function idsOf(kind: string): readonly string[] {
  return account.cloud.provider
    .resources(`alicloud_${kind}`)
    .map(({ id }) => id)
    .sort();
}

/** Lists the instances that a command has sent anything to. */
async function contactedBy(project: NewAccount, ...args: readonly string[]): Promise<readonly string[]> {
  const { executions } = account.cloud.provider;
  const before = executions.length;
  await project.brokers(...args);
  return [...new Set(executions.slice(before).map(({ instanceId }) => instanceId))].sort();
}

describe('discard', () => {
  it.each(['dedicated', 'shared'] as const)(
    "removes %s machines, and leaves the user's resources as they were",
    async (platform) => {
      const { cloud } = account;
      const neighbours = ['resources', 'old bucket'] as const;
      account.useNeighbours({ neighbours });
      await exiting(0, account.deploy());
      account.useNeighbours({ neighbours, platform });
      cloud.provider.faults.add({ kind: 'no-stock', times: 1 });
      await exiting(1, account.deploy());
      account.useNeighbours({ neighbours: ['resources'], platform });

      cloud.rejections = [{ of: /^\S+: / }];
      expect(await exiting(1, account.brokers('discard', '--yes'))).toMatch(/Cannot check .*--delete-data/s);
      cloud.rejections = [];
      const [kept, removed] = (await exiting(2, account.brokers('discard'))).split('To be destroyed:');
      expect(kept).toMatch(/module\.reports.*not in the code.*oss_bucket.*nat_gateway/s);
      expect(removed).toMatch(/alicloud_instance\.ecs_.*Machines: 2\. Data disks: 3\./s);
      await exiting(0, account.brokers('discard', '--yes'));
      expect(await exiting(0, account.brokers('discard', '--yes'))).toContain('nothing to discard');

      account.useNeighbours({ neighbours });
      await exiting(0, account.terraform('plan', '-detailed-exitcode'));
    },
  );

  it('leaves the network while another stack uses it', async () => {
    const inShop = async (action: string): Promise<void> => {
      account.stack = 'shop';
      await exiting(0, account.terraform(action, '-auto-approve'));
      account.stack = 'prod';
    };
    account.useNeighbours({ neighbours: ['stack'] });
    await exiting(0, account.deploy());
    await inShop('apply');
    expect(await exiting(0, account.brokers('policy', 'shop'))).toContain('ecs:CreateSecurityGroup');
    account.useNeighbours({ neighbours: ['stack'], platform: 'dedicated' });
    account.cloud.provider.faults.add({ kind: 'no-stock' });
    await exiting(1, account.deploy());
    expect(await exiting(0, account.brokers('discard', 'prod', '--yes'))).toContain('Kept for stack shop');
    expect(account.billed).toEqual(['nat_gateway', 'eip_address']);
    await inShop('destroy');
    await exiting(0, account.brokers('discard', 'prod', '--yes'));
    expect(account.cloud.provider.size()).toBe(0);
  });
});

it("a deploy keeps the user's own rules in a cluster's security group, and removes one that was added by hand", async () => {
  const { provider } = account.cloud;
  account.useNeighbours({ platform: 'dedicated', neighbours: ['rules'] });
  await exiting(0, account.deploy());
  const declared = idsOf('security_group_rule');
  await provider.add('alicloud_security_group_rule', {
    ...{ security_group_id: idsOf('security_group').join(), type: 'ingress', nic_type: 'intranet' },
    ...{ ip_protocol: 'tcp', port_range: '80/80', cidr_ip: '10.0.9.0/24', policy: 'accept', priority: 1 },
  });
  await exiting(0, account.deploy());
  expect(idsOf('security_group_rule')).toEqual(declared);
  await exiting(0, account.terraform('plan', '-detailed-exitcode'));
});

describe('two projects with one stack name', () => {
  it.each([
    ['dedicated', 'one VPC'],
    ['shared', 'two VPCs'],
  ] as const)('keep their %s machines apart in %s', async (platform, place) => {
    const { provider } = account.cloud;
    // These machines keep no deployment record, so a pool's deploy fails after it has bought them.
    const deployed = platform === 'shared' ? 1 : 0;
    account.useNeighbours({ platform });
    await exiting(deployed, account.deploy());
    const ofFirst = idsOf('instance');
    const [vpcId = ''] = idsOf('vpc');
    const cidr = '10.0.9.0/24';
    const vswitchId = await provider.add('alicloud_vswitch', {
      vpc_id: vpcId,
      cidr_block: cidr,
      zone_id: 'cn-hangzhou-h',
    });
    const second = account.addProject();
    second.useNeighbours({
      platform,
      dataGiB: 40,
      ...(place === 'one VPC' && { existing: { vpcId, vswitchId, cidr } }),
    });
    const policies = [account, second].map((each) => exiting(0, each.brokers('policy')));
    provider.faults.add({ kind: 'policy', statements: (await Promise.all(policies)).flatMap(parsePolicies) });

    expect(await exiting(1, second.brokers('restart', 'orders'))).toContain('may belong to another project');
    expect((await second.brokers('status')).output).toContain('Warning: found by name only');
    expect(await exiting(1, second.brokers('connect', 'orders', '--user=administrator'))).toContain(
      'may belong to another project',
    );
    const { billed } = account;
    expect(await exiting(1, second.deploy())).toMatch(/another deployment has .*another name.*adopt prod/);
    expect(account.billed).toEqual(billed);
    expect(await contactedBy(second, 'status')).toEqual([]);
    expect(await exiting(1, second.brokers('adopt'))).toContain('Remove it first');
    await exiting(0, second.brokers('discard', '--yes'));

    second.variables = { ...second.variables, BROKERS_IGNORE_CHECKS: 'names' };
    await exiting(deployed, second.deploy());
    const ofSecond = idsOf('instance').filter((id) => !ofFirst.includes(id));
    expect(ofSecond).toHaveLength(3);
    expect(await contactedBy(account, 'restart', 'orders')).toEqual(ofFirst);
    expect(await contactedBy(second, 'status')).toEqual(ofSecond);

    const clone = account.addProject();
    clone.useNeighbours({ platform });
    const choices = await exiting(1, clone.brokers('adopt', '--yes'));
    const [, chosen = ''] = new RegExp(`BROKERS_DEPLOYMENT=(\\S+) .*${ofFirst[0]}`).exec(choices) ?? [];
    const { variables } = clone;
    clone.variables = { ...variables, BROKERS_DEPLOYMENT: chosen };
    expect(await contactedBy(clone, 'status')).toEqual(ofFirst);
    clone.variables = variables;
    copyFileSync(join(account.folder, STATE), join(clone.folder, STATE));
    expect(await contactedBy(clone, 'status')).toEqual(ofFirst);
    expect([...provider.faults.deniedActions]).toEqual([]);
  });
});

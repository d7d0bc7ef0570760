import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { simulatedSettings } from '../../simulator/lib';
import { eventually } from '../../scripts/command';
import { EcsProd } from '../../test/e2e/ecs/prod';
import { publishRelease } from '../../test/e2e/ecs/release';
import { ask } from '../../test/e2e/support/management';
import { connect, drain, publish } from '../../test/e2e/support/traffic';
import { asLastDevice, declareDevices } from '../../test/e2e/support/devices';

const RELEASE = 'rabbitmq:4.3.9';
let prod: EcsProd;

beforeAll(async () => {
  prod = await EcsProd.start('e2e-boot', '172.30.160.0/20');
});

afterAll(() => prod.remove());

/**
 * Lists the resource types of the machines and disk attachments deleted since `from`, in order of completion.
 */
function takenSince(from: number): string[] {
  return prod.provider.journal
    .slice(from)
    .filter(({ operation, type }) => operation === 'delete' && /instance$|disk_attachment/.test(type))
    .map(({ type }) => type);
}

describe('a machine whose first boot has failed', () => {
  it('is what the next deploy goes on with, once the registry is corrected and has its image', async () => {
    const { images } = simulatedSettings(prod.registry, prod.images) as { images: object };
    const { endpoint, namespace } = prod.registry;
    prod.change({ nodes: 1, images: { ...images, rabbitmq: RELEASE }, registry: `${endpoint}/nobody` });
    const failed = await prod.environments.deploy('prod');
    expect(failed.code).not.toBe(0);
    const said = failed.output.replace(/[\s│]+/g, ' ');
    expect(said).toContain('the first boot did not complete; the roll-out will finish the setup');
    expect(said).toMatch(/prod-rabbitmq-1: the service cannot be started: .*(manifest|not found)/);

    await publishRelease(prod, RELEASE);
    await prod.deploy({ registry: `${endpoint}/${namespace}` });
    const connection = connect(prod.outputs);
    await publish(connection, 'orders', 10);
    expect((await drain(connection, 'orders', 10)).size).toBe(10);
    await connection.close();
    await prod.expectNoChanges();
  });
});

describe('a growth that the cloud has no machine for', () => {
  it('is taken back after protection is lifted, and the machine that was made leaves the cluster first', async () => {
    const { faults, journal } = prod.provider;
    faults.add({ kind: 'no-stock', times: 1 });
    expect(await prod.failingDeploy({ nodes: 3, deletionProtection: true })).toContain('NoStock');
    const [made = ''] = prod.provider
      .resources('alicloud_instance')
      .map(({ values }) => values['instance_name'] as string)
      .filter((name) => name !== 'prod-rabbitmq-1');

    // The new machine joins during its first boot, which the deploy does not wait for.
    const [url = ''] = prod.outputs.management_urls;
    await eventually(`${made} joins`, 90, async () => {
      const nodes = await ask<{ name: string }[]>(prod.outputs, url, '/api/nodes?columns=name');
      return nodes.some(({ name }) => name === `rabbit@${made}`) || undefined;
    });

    const before = journal.length;
    const refused = await prod.failingDeploy({ nodes: 1 });
    expect(refused).toContain(`terraform_data.deletionProtection["ecs/prod-rabbitmq/${made} (machine)"]`);
    expect(takenSince(before)).toEqual([]);

    faults.add({ kind: 'no-stock', times: 1 });
    expect(await prod.failingDeploy({ nodes: 3, deletionProtection: false })).toContain('NoStock');
    const lines = await prod.deploy({ nodes: 1 });
    expect(lines.join('\n')).toContain(`${made} has left the cluster`);
    expect(takenSince(before)).toEqual(['alicloud_ecs_disk_attachment', 'alicloud_instance']);
    await prod.expectNoChanges();
  });
});

describe('a machine that another one is to replace', () => {
  it('is drained and stopped before its disk goes over, with the messages', async () => {
    const connection = connect(prod.outputs);
    expect((await publish(connection, 'orders', 10)).confirmed).toHaveLength(10);
    await connection.close().catch(() => undefined);
    const { journal, executions } = prod.provider;
    const [before, asked] = [journal.length, executions.length];
    const [machine] = prod.provider.resources('alicloud_instance');
    // Too many declarations to fit into the user data of the new machine.
    declareDevices(prod.environments.directory, 200);
    const { code, output } = await prod.replace('prod-rabbitmq-1');
    expect(code, output).toBe(0);
    expect(takenSince(before)).toEqual(['alicloud_ecs_disk_attachment', 'alicloud_instance']);
    const told = executions.slice(asked).filter(({ instanceId }) => instanceId === machine?.id);
    expect(told.map(({ name }) => name)).toEqual(
      expect.arrayContaining([
        expect.stringContaining('rabbitmq-drain'),
        expect.stringContaining('systemctl stop'),
      ]),
    );
    const again = connect(prod.outputs);
    expect((await drain(again, 'orders', 10)).size).toBe(10);
    await again.close();
    await prod.expectNoChanges();
  });
});

describe('a machine whose services did not fit into its user data', () => {
  it('has got them from the roll-out', async () => {
    expect(String(prod.instances.instance('prod-rabbitmq-1').userData)).not.toContain('/etc/systemd/system/');
    const connection = connect(asLastDevice(prod.outputs));
    expect((await publish(connection, 'orders', 1)).confirmed).toHaveLength(1);
    await connection.close();
  });
});

describe('a group that was never healthy', () => {
  it('is destroyed without a question whether its machines may stop', async () => {
    const { resource } = JSON.parse(prod.environments.synthesised('prod')) as {
      resource: { terraform_data: object };
    };
    // Reproduces the state after a first deploy that failed before its roll-out.
    const rolledOut = Object.keys(resource.terraform_data).filter((name) => name.includes('roll-out_hosts'));
    await prod.environments.forget('prod', ...rolledOut.map((name) => `terraform_data.${name}`));
    const before = prod.provider.executions.length;
    const { code, output } = await prod.environments.destroy('prod');
    expect(code, output).toBe(0);
    expect(prod.provider.executions.slice(before)).toEqual([]);
    expect(prod.provider.resources('alicloud_instance')).toEqual([]);
  });
});

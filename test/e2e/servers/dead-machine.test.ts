import { describe, expect, it, onTestFinished } from 'vitest';
import { run } from '../../../scripts/command';
import { MachineImage } from '../../../simulator/lib';
import type { ContractOutputs, ContractSettings } from '../apps/contract';
import { describeContract } from '../contract/contract';
import { Product, ROWS } from '../contract/rows';
import { ServersSite } from '../contract/servers-site';
import { RECOVERY_ROWS } from '../recovery/rows';
import { Deployment } from '../support/deployment';
import { expectNoLoss } from '../support/steady-traffic';
import { Traffic } from '../traffic/traffic';
import { zooKeeperClient } from '../traffic/zookeeper';

const SYSTEMS: readonly MachineImage[] = ['docker', 'current-docker', 'docker'];

describe('the contract', () => {
  // Valkey's runs in CI.
  const products = (Object.keys(ROWS) as Product[]).filter((each) => each !== 'valkey');
  for (const [index, product] of products.entries())
    describeContract(product, () => ServersSite.start(product, `172.25.${25 + index}.0/24`, SYSTEMS));
});

describe('a dead machine', () => {
  it.each([
    ['zookeeper', '172.25.22.0/24'],
    ['kafka', '172.25.23.0/24'],
    ['rocketmq', '172.25.24.0/24'],
  ] as const)(
    'of %s is replaced at a new address, with nothing lost',
    async (product, subnet) => {
      const { ROW: row } = await RECOVERY_ROWS[product]();
      const { servers, place } = await ServersSite.start(`new-${product}`, subnet, SYSTEMS);
      onTestFinished(() => servers.remove());
      const image = `${place.prefix}:brief`;
      const settings = {
        ...place,
        product,
        images: await row.images(image),
        users: ['app'],
        value: row.value,
      };
      const deployment = new Deployment<ContractSettings>(settings, 'recovery');
      onTestFinished(async () => {
        await deployment.remove();
        await run('docker', ['rmi', image]);
      });
      await deployment.mustApply();

      const { endpoint, passwords } = await deployment.outputs<ContractOutputs>();
      let startReading = (): void => undefined;
      const replaced = new Promise<void>((resolve) => (startReading = resolve));
      const login = { endpoint, user: 'app', password: passwords['app'] ?? '' };
      // ZooKeeper's client would wait for the dead members. It reads from the new one alone.
      const client =
        product === 'zookeeper'
          ? zooKeeperClient({ ...login, servers: endpoint }, () => `${servers.machines.at(-1)?.address}:2181`)
          : row.client(login, replaced);
      onTestFinished(() => client.close());
      const traffic = await Traffic.start(client);
      await traffic.goesOn();

      // The first host has the lowest id, and comes first in every list of servers.
      const [dead, survivor] = servers.machines;
      await dead?.powerOff();
      await traffic.goesOn();
      const { address } = await servers.add('old-docker');
      const machines = [...servers.logins.slice(3), ...servers.logins.slice(1, 3)];
      console.log(await deployment.toldOf({ servers: { ...place.servers, machines } }));
      expect((await deployment.outputs<ContractOutputs>()).addresses[0]).toBe(address);
      const status = await deployment.command('status');
      expect(status.code, status.output).toBe(0);
      expect((await deployment.plan()).output).toContain('No changes.');

      // From here on, no write is acknowledged without the new host.
      await survivor?.powerOff();
      await traffic.goesOn();
      startReading();
      await expectNoLoss(`a new machine for ${product}`, traffic);
    },
    1_800_000,
  );
});

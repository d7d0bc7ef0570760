import { describe, expect, it, onTestFinished } from 'vitest';
import { DeployedRow } from '../../test/e2e/contract/deployed-row';
import { ServersSite } from '../../test/e2e/contract/servers-site';
import { expectNoLoss } from '../../test/e2e/support/steady-traffic';
import { Traffic } from '../../test/e2e/traffic/traffic';
import { zooKeeperClient } from '../../test/e2e/traffic/zookeeper';

const SYSTEMS = ['docker', 'current-docker', 'docker'] as const;

describe('a dead machine', () => {
  it.each([
    ['zookeeper', '172.25.22.0/24'],
    ['kafka', '172.25.23.0/24'],
    ['rocketmq', '172.25.24.0/24'],
  ] as const)(
    'of %s is replaced at a new address, with nothing lost',
    async (product, subnet) => {
      const { servers, place } = await ServersSite.start(`new-${product}`, subnet, SYSTEMS);
      onTestFinished(() => servers.remove());
      const deployment = await DeployedRow.of(product, place);
      onTestFinished(() => deployment.remove());
      await deployment.mustApply();

      let startReading = (): void => undefined;
      const replaced = new Promise<void>((resolve) => (startReading = resolve));
      const { endpoint, user, password } = await deployment.loginOf('app');
      // ZooKeeper's client would wait for the dead members, so it reads only from the new one.
      const client =
        product === 'zookeeper'
          ? zooKeeperClient(
              { user, password, servers: endpoint },
              () => `${servers.machines.at(-1)?.address}:2181`,
            )
          : deployment.row.client(await deployment.loginOf('app'), replaced);
      onTestFinished(() => client.close());
      const traffic = await Traffic.start(client);
      await traffic.goesOn();

      // The first host has the lowest id, and comes first in every list of servers.
      const [dead, survivor] = servers.machines;
      await dead?.powerOff();
      await traffic.goesOn();
      const { address } = await servers.add('old-docker');
      const machines = [...servers.logins.slice(3), ...servers.logins.slice(1, 3)];
      console.log(await deployment.outputOf({ servers: { ...place.servers, machines } }));
      expect((await deployment.addresses())[0]).toBe(address);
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

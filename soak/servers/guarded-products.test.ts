// Runs each product with `tls: true` and monitoring on own servers, beside a machine that the code does not admit.
import { once } from 'node:events';
import { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { eventually } from '../../scripts/command';
import { Machine, Servers } from '../../simulator/lib';
import type { ContractOutputs } from '../../test/e2e/apps/contract';
import { DeployedRow } from '../../test/e2e/contract/deployed-row';
import { Product } from '../../test/e2e/contract/rows';
import { generatedSecrets, shows } from '../../test/e2e/contract/secrets';
import { LIMIT_MILLISECONDS } from '../../test/e2e/contract/step';
import { Capture } from '../../test/e2e/servers/capture';
import { listListeners, listReachable } from '../../test/e2e/servers/reach';
import { slowDownTraffic } from '../../test/e2e/traffic/pace';

const SSH = 22;
const GROWING: readonly Product[] = ['valkey', 'rabbitmq', 'kafka'];
const CONTROL = 'sent-in-clear-text';
let servers: Servers;
let outsider: Machine;

beforeAll(async () => {
  slowDownTraffic(5);
  servers = await Servers.start('e2e-servers-guarded', '172.25.27.0/24', { count: 5 });
  outsider = await servers.add('plain');
}, LIMIT_MILLISECONDS);

afterAll(() => servers.remove());

async function expectOnlySsh(machines: readonly Machine[]): Promise<void> {
  for (const machine of machines) {
    const listeners = await listListeners(machine);
    expect(listeners.length, machine.name).toBeGreaterThan(2);
    expect(await listReachable(outsider, machine.address, listeners), machine.name).toEqual([SSH]);
  }
}

/** Asks from an admitted address by HTTPS, and verifies the certificate. */
async function queryMonitoring(cluster: DeployedRow, query: string): Promise<string> {
  const outputs =
    await cluster.outputs<Record<'dashboard_url' | `monitoring_${'password' | 'authority'}`, string>>();
  const url = new URL(`/api/v1/query?query=${query}`, outputs.dashboard_url);
  const request = get(url, {
    ca: outputs.monitoring_authority,
    auth: `administrator:${outputs.monitoring_password}`,
  });
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  return text(response);
}

describe.each<Product>([...GROWING, 'zookeeper', 'rocketmq'])(
  '%s',
  { timeout: LIMIT_MILLISECONDS },
  (product) => {
    // RabbitMQ needs an odd number of hosts.
    const grown = product === 'rabbitmq' ? 5 : 4;
    let cluster: DeployedRow;
    const first = (): Machine => servers.machines[0] as Machine;

    beforeAll(async () => {
      const { logins, sshConfig, network } = servers;
      cluster = await DeployedRow.of(product, {
        prefix: `e2e-ssh-${product}`,
        subnet: network.subnet,
        servers: { machines: logins.slice(0, grown), sshConfig },
        front: { hosts: 1 },
        client: network.gateway,
        isWatched: true,
      });
      await cluster.outputOf({ tls: undefined, props: { tls: true } });
    }, LIMIT_MILLISECONDS);

    afterAll(async () => {
      await cluster.applyDestroy();
      await cluster.remove();
    }, LIMIT_MILLISECONDS);

    it('is healthy and watched, and admits no other machine', async () => {
      expect(await cluster.succeeds('status')).toMatch(/monitoring: 1 of 1 healthy/);
      await cluster.expectEmptyPlan();
      await expectOnlySsh(servers.machines.slice(0, 3));
      await expect
        .poll(() => queryMonitoring(cluster, 'min(up)'), { timeout: 180_000, interval: 3000 })
        .toContain(',"1"]');
    });

    it.runIf(GROWING.includes(product))(
      'grows under traffic, and sends no password or message in clear text',
      async () => {
        const capture = await Capture.start(first());
        const run = await cluster.underTraffic('growing', async (traffic) => {
          await cluster.outputOf({ props: { tls: true, hosts: grown } });
          await traffic.goesOn();
          return traffic.run;
        });
        await outsider.execOrThrow(`bash -c 'echo ${CONTROL} >/dev/udp/${first().address}/9'`);
        const packets = await capture.stop();
        const { passwords } = await cluster.outputs<ContractOutputs>();
        const hidden = [`${run}.`, ...Object.values(passwords), ...generatedSecrets(cluster.directory)];
        expect([packets.includes(CONTROL), packets.length > 100_000]).toEqual([true, true]);
        expect(hidden.flatMap((each, index) => (shows(packets, each) ? index : []))).toEqual([]);
        // Searching the capture takes a core, so a replica may lag for a moment.
        const status = await eventually('all serve', 120, () => cluster.succeeds('status'));
        expect(status).toContain(`${cluster.group}: ${grown} of ${grown} healthy`);
        await cluster.expectEmptyPlan();
        await expectOnlySsh(servers.machines.slice(3, 4));
      },
    );

    it('admits no other machine after a reboot', async () => {
      await first().powerOff();
      await first().boot();
      await servers.waitFor(first());
      await eventually('all serve', 600, () => cluster.succeeds('status'));
      await expectOnlySsh([first()]);
    });
  },
);

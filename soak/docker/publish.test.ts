import { AddressInfo, createServer, Server } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { stackStatus } from '../../lib/rollout/status/stack-status';
import { eventually, must, run } from '../../scripts/command';
import type { PublishSettings } from '../../test/e2e/apps/publish';
import { evaluate } from '../../test/e2e/support/broker';
import { containers } from '../../test/e2e/support/containers';
import { Deployment } from '../../test/e2e/support/deployment';
import { Administrator, statusFor } from '../../test/e2e/support/management';
import { takeAway } from '../../test/e2e/support/take-away';
import { frugalImages } from '../../test/e2e/support/test-images';
import { open } from '../../test/e2e/support/traffic';

// One broker behind an HAProxy pair. Each test continues from the state that the previous one left.
const PREFIX = 'e2e-publish';
const BROKER = `${PREFIX}-mq-1`;
const PROXIES = [`${PREFIX}-front-1`, `${PREFIX}-front-2`];
const deployment = new Deployment<PublishSettings>(
  { prefix: PREFIX, subnet: '172.27.50.0/24', images: frugalImages(), ofFront: {}, ofCluster: {} },
  'publish',
);
const ports = { amqp: 0, management: 0, direct: 0 };
const local = (port: number): string => `127.0.0.1:${port}`;
const forwarder = (): string => `${PREFIX}-front.amqp.port-${ports.amqp}`;
let login: Administrator;

function listening(): Promise<Server> {
  const server = createServer();
  return new Promise((resolve) =>
    server.listen(0, '127.0.0.1', () => {
      resolve(server);
    }),
  );
}

const portOf = (server: Server): number => (server.address() as AddressInfo).port;

/** Waits until a message gets through `port`. Returns the client's address as the broker sees it. */
function clientAddressAt(port: number): Promise<string> {
  return eventually(`a message passes port ${port}`, 30, async () => {
    const connection = open({ ...login, amqp_endpoint: local(port) });
    try {
      const channel = await connection.acquire();
      const { queue } = await channel.queueDeclare({ exclusive: true });
      await channel.confirmSelect();
      await channel.basicPublish({ routingKey: queue }, 'hello');
      expect(await channel.basicGet({ queue, noAck: true })).toMatchObject({ body: 'hello' });
      const all = 'rabbit_networking:connection_info_all([connected_at, peer_host])';
      const newest = `[_, {_, Host}] = lists:max(${all}), rabbit_misc:ntoa(Host).`;
      return JSON.parse(await evaluate(BROKER, newest)) as string;
    } finally {
      connection.unsafeDestroy();
    }
  });
}

async function holder(): Promise<string> {
  const answers = await Promise.all(
    PROXIES.map((name) => run('docker', ['exec', name, '/opt/brokers/bin/proxy-leads'])),
  );
  return PROXIES[answers.findIndex(({ code }) => code === 0)] ?? 'no proxy';
}

const addressOf = (proxy: string): string => `172.27.50.${21 + PROXIES.indexOf(proxy)}`;
const ofPorts = async (): Promise<string[]> =>
  (await deployment.leftovers()).filter((name) => name.includes('.')).sort();

beforeAll(async () => {
  const servers = await Promise.all([listening(), listening(), listening()]);
  [ports.amqp = 0, ports.management = 0, ports.direct = 0] = servers.map(portOf);
  await deployment.mustApply();
  for (const server of servers) server.close();
  login = await deployment.outputs();
});

afterAll(() => takeAway(deployment));

it('ports of a pair and of a cluster are added to running hosts, which stay untouched', async () => {
  const before = await containers([BROKER, ...PROXIES]);
  deployment.change({
    ofFront: { amqp: local(ports.amqp), management: local(ports.management) },
    ofCluster: { amqp: local(ports.direct) },
  });
  const { code, output } = await deployment.apply();
  expect(output).toContain(`amqp of ${PREFIX}-front: published on ${local(ports.amqp)}`);
  expect(output).not.toContain('main.js roll-out');
  expect(code).toBe(0);
  const { administrator_name: name, administrator_password: password } = login;
  expect(await statusFor(`http://${local(ports.management)}`, name, password)).toBe(200);
  expect(await clientAddressAt(ports.amqp)).toBe(addressOf(await holder()));
  expect(await clientAddressAt(ports.direct)).toMatch(/^172\.27\.50\.25[2-4]$/);
  expect(await containers([BROKER, ...PROXIES])).toEqual(before);
  expect((await deployment.plan()).output).toContain('No changes.');
});

it.each([
  ['process', () => ['exec', forwarder(), 'sh', '-c', 'kill -KILL $(cat /proc/1/task/1/children)']],
  ['container', () => ['kill', forwarder()]],
])('a port follows the virtual IP after its %s was killed', async (_, kill) => {
  const [before] = await containers([forwarder()]);
  // The command may fail, because the container that it runs in exits.
  await run('docker', kill());
  await eventually('the forwarder has started again', 30, async () => {
    const [now] = await containers([forwarder()]);
    return now?.startedAt === before?.startedAt ? undefined : true;
  });
  const first = await holder();
  expect(await clientAddressAt(ports.amqp)).toBe(addressOf(first));
  await must('docker', 'kill', first);
  expect(await clientAddressAt(ports.amqp)).toBe(addressOf(PROXIES.find((name) => name !== first) ?? ''));
  await must('docker', 'start', first);
  await eventually('the proxy serves again', 60, () =>
    must('docker', 'exec', first, '/opt/brokers/bin/proxy-ready'),
  );
});

it('a port that is taken fails the deploy, and the previous port stays open', async () => {
  const other = await listening();
  deployment.change({ ofFront: { amqp: local(portOf(other)), management: local(ports.management) } });
  const { code, output } = await deployment.apply();
  expect(output).toContain(
    `amqp of ${PREFIX}-front cannot be published on ${local(portOf(other))}: another program on this computer listens on the port`,
  );
  other.close();
  expect(code).toBe(1);
  expect(await clientAddressAt(ports.amqp)).toBe(addressOf(await holder()));
});

it('a deploy moves, closes and repairs ports, and leaves the others alone', async () => {
  const direct = `${PREFIX}-mq.amqp.port-${ports.direct}`;
  const before = await containers([direct]);
  await must('docker', 'stop', forwarder());
  deployment.change({ ofFront: { amqp: local(ports.management) } });
  await deployment.mustApply();
  expect(await containers([direct])).toEqual(before);
  expect(await clientAddressAt(ports.management)).toBe(addressOf(await holder()));
  expect(await ofPorts()).toEqual([
    `${PREFIX}-front.amqp.port-${ports.management}`,
    direct,
    `${PREFIX}-network.ports.keeper`,
  ]);
  await must('docker', 'stop', direct);
  const groups = await stackStatus(join(deployment.directory, 'cdktf.out/stacks/local'));
  const statuses = groups.find(({ name }) => name === 'published ports')?.hosts;
  expect(statuses?.map(({ problem }) => problem)).toEqual([undefined, `container ${direct} has exited`]);
  expect(await deployment.succeeds('versions')).toMatch(/forwarder on [^]*\(stopped\)[^]*HAProxy +3\./);
  await deployment.mustApply();
  expect(await clientAddressAt(ports.direct)).toMatch(/^172\.27\.50\.25\d$/);
});

it('the last ports are removed from running hosts, which stay untouched', async () => {
  const before = await containers([BROKER, ...PROXIES]);
  deployment.change({ ofFront: {}, ofCluster: {} });
  await deployment.mustApply();
  expect(await ofPorts()).toEqual([]);
  await expect(fetch(`http://${local(ports.direct)}`)).rejects.toMatchObject({
    cause: { code: 'ECONNREFUSED' },
  });
  expect(await containers([BROKER, ...PROXIES])).toEqual(before);
  // The destroy at the end must remove a published port too.
  deployment.change({ ofFront: { amqp: local(ports.amqp) } });
  await deployment.mustApply();
});

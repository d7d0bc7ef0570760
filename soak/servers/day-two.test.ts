import { rmSync } from 'node:fs';
import { afterAll, beforeAll, expect, it, onTestFailed } from 'vitest';
import { eventually } from '../../scripts/command';
import { Servers } from '../../simulator/lib';
import { ThreeServers } from '../../test/e2e/servers/three-servers';
import { expectBillingStack } from '../../test/e2e/support/billing-stack';
import { expectNoLoss } from '../../test/e2e/support/steady-traffic';
import { open, rabbitMqClient } from '../../test/e2e/traffic/rabbitmq';
import { Traffic } from '../../test/e2e/traffic/traffic';
import { ask } from '../../test/e2e/valkey/replication';
import { loginsOf, underTraffic } from './both-products';

const CONTAINERS = 'docker ps --quiet';
let servers: Servers;
let deployment: ThreeServers;

/** Declares the machines with these numbers, in this order. */
function use(...numbers: number[]): void {
  deployment.place({ machines: numbers.map((number) => `ops@${deployment.machine(number).address}`) });
}

beforeAll(async () => {
  servers = await Servers.start('e2e-servers-day-two', '172.25.2.0/24', { count: 5 });
  const pair = { floatingAddress: servers.network.addressAt(100) };
  deployment = new ThreeServers(servers, { brokers: 3, caches: 3, pair });
  await deployment.mustApply();
  const { orders, cache } = await loginsOf(deployment);
  await ask(cache, 'SET', 'kept', 'first');
  const connection = open(orders, 30_000);
  const publisher = connection.createPublisher({ confirm: true });
  await publisher.send({ routingKey: 'kept', durable: true }, 'first');
  await publisher.close();
  await connection.close();
});

afterAll(async () => {
  await servers.remove();
  await deployment.remove();
});

it('rejects whatever would start a host without its data', async () => {
  const before = await deployment.onEach(CONTAINERS);
  use(2, 1, 3);
  expect(await deployment.errorOf({})).toContain(
    'orders-1 has its data here, and would start empty on 172.25.2.12',
  );
  use(1, 2, 4);
  expect(await deployment.errorOf({})).toContain(
    'cache-3 has its data here, and would start empty on 172.25.2.14',
  );
  use(1, 2, 3);
  deployment.place({ dataDirectory: '/data' });
  expect(await deployment.errorOf({})).toContain('the data is in /var/lib/brokers/data, not in /data');
  deployment.place({ dataDirectory: '/var/lib/brokers/data', name: 'other' });
  expect(await deployment.errorOf({})).toContain('this deployment has the name local here');
  deployment.place({ name: 'local' });
  await deployment.mustApply();
  expect(await deployment.onEach(CONTAINERS)).toEqual(before);
});

it("lets an application's stack declare on RabbitMQ", async () => {
  deployment.change({ hasBilling: true });
  await expectBillingStack(deployment, (await loginsOf(deployment)).orders);
  await deployment.outputOf({ hasBilling: false });
});

it('grows to five machines and shrinks to three, and loses nothing', () =>
  underTraffic(deployment, 'growing and shrinking', async () => {
    use(1, 2, 3, 4, 5);
    const grown = await deployment.outputOf({ brokers: 5, caches: 5 });
    // Each new machine gets the images of RabbitMQ and Valkey in separate transfers.
    const receivers = servers.logins.slice(3).flatMap((login) => [login, login]);
    expect(grown.match(/^\S+(?=: receiving )/gm)?.sort()).toEqual(receivers);
    expect(grown).toContain('orders-5: healthy');
    use(1, 2, 3);
    expect(await deployment.outputOf({ brokers: 3, caches: 3 })).toContain('orders: orders-5 leaves');
    expect(await deployment.machine(5).execOrThrow(`${CONTAINERS}; docker images --quiet; ls /opt`)).toBe('');
    expect(await deployment.machine(5).execOrThrow('ls /var/lib/brokers/data/local')).toMatch(
      /^orders-5\.rabbitmq\.left-/m,
    );
  }));

it('replaces a dead machine by a new address, and loses nothing', () =>
  underTraffic(deployment, 'a replaced machine', async (goesOn) => {
    await deployment.machine(1).powerOff();
    await goesOn();
    expect((await deployment.brokers('reboot')).output).toContain(
      'Machines cannot be rebooted while one of them is unreachable',
    );
    use(4, 2, 3);
    expect(await deployment.outputOf({})).toContain('ops@172.25.2.11: unreachable, and no longer managed');
    expect((await deployment.succeeds('status')).match(/^\w+: .*/gm)).toEqual([
      'cache: 3 of 3 healthy',
      'front: 2 of 2 healthy',
      'orders: 3 of 3 healthy',
    ]);
    // From here on, every majority must include the new machine.
    await deployment.machine(2).powerOff();
    await goesOn();
    await deployment.machine(2).boot();
    await servers.waitFor(deployment.machine(2));
  }));

it('recovers RabbitMQ on the last server once the others are confirmed to be off, and loses nothing', async () => {
  const client = rabbitMqClient((await loginsOf(deployment)).orders, 'orders');
  onTestFailed(() => client.close());
  const traffic = await Traffic.start(client);
  const lost = [deployment.machine(2), deployment.machine(3)] as const;
  // One after the other, so that the survivor has every confirmed message.
  await lost[0].powerOff();
  await traffic.goesOn(2);
  await lost[1].powerOff();
  const advice = new RegExp(`BROKERS_WITHOUT=(${lost.map(({ address }) => `${address}@\\S+Z`).join()})`);
  deployment.environment['BROKERS_WITHOUT'] = await eventually(
    'the request for a confirmation',
    120,
    async () => advice.exec(await deployment.fails('recover', 'orders', '--yes'))?.[1],
  );
  await deployment.succeeds('recover', 'orders', '--yes');
  delete deployment.environment['BROKERS_WITHOUT'];
  await traffic.goesOn(2);
  await Promise.all(lost.map((machine) => machine.boot()));
  const status = await eventually('healthy clusters', 240, () => deployment.succeeds('status'), 10_000);
  expect(status.match(/keeps its data from before a recovery/g)).toHaveLength(2);
  await expectNoLoss('the loss of two servers', traffic);
});

it('rejects another state, and adopts its clusters without a restart', async () => {
  rmSync(deployment.stateFile);
  expect(await deployment.errorOf({})).toContain('local was deployed here from another Terraform state');
  await deployment.succeeds('adopt', '--yes');
  const before = await deployment.onEach(CONTAINERS);
  await deployment.mustApply();
  expect(await deployment.onEach(CONTAINERS)).toEqual(before);
});

it('has its first data after all that, a destroy and a new deploy', async () => {
  expect(await deployment.applyDestroy()).toMatchObject({ code: 0 });
  use(2, 4, 3);
  expect(await deployment.errorOf({})).toContain('orders-2 has left its data here');
  use(4, 2, 3);
  await deployment.mustApply();
  const { orders, cache } = await loginsOf(deployment);
  expect(await ask(cache, 'GET', 'kept')).toBe('first');
  const connection = open(orders, 30_000);
  expect(await connection.basicGet('kept').finally(() => connection.close())).toMatchObject({
    body: 'first',
  });
});

it('deletes the data when configured to', async () => {
  deployment.place({ removalPolicy: 'delete' });
  expect(await deployment.applyDestroy()).toMatchObject({ code: 0 });
  expect(await deployment.machine(2).execOrThrow('ls /var/lib/brokers/data')).toBe('');
});

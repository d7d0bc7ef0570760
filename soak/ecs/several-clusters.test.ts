import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Connection } from 'rabbitmq-client';
import { MachineCloud, MachineNetwork, startMachineCloud } from '../../simulator/lib';
import { loginOf } from '../../test/e2e/contract/valkey';
import { Environments } from '../../test/e2e/support/environments';
import { succeeding } from '../../test/e2e/support/first-project';
import { roundTrip } from '../../test/e2e/traffic/kafka';
import { ask } from '../../test/e2e/valkey/replication';

const CIDR = '172.26.84.0/22';
const SHARED = {
  region: 'cn-hangzhou',
  zones: ['cn-hangzhou-h', 'cn-hangzhou-i', 'cn-hangzhou-j'],
  cidr: CIDR,
  instanceType: 'ecs.g8i.large',
  image: 'ubuntu_24_04_x64_20G_alibase_20260828.vhd',
  os: 'ubuntu-24.04',
  clients: [CIDR],
  deletionProtection: false,
};
/** Machines inherit the open file limit of the Docker engine that runs them, which may be 20,000. */
const SMALL = { openFiles: 16_384, readyTimeoutSeconds: 600 };
const orders = {
  ...{ product: 'rabbitmq', slot: 1, frontEnd: 'slb', hosts: 1, memoryMiB: 1024, ...SMALL },
  exchanges: { shop: { type: 'topic' } },
  queues: { billing: { deliveryLimit: 5, bindings: { shop: ['order.*'] } } },
  users: { web: { produce: ['shop'] }, biller: { consume: ['billing'] } },
};
const events = {
  ...{ product: 'kafka', slot: 2, hosts: 1, ...SMALL },
  settings: { 'log.retention.hours': 72 },
  topics: { clicks: { partitions: 3, config: { 'compression.type': 'zstd' } } },
  users: { web: { produce: ['clicks'], consume: ['clicks'], groups: ['reports'] } },
};
const carts = {
  ...{ product: 'valkey', slot: 3, frontEnd: 'haproxy-keepalived', ...SMALL },
  users: { web: { keys: ['cart:*'] } },
};

const services = mkdtempSync(join(tmpdir(), 'services-'));
let network: MachineNetwork;
let cloud: MachineCloud;
let project: Environments;

const output = (name: string): string => String(project.outputs('prod')[name]);

function connect(username: string): Connection {
  const password = output(`orders_user_${username}_password`);
  const connection = new Connection({ hosts: [output('orders_amqp_endpoint')], username, password });
  onTestFinished(() => connection.close());
  return connection;
}

beforeAll(async () => {
  network = await MachineNetwork.create('e2e-clusters', CIDR);
  cloud = await startMachineCloud(network, undefined, { servicesFolder: services });
  project = new Environments(cloud.environment, { prod: { ...SHARED, clusters: { orders, events } } });
});

afterAll(async () => {
  cloud.stop();
  await network.remove();
  project.remove();
  rmSync(services, { recursive: true });
});

describe('an environment with several clusters', () => {
  it('is healthy after one deploy, and has an empty second plan', async () => {
    await succeeding(project.deploy('prod'));
    expect((await succeeding(project.status('prod'))).match(/1 of 1 healthy/g)).toHaveLength(2);
    expect(await succeeding(project.plan('prod'))).toContain('No changes.');
  });

  it("passes an order from RabbitMQ's exchange to its queue, between two users", async () => {
    const publisher = connect('web').createPublisher({ confirm: true });
    await publisher.send({ exchange: 'shop', routingKey: 'order.new', durable: true }, 'order 1');
    await publisher.close();
    const message = await connect('biller').basicGet({ queue: 'billing', noAck: true });
    expect(message).toMatchObject({ body: 'order 1' });
  });

  it("gives Kafka's messages back to the declared group", async () => {
    const password = output('events_user_web_password');
    const login = { servers: output('events_bootstrap_servers'), user: 'web', password };
    expect(await roundTrip(login, 'clicks', { group: 'reports' })).toEqual({ sent: 6, read: 6 });
  });

  it('gets another cluster at the head of its file, and keeps the machines of the others', async () => {
    const machines = (): unknown =>
      ['prod-orders-1', 'prod-events-1'].map((host) => cloud.instances.instance(host));
    const before = machines();
    project.write('prod', { ...SHARED, clusters: { carts, orders, events } });
    await succeeding(project.apply('prod'));
    expect(machines()).toEqual(before);
    const password = output('carts_user_web_password');
    const login = loginOf({ endpoint: output('carts_primary_address'), user: 'web', password });
    await ask(login, 'SET', 'cart:1', 'tea');
    expect(await ask(login, 'GET', 'cart:1')).toBe('tea');
    await expect(ask(login, 'SET', 'other', 'tea')).rejects.toThrow('NOPERM');
  });

  it('leaves nothing when it is destroyed', async () => {
    await succeeding(project.destroy('prod'));
    expect(cloud.provider.size()).toBe(0);
  });
});

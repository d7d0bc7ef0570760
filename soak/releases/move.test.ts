import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Channel, Connection } from 'rabbitmq-client';
import { eventually, must } from '../../scripts/command';
import { ROOT } from '../../scripts/load';
import { stretched } from '../../scripts/time-limit';
import { Broker } from '../../test/parsers/rabbitmq-broker';
import type { MoveSettings } from '../../test/e2e/apps/move';
import { containers } from '../../test/e2e/support/containers';
import { Deployment } from '../../test/e2e/support/deployment';
import { removeOldCluster, startOldCluster } from '../support/old-cluster';

const PREFIX = 'e2e-move';
const NEW = `${PREFIX}-new-1`;
/** Has another prefix, since a deployment removes all that has its own. */
const OLD = 'e2e-unmoved';
const [FIRST, SECOND] = [
  { name: `${OLD}-1`, address: '172.27.21.11' },
  { name: `${OLD}-2`, address: '172.27.21.12' },
] as const;
const GUEST = { name: 'guest', password: 'guest' };
const ADMIN = { name: 'admin', password: 'old admin password' };
const SERVICE = { name: 'order-service', password: 'unchanged since 2019' };
const ALL = { configure: '.*', write: '.*', read: '.*' };
const BACKLOG = Array.from({ length: 500 }, (_, index) => `order ${index}`);

const queue = (name: string, values: object = {}, vhost = 'shop'): object => ({
  vhost,
  name,
  durable: true,
  auto_delete: false,
  arguments: values,
});
const topic = { type: 'topic', durable: true, auto_delete: false, internal: false, arguments: {} };
const toQueue = { destination_type: 'queue', arguments: {} };
const mirrored = { 'ha-mode': 'all', 'ha-sync-mode': 'automatic', 'max-length': 100_000 };
/** Holds the definitions that the old cluster has gathered. */
const GROWN = {
  vhosts: [{ name: '/' }, { name: 'shop' }],
  users: [
    { ...ADMIN, tags: ['administrator'] },
    { ...GUEST, tags: [] },
    { ...SERVICE, tags: [] },
  ],
  permissions: [ADMIN, SERVICE].flatMap(({ name }) =>
    ['/', 'shop'].map((vhost) => ({ user: name, vhost, ...ALL })),
  ),
  policies: [
    {
      vhost: 'shop',
      name: 'ha',
      pattern: '^orders$',
      'apply-to': 'queues',
      definition: mirrored,
      priority: 0,
    },
  ],
  exchanges: [
    { vhost: 'shop', name: 'events', ...topic },
    { vhost: '/', name: 'news', ...topic },
  ],
  queues: [
    queue('orders'),
    queue('invoices', { 'x-queue-type': 'quorum' }),
    queue('audit', { 'x-queue-type': 'stream' }),
  ],
  bindings: [{ vhost: 'shop', source: 'events', destination: 'orders', routing_key: 'order.*', ...toQueue }],
};

/** Runs the line of docs/moving.md that has `part` in a container, and returns what it prints. */
function asOnThePage(container: string, part: string): Promise<string> {
  const blocks = readFileSync(join(ROOT, 'docs/moving.md'), 'utf8').matchAll(/^```sh\n(.*?)^```/gms);
  const line = [...blocks].flatMap(([, text = '']) => text.split('\n')).find((each) => each.includes(part));
  if (line === undefined) throw new Error(`the page has no command with ${part}`);
  return must('docker', 'exec', '--workdir=/tmp', container, 'sh', '-c', line);
}

/** Opens a channel as the service, with the password that it has always had. */
async function channelAt(address: string, vhost = 'shop'): Promise<Channel> {
  const [hostname = ''] = address.split(':');
  const times = { connectionTimeout: stretched(20_000), acquireTimeout: stretched(60_000) };
  const connection = new Connection({
    hostname,
    vhost,
    username: SERVICE.name,
    password: SERVICE.password,
    ...times,
  });
  // A test stops a node under its connection.
  connection.on('error', () => undefined);
  onTestFinished(() => {
    connection.unsafeDestroy();
  });
  const channel = await connection.acquire();
  await channel.confirmSelect();
  return channel;
}

/** Consumes until `count` messages have come. */
async function take(
  channel: Channel,
  name: string,
  count: number,
): Promise<{ body: unknown; routingKey: string }[]> {
  const taken: { body: unknown; routingKey: string }[] = [];
  const { consumerTag } = await channel.basicConsume({ queue: name, noAck: true }, ({ body, routingKey }) => {
    taken.push({ body, routingKey });
  });
  await eventually(`${count} messages of ${name}`, 120, () =>
    Promise.resolve(taken.length >= count || undefined),
  );
  await channel.basicCancel(consumerTag);
  return taken;
}

describe('the move of a cluster from 3.13 to 4.3', () => {
  const deployment = new Deployment<MoveSettings>({ prefix: PREFIX, subnet: '172.27.22.0/24' }, 'move');
  let old: Broker[];
  let endpoint: string;
  let started: unknown;

  beforeAll(async () => {
    await removeOldCluster(OLD, [FIRST, SECOND]);
    await must('docker', 'network', 'create', '--subnet', '172.27.21.0/24', OLD);
    old = await startOldCluster(OLD, [FIRST, SECOND]);
    await old[0]?.copy({ '/tmp/grown.json': JSON.stringify(GROWN) });
    await must('docker', 'exec', FIRST.name, 'rabbitmqctl', 'import_definitions', '/tmp/grown.json');
    await eventually('the import', 60, async () => {
      const answer = await old[0]?.api('GET', 'bindings/shop/e/events/q/orders', undefined, ADMIN);
      return answer?.text.includes('order.*') === true || undefined;
    });
    vi.stubEnv('TF_VAR_old_password', ADMIN.password);
  });

  afterAll(async () => {
    vi.unstubAllEnvs();
    await removeOldCluster(OLD, [FIRST, SECOND]);
    await deployment.remove();
  });

  it('brings the definitions, and clients log in and declare as before', async () => {
    await asOnThePage(FIRST.name, 'export_definitions');
    const exported = await must('docker', 'exec', FIRST.name, 'cat', '/tmp/definitions.json');
    expect(JSON.parse(exported)).toMatchObject({
      rabbitmq_version: expect.stringMatching(/^3\.13\./) as string,
    });
    writeFileSync(join(deployment.directory, 'definitions.json'), exported);
    await deployment.mustApply();
    ({ endpoint } = await deployment.outputs<{ endpoint: string }>());
    started = await containers([NEW]);
    const channel = await channelAt(endpoint);
    await channel.queueDeclare({ queue: 'orders', durable: true });
    await channel.basicPublish({ exchange: 'events', routingKey: 'order.placed' }, 'first');
    expect(await take(channel, 'orders', 1)).toEqual([{ body: 'first', routingKey: 'order.placed' }]);
    const { users } = JSON.parse(exported) as { users: { password_hash: string }[] };
    expect(users.filter((user) => deployment.transcript.includes(user.password_hash))).toEqual([]);
  });

  it('moves the messages in their order, under the name of their queue', async () => {
    const before = await channelAt(FIRST.address);
    const event = { exchange: 'events', routingKey: 'order.placed', durable: true };
    await Promise.all(BACKLOG.map((body) => before.basicPublish(event, body)));
    await before.basicPublish({ routingKey: 'invoices', durable: true }, 'invoice');
    for (const { name } of [FIRST, SECOND])
      await must('docker', 'network', 'connect', `${PREFIX}-network`, name);
    deployment.change({ old: { nodes: [FIRST.name, SECOND.name], url: `http://${FIRST.address}:15672` } });
    await deployment.mustApply();
    const after = await channelAt(endpoint);
    expect(await take(after, 'orders', BACKLOG.length)).toEqual(
      BACKLOG.map((body) => ({ body, routingKey: 'orders' })),
    );
    expect(await take(after, 'invoices', 1)).toMatchObject([{ body: 'invoice' }]);
    expect((await asOnThePage(NEW, 'shovel_status')).match(/running|flow/g)?.length).toBeGreaterThanOrEqual(
      2,
    );
    expect(await asOnThePage(FIRST.name, 'list_queues')).toMatch(/^orders\s+0\s+1$/m);
    expect(deployment.transcript).not.toContain(ADMIN.password);
  });

  it('federates an exchange through proxies that know the old nodes by name', async () => {
    const [before, after] = [await channelAt(FIRST.address, '/'), await channelAt(endpoint, '/')];
    const { queue: name } = await after.queueDeclare({ exclusive: true });
    await after.queueBind({ queue: name, exchange: 'news', routingKey: '#' });
    const message = await eventually('the news', 120, async () => {
      await before.basicPublish({ exchange: 'news', routingKey: 'today' }, 'news');
      return after.basicGet({ queue: name, noAck: true });
    });
    expect(message.body).toBe('news');
  });

  it('goes on when the old node that the shovel uses dies', async () => {
    const node = await eventually('the consumer', 60, async () => {
      const answer = await old[0]?.api('GET', 'queues/shop/orders', undefined, ADMIN);
      const found = JSON.parse(answer?.text ?? '') as {
        consumer_details: { channel_details: { node?: string } }[];
      };
      return found.consumer_details[0]?.channel_details.node;
    });
    const [used, other] = node === `rabbit@${FIRST.name}` ? [FIRST, SECOND] : [SECOND, FIRST];
    await must('docker', 'kill', used.name);
    const late = await channelAt(other.address);
    await eventually('a confirm', 120, () =>
      late
        .basicPublish({ exchange: 'events', routingKey: 'order.late', durable: true }, 'late')
        .then(() => true),
    );
    expect((await take(await channelAt(endpoint), 'orders', 1))[0]?.body).toBe('late');
  });

  it('ends without the old cluster, and has never restarted the new one', async () => {
    await removeOldCluster(OLD, [FIRST, SECOND]);
    deployment.change({ old: undefined });
    await deployment.mustApply();
    const left = await must(
      'docker',
      'exec',
      NEW,
      'rabbitmqctl',
      'list_parameters',
      '--vhost=shop',
      '--silent',
    );
    expect(left.match(/^\S+\t\S+/gm)).toEqual([
      expect.stringMatching(/^operator_policy\tcdktf-brokers\.deliveries\./),
    ]);
    expect(await containers([NEW])).toEqual(started);
  });
});

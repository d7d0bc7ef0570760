import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Channel, Connection } from 'rabbitmq-client';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { serveOrders } from '../../examples/order-service/service';
import { Definitions } from '../../lib';
import { DefinitionsDocument } from '../../lib/rabbitmq/config/definitions';
import { isGenerated } from '../../lib/rabbitmq/declarations/policy-entries';
import { eventually, must, run } from '../../scripts/command';
import { documentOf, oneNode } from '../../test/rabbitmq/handles/declared';
import { EXPORTED, HASHES, ODD_USER, PASSWORDS } from '../../test/rabbitmq/import/exported';
import { Deployment, Outputs } from '../../test/e2e/support/deployment';
import { ask, statusFor } from '../../test/e2e/support/management';

const SETTINGS = { prefix: 'e2e-definitions', subnet: '172.27.10.0/24' };
const deployment = new Deployment<typeof SETTINGS>(SETTINGS, 'definitions');
const connections: Connection[] = [];
/** The times at which the service received each order, by message body. */
const attempts: Record<string, number[]> = { good: [], bad: [] };
let outputs: Outputs & Record<'shop_uri' | 'service_uri' | 'support_uri' | 'plain_uri', string>;
let url = '';

function connect(uri: string): Connection {
  const connection = new Connection(uri);
  connection.on('error', () => undefined);
  connections.push(connection);
  return connection;
}

const channelOf = (uri: string): Promise<Channel> => connect(uri).acquire();

async function publish(uri: string, exchange: string, routingKey: string, body = ''): Promise<void> {
  await connect(uri).createPublisher({ confirm: true }).send({ exchange, routingKey, durable: true }, body);
}

async function nextOf(uri: string, queue: string): Promise<string> {
  const channel = await channelOf(uri);
  const message = await eventually(`a message in ${queue}`, 100, () =>
    channel.basicGet({ queue, noAck: true }),
  );
  return String(message.body);
}

/** Saves the file as a Windows shell does, with a byte order mark and CRLF line endings. */
function save(definitions: object): void {
  const text = `\ufeff${JSON.stringify(definitions, null, 2).replaceAll('\n', '\r\n')}`;
  writeFileSync(join(deployment.directory, 'old.json'), text);
}

beforeAll(async () => {
  save(EXPORTED);
  await deployment.mustApply();
  outputs = await deployment.outputs();
  url = outputs.management_urls[0] ?? '';
  // The retry delays of the bad order elapse while the other tests run.
  serveOrders(connect(outputs.service_uri), ({ body }) => {
    attempts[String(body)]?.push(Date.now());
    if (body === 'bad') throw new Error('the order is bad');
  }).on('error', () => undefined);
  for (const order of Object.keys(attempts)) await publish(outputs.shop_uri, 'events', 'order.placed', order);
});

afterAll(async () => {
  for (const connection of connections) connection.unsafeDestroy();
  await deployment.remove();
});

describe('an imported file', () => {
  it('is what the broker exports, but for what was left out', async () => {
    const file = await ask<Required<DefinitionsDocument>>(outputs, url, '/api/definitions');
    const own = <T extends { vhost: string; name?: string }>(items: readonly T[]): T[] =>
      items.filter(({ vhost, name = '' }) => vhost === 'billing' && !isGenerated(name));
    const same = (found: readonly object[], wanted: readonly (object | undefined)[]): void => {
      expect(found).toHaveLength(wanted.length);
      expect(found).toEqual(
        expect.arrayContaining(wanted.map((item) => expect.objectContaining(item) as unknown)),
      );
    };
    same(own(file.exchanges), EXPORTED.exchanges.slice(0, -1));
    const isDeclared = ({ destination }: { destination: string }): boolean =>
      !/^(federation:|replies)/.test(destination);
    same(own(file.bindings).filter(isDeclared), EXPORTED.bindings.filter(isDeclared));
    same(file.topic_permissions, EXPORTED.topic_permissions.slice(0, 1));
    same(own(file.policies), [
      { ...EXPORTED.policies[1], definition: { 'dead-letter-exchange': 'dead', 'max-in-memory-length': 10 } },
      EXPORTED.policies[2],
    ]);
    const [cap, shovel, upstream] = EXPORTED.parameters;
    const isSidecar = ({ name }: { name: string }): boolean => name.startsWith('kept-for-');
    // The quorum queues and the stream ignored the operator policy because it has `ha-mode`.
    expect(file.parameters.filter(isSidecar)).toHaveLength(1);
    same(
      file.parameters.filter((parameter) => !isSidecar(parameter) && !isGenerated(parameter.name)),
      [
        { ...cap, value: { ...cap?.value, definition: { 'max-length-bytes': 1_000_000 } } },
        { ...shovel, value: { ...shovel?.value, 'src-predeclared': true, 'dest-predeclared': true } },
        { ...upstream, value: { ...upstream?.value, 'resource-cleanup-mode': 'never' } },
        { component: 'vhost-limits', value: { 'max-queues': 50 } },
      ],
    );
    const queues = own(file.queues).filter(({ name }) => !name.startsWith('federation:'));
    expect(Object.fromEntries(queues.map((queue) => [queue.name, queue.arguments]))).toEqual({
      'invoices.new': {
        'x-queue-type': 'classic',
        'x-message-ttl': 60_000,
        'x-owner': { team: ['billing', 'tax'] },
      },
      'invoices.dead': { 'x-queue-type': 'quorum' },
      'invoices.urgent': { 'x-queue-type': 'classic', 'x-max-priority': 5 },
      'invoices.log': EXPORTED.queues[3]?.arguments,
      outbox: { 'x-queue-type': 'quorum', 'x-quorum-initial-group-size': 3 },
    });
    expect(file.global_parameters).toContainEqual(EXPORTED.global_parameters[2]);
    expect(file.permissions).toEqual(expect.arrayContaining(EXPORTED.permissions.slice(1)));
    expect(file.users).toContainEqual({ ...EXPORTED.users[1], tags: ['monitoring', 'management'] });
    expect(file.vhosts.find(({ name }) => name === 'billing')?.metadata).toMatchObject({
      description: 'Invoices',
      tags: ['eu'],
    });
  });

  it('can be exported by rabbitmqctl and imported again', async () => {
    const path = join(deployment.directory, 'again.json');
    const command = ['rabbitmqctl', '--quiet', 'export_definitions', '-'];
    writeFileSync(
      path,
      await must('docker', 'exec', '--user=rabbitmq', `${SETTINGS.prefix}-rabbitmq-1`, ...command),
    );
    const cluster = oneNode();
    cluster.addDefinitions(Definitions.fromFile(path), { without: { users: ['administrator'] } });
    const { queues, users, parameters } = documentOf(cluster);
    expect([queues.length, users.length, parameters?.length]).toEqual([9, 9, 5]);
  });

  it('lets its users log in with the passwords that they had', async () => {
    expect(await statusFor(url, 'billing', PASSWORDS.billing)).toBe(200);
    expect(await statusFor(url, ODD_USER, PASSWORDS.legacy)).toBe(200);
    expect(await statusFor(url, 'plain', PASSWORDS.plain)).toBe(200);
    expect(await statusFor(url, 'billing', PASSWORDS.legacy)).toBe(401);
    expect(await statusFor(url, 'CN=meter', '')).toBe(401);
    expect(await statusFor(url, 'guest', 'guest')).toBe(401);
  });

  it('runs its shovel, with the password in its URI', async () => {
    await publish(`amqp://relay:${PASSWORDS.link}@${new URL(url).hostname}/billing`, '', 'outbox', 'moved');
    expect(await nextOf(outputs.plain_uri, 'invoices.dead')).toBe('moved');
  });

  it('brings a changed password to the broker, and shows no secret on the way', async () => {
    const users = EXPORTED.users.map((user) =>
      user.name === 'plain' ? { ...user, password: 'renewed-password' } : user,
    );
    save({ ...EXPORTED, users });
    await deployment.mustApply();
    expect(await statusFor(url, 'plain', 'renewed-password')).toBe(200);
    expect(await statusFor(url, 'billing', PASSWORDS.billing)).toBe(200);
    const written = readdirSync(join(deployment.directory, 'cdktf.out'), {
      recursive: true,
      encoding: 'utf8',
    })
      .filter((path) => path.endsWith('.json'))
      .map((path) => readFileSync(join(deployment.directory, 'cdktf.out', path), 'utf8'));
    const { output: log } = await run('docker', ['logs', `${SETTINGS.prefix}-rabbitmq-1`]);
    const shown = [deployment.transcript, log, ...written].join();
    const secrets = [
      ...Object.values(HASHES),
      PASSWORDS.link,
      'renewed-password',
      new URL(outputs.shop_uri).password,
    ];
    expect(log).toContain('Server startup complete');
    expect(deployment.transcript).toContain('invoices.urgent');
    expect(secrets.filter((secret) => shown.includes(secret))).toEqual([]);
  });
});

describe('the order service', () => {
  it('may do its own work and nothing else', async () => {
    const { service_uri: service, shop_uri: shop } = outputs;
    expect(service).toMatch(/^amqp:\/\/order-service:[0-9a-f]{64}@[\d.]+:5672\/shop$/);
    const refused = { code: 'ACCESS_REFUSED' };
    await expect(publish(service, 'events', 'order.placed')).rejects.toMatchObject(refused);
    await expect(publish(shop, '', 'orders')).rejects.toMatchObject(refused);
    await expect((await channelOf(service)).basicGet('orders.parked')).rejects.toMatchObject(refused);
    await expect((await channelOf(service)).queueDelete('orders')).rejects.toMatchObject(refused);
    await expect((await channelOf(shop)).basicGet('orders')).rejects.toMatchObject(refused);
  });

  it('tries a failing order again after 10 s and 60 s, and then keeps it parked', async () => {
    // The default delivery limit is 20.
    for (let inspections = 0; inspections < 25; inspections += 1) {
      const channel = await channelOf(outputs.support_uri);
      await eventually('the parked order', 100, () =>
        channel.basicGet({ queue: 'orders.parked', noAck: false }),
      );
      await channel.close();
    }
    expect(await nextOf(outputs.support_uri, 'orders.parked')).toBe('bad');
    expect(attempts).toMatchObject({ good: { length: 1 }, bad: { length: 3 } });
    const [first = 0, second = 0, third = 0] = attempts['bad'] ?? [];
    expect(second - first).toBeGreaterThan(9900);
    expect(second - first).toBeLessThan(60_000);
    expect(third - second).toBeGreaterThan(59_900);
  });
});

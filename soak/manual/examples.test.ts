// Deploys the TypeScript of the manual's pages on Docker, with all blocks of a page, and uses what they declare.
import { createClient } from '@redis/client';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { Connection } from 'rabbitmq-client';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { ROOT } from '../../test/docs/repository';
import { PageDeployment, WAIT } from './page-deployment';

const PASSWORD = 'the-previous-requirepass';

let deployment: PageDeployment;

beforeEach(() => {
  deployment = new PageDeployment('e2e-manual', '172.26.185.0/24');
  deployment.environment = { TF_VAR_requirepass: PASSWORD, TF_VAR_robot_url: 'http://127.0.0.1:9/robot' };
});

afterEach(() => deployment.remove());

it('RabbitMQ: delays, dead-letters, shovels and federates messages', async () => {
  expect(await deployment.deployPage('rabbitmq')).toMatch(
    /rabbitmq is healthy[^]*far is healthy|far is healthy[^]*rabbitmq is/,
  );
  const list = (group: string): Promise<string> =>
    deployment.cli(group, 'rabbitmqctl', 'list_queues', 'name', 'messages');
  await expect.poll(() => list('rabbitmq'), WAIT).toContain('federation: events');
  const connection = new Connection(await deployment.connect('rabbitmq', 'administrator'));
  const publisher = connection.createPublisher({ confirm: true });
  const sent = { 'wait-10s': 1, audit: 2, billing: 1 };
  for (const [routingKey, count] of Object.entries(sent))
    for (let n = 0; n < count; n++) await publisher.send({ routingKey, durable: true }, 'hello');
  for (const routingKey of ['order.1', 'order.2', 'stock.1'])
    await publisher.send({ exchange: 'events', routingKey, durable: true }, 'hello');
  const channel = await connection.acquire();
  const { deliveryTag = 0 } = (await channel.basicGet('billing')) ?? {};
  channel.basicNack({ deliveryTag, requeue: false });
  await Promise.all([channel.close(), publisher.close()]);
  await connection.close();

  for (const line of [/^due\s+1$/m, /^failed\s+1$/m, /^incoming\s+2$/m])
    await expect.poll(() => list('rabbitmq'), WAIT).toMatch(line);
  for (const line of [/^audit\s+2$/m, /^copies\s+3$/m])
    await expect.poll(() => list('far'), WAIT).toMatch(line);
  expect(await deployment.cli('rabbitmq', 'rabbitmqctl', 'environment')).toContain(
    '{consumer_timeout,600000}',
  );
});

it('Kafka: takes a large message, and mirrors all partitions', async () => {
  expect(await deployment.deployPage('kafka')).toContain('kafka is healthy');
  const brokers = `${process.execPath} ${join(ROOT, 'dist/lib/command/main.js')}`;
  const produce = `${brokers} cli ${deployment.settings.prefix}-kafka -- kafka-console-producer --topic orders --reader-property parse.key=true`;
  const records = `for n in $(seq 40); do printf '%s\\t%s\\n' $n $n; done; printf 'large\\t%02000000d\\n' 0`;
  const sent = await deployment.run(
    'sh',
    '-c',
    `(${records}) | ${produce} --command-property max.request.size=4194304`,
  );
  expect(sent.code, sent.output).toBe(0);
  const count = async (group: string): Promise<number> =>
    (
      (await deployment.cli(group, 'kafka-get-offsets', '--topic', 'orders')).match(
        /(?<=^orders:\d:)\d+/gm,
      ) ?? []
    ).reduce((sum, each) => sum + Number(each), 0);
  expect(await count('kafka')).toBe(41);
  await expect.poll(() => count('far'), WAIT).toBe(41);
});

it('RocketMQ: has safe settings, and one writable group for ordered messages', async () => {
  expect(await deployment.deployPage('rocketmq')).toContain('mq is healthy');
  const config = await deployment.cli(
    'mq',
    'mqadmin',
    'getBrokerConfig',
    '-c',
    `${deployment.settings.prefix}-mq`,
  );
  expect(config).toMatch(/^flushDiskType\s+=\s+SYNC_FLUSH$/m);
  expect(config).toMatch(/^fileReservedTime\s+=\s+168$/m);
  expect(await deployment.cli('mq', 'mqadmin', 'sendMessage', '-t', 'orders', '-p', 'hello')).toContain(
    'SEND_OK',
  );
  const route = await deployment.cli('mq', 'mqadmin', 'topicRoute', '-t', 'steps');
  expect(route.match(/"perm":\s*6/g)).toHaveLength(1);
});

it('Valkey: notifies of an expired key, and admits a client that has only a password', async () => {
  expect(await deployment.deployPage('valkey')).toContain('valkey is healthy');
  const url = new URL(await deployment.connect('valkey', 'shop'));
  const subscriber = await createClient({ url: url.href }).connect();
  const writer = await createClient({ url: `redis://${url.host}`, password: PASSWORD }).connect();
  const expired: string[] = [];
  try {
    await subscriber.subscribe('__keyevent@0__:expired', (key) => expired.push(key));
    await writer.set('orders:1', 'paid', { expiration: { type: 'PX', value: 100 } });
    await expect.poll(() => expired, WAIT).toContain('orders:1');
  } finally {
    for (const client of [subscriber, writer]) client.destroy();
  }
});

it('ZooKeeper: has the setting', async () => {
  expect(await deployment.deployPage('zookeeper')).toContain('zookeeper is healthy');
  const ask = 'exec 3<>/dev/tcp/172.26.185.11/2181; echo conf >&3; cat <&3';
  expect((await deployment.run('bash', '-c', ask)).stdout).toContain('maxSessionTimeout=180000');
});

it('the cluster of init gets a published pair, an MQTT listener, backups and monitoring', async () => {
  expect(await deployment.deployPage('docker')).toContain('front is healthy');
  expect(await deployment.connect('rabbitmq', 'app')).toMatch(/@127\.0\.0\.1:567[23]\//);
  expect(await (await fetch('http://127.0.0.1:15673/')).text()).toContain('RabbitMQ Management');
  expect(await deployment.succeeds('connect', 'e2e-manual-rabbitmq', '--page')).toMatch(
    /127\.0\.0\.1:1567[23]/,
  );
  // moving.test.ts has the servers for the second pair of that page.
  expect(await deployment.deployPage('proxies', (text) => text.replace(/^.*'legacy'.*$/m, ''))).toContain(
    'front is healthy',
  );

  const folder = join(deployment.directory, 'backups');
  mkdirSync(folder);
  await deployment.deployPage('backup', (text) => text.replace('/mnt/share/backups', folder));
  await deployment.succeeds('backup', 'now');
  expect(await deployment.succeeds('backup', 'list')).toMatch(/\b[0-9a-f]{8}\b.*queue/);

  const withBackup = (text: string): string =>
    text.replace(
      'app.synth();',
      `new brokers.Backup(stack, 'backup', { of: [cluster], to: brokers.Backup.folder('${folder}') });`,
    );
  expect(await deployment.deployPage('monitoring', withBackup)).toContain('monitoring is healthy');
});

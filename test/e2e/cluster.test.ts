import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Connection } from 'rabbitmq-client';
import { addressOf } from './checker/network-cut';
import { endpointOf, evaluate } from './support/broker';
import { eventually, must, run } from '../../scripts/command';
import { ROOT } from '../../scripts/load';
import { stretched } from '../../scripts/time-limit';
import { containers } from './support/containers';
import { Deployment, Outputs } from './support/deployment';
import { brokersOf, LocalCluster } from './support/local-cluster';
import { ask, membersOf, NodeDescription, statusFor } from './support/management';
import { stopInOrder } from './support/orderly-stop';
import { joinLines } from './support/terraform-output';
import { connect, drain, hold, publish } from './support/traffic';
import { frugalImages } from './support/test-images';

const PREFIX = 'e2e-c';
const BROKERS = brokersOf(PREFIX);
const MESSAGES = 20_000;

const deployment = new Deployment({
  prefix: PREFIX,
  subnet: '172.30.10.0/24',
  rabbitmqImage: frugalImages().rabbitmq,
});
let outputs: Outputs;
let local: LocalCluster;

async function start(proxy: string): Promise<void> {
  await must('docker', 'start', proxy);
  await eventually(`${proxy} runs again`, 30, async () =>
    (await run('docker', ['exec', proxy, '/opt/brokers/bin/proxy-ready'])).code === 0 ? true : undefined,
  );
}

async function reset(): Promise<Connection> {
  const connection = connect(outputs);
  await connection.queuePurge('orders');
  return connection;
}

beforeAll(async () => {
  await deployment.mustApply();
  outputs = await deployment.outputs();
  local = new LocalCluster(PREFIX, outputs);
});

afterAll(async () => {
  await deployment.remove();
});

describe('a three-node cluster behind a proxy pair', () => {
  it('is one cluster: each node sees all three, without alarm or partition', async () => {
    expect(outputs.management_urls).toHaveLength(3);
    for (const url of outputs.management_urls) {
      // Each node reports its alarms to the others every 5 s.
      const nodes = await eventually('figures of all nodes', 20, async () => {
        const found = await ask<Partial<NodeDescription>[]>(outputs, url, '/api/nodes');
        return found.every(({ mem_alarm: told }) => told !== undefined) ? found : undefined;
      });
      expect(nodes.map(({ name }) => name).sort()).toEqual(BROKERS.map((host) => `rabbit@${host}`));
      for (const node of nodes) {
        expect(node).toMatchObject({
          running: true,
          mem_alarm: false,
          disk_free_alarm: false,
          partitions: [],
        });
      }
    }
  });

  it('lets the administrator in and not guest', async () => {
    for (const url of outputs.management_urls) {
      expect(await statusFor(url, outputs.administrator_name, outputs.administrator_password)).toBe(200);
      expect(await statusFor(url, outputs.administrator_name, 'wrong')).toBe(401);
      expect(await statusFor(url, 'guest', 'guest')).toBe(401);
    }
  });

  it('shows the statistics page only with its password', async () => {
    const page = (password: string): Promise<Response> =>
      fetch(outputs.statistics_url, {
        headers: {
          authorization: `Basic ${Buffer.from(`${outputs.statistics_name}:${password}`).toString('base64')}`,
        },
      });
    expect((await page(outputs.statistics_password)).status).toBe(200);
    expect((await page('admin')).status).toBe(401);
  });

  it('has a queue member on every node, also of a queue declared at the first boot', async () => {
    expect(membersOf(await local.queue('orders'))).toEqual(BROKERS.map((host) => `rabbit@${host}`));
  });

  it.each([{}, { 'x-queue-type': 'classic' }] as const)(
    'lets an application declare a queue that it has, as frameworks do: %j',
    async (type) => {
      const connection = connect(outputs);
      const declared = await connection.queueDeclare({ queue: 'orders', durable: true, arguments: type });
      await connection.close();
      expect(declared).toMatchObject({ queue: 'orders', messageCount: 0 });
    },
  );

  it('loses no confirmed message when a broker and later the proxy with the address are killed', async () => {
    const connection = await reset();
    const leader = (await local.queue('orders')).leader.replace('rabbit@', '');
    const proxy = await local.holder();
    // This consumer's connection dies with the leader's node, and it never acknowledges the messages it
    // holds.
    const busy = connect({ ...outputs, amqp_endpoint: `${await addressOf(leader)}:5672` });
    const held = hold(busy, 'orders', 100);
    const published = await publish(
      connection,
      'orders',
      MESSAGES,
      new Map([
        [5000, { mark: `broker ${leader}`, act: () => must('docker', 'kill', '--signal', 'KILL', leader) }],
        [12_000, { mark: `proxy ${proxy}`, act: () => must('docker', 'kill', '--signal', 'KILL', proxy) }],
      ]),
    );
    const consumed = await drain(connection, 'orders', MESSAGES, 30);
    expect(held.size).toBe(100);
    busy.unsafeDestroy();
    await connection.close();
    await must('docker', 'start', leader);
    await start(proxy);

    const lost = published.confirmed.filter((id) => !consumed.has(id));
    const duplicates = [...consumed.values()].reduce((sum, count) => sum + count - 1, 0);
    for (const [mark, gap] of published.outages)
      console.log(`killed ${mark}: publisher waited ${gap.toFixed(0)} ms`);
    console.log(
      `${published.confirmed.length} confirmed, ${lost.length} lost, ${duplicates} duplicates, ${published.retried} sent again`,
    );
    expect(published.confirmed).toHaveLength(MESSAGES);
    expect(new Set(published.confirmed).size).toBe(MESSAGES);
    expect(lost).toEqual([]);
    expect([...published.outages.keys()]).toEqual([`broker ${leader}`, `proxy ${proxy}`]);
    await local.whole('orders');
  });
});

describe('cdktf output', () => {
  it('writes all outputs into a file, the sensitive ones where that is asked for', async () => {
    const file = join(deployment.directory, 'outputs.json');
    const options = ['--outputs-file', file, '--outputs-file-include-sensitive-outputs'];
    const { code } = await deployment.cdktf('output', 'local', ...options);
    const written: unknown = JSON.parse(readFileSync(file, 'utf8'));
    rmSync(file);
    expect(code).toBe(0);
    expect(written).toEqual({ local: outputs });
    expect(outputs.administrator_password).toMatch(/^.{20,}$/);
  });
});

describe('cdktf diff', () => {
  it('shows no changes right after a deploy', async () => {
    const diff = await deployment.diff();
    expect(diff.code).toBe(0);
    expect(diff.output).toContain('No changes. Your infrastructure matches the configuration.');
  });

  it('shows a queue more as one changed text, for all brokers together', async () => {
    deployment.change({ queues: ['orders', 'payments'] });
    const { output } = await deployment.plan();
    deployment.change({ queues: ['orders'] });
    expect(output.match(/^ +\+ .*queue payments in \//gm), output).toHaveLength(1);
    expect(output).toContain('Plan: 2 to add, 0 to change, 2 to destroy.');
  });

  it('shows a changed idle timeout as its line of haproxy.cfg, and applying it restarts nothing', async () => {
    const before = await containers(BROKERS);
    const started = await must('docker', 'inspect', '--format', '{{.State.StartedAt}}', `${PREFIX}-proxy-1`);
    deployment.change({ idleTimeoutSeconds: 7201 });
    const diff = await deployment.plan();
    expect(diff.output).toMatch(/timeout client +\S+" -> " +timeout client +7201s"/);

    await deployment.mustApply();
    const config = await must('docker', 'exec', `${PREFIX}-proxy-1`, 'cat', '/etc/haproxy/haproxy.cfg');
    expect(config).toMatch(/timeout client +7201s/);
    expect(await must('docker', 'inspect', '--format', '{{.State.StartedAt}}', `${PREFIX}-proxy-1`)).toBe(
      started,
    );
    expect(await containers(BROKERS)).toEqual(before);
  });
});

describe('a configuration that brokers do not take', () => {
  it('is rejected with their reason before anything is stopped or put in place', async () => {
    const before = await containers(BROKERS);
    deployment.change({ userLines: ['log.consle.level = info'] });
    const { code, output } = await deployment.apply();
    expect(code).not.toBe(0);
    expect(joinLines(output)).toContain(
      `${PREFIX}-rabbitmq-1: rabbitmq rejects its configuration: You've tried to set log.consle.level, but there is no ` +
        'setting with that name.',
    );
    expect(joinLines(output)).toMatch(
      /\(also on \S+-2, \S+-3\) To see the state .* then run: npx cdktf deploy \S+ /,
    );
    expect(await containers(BROKERS)).toEqual(before);
    const conf = await must(
      'docker',
      'exec',
      `${PREFIX}-rabbitmq-1`,
      'cat',
      '/etc/rabbitmq/conf.d/zz-90-user.conf',
    );
    expect(conf).not.toContain('consle');
    // The next deploy reverts the bad line.
    deployment.change({ userLines: undefined as never });
  });
});

describe('npm run cdktf -- diff', () => {
  it('removes its saved plan, which has the secrets', async () => {
    const diff = await run('npm', ['run', '--silent', 'cdktf', '--', 'diff', 'local'], { cwd: ROOT });
    expect(diff.code, diff.output).toBe(0);
    const synthesised = readdirSync(join(ROOT, 'cdktf.out/stacks/local'));
    expect([synthesised.includes('cdk.tf.json'), synthesised.includes('plan')]).toEqual([true, false]);
  });
});

describe('a node that is about to be stopped', () => {
  const script = (host: string, name: string, ...args: string[]) =>
    run('docker', ['exec', host, '/opt/brokers/bin/rabbitmq-node', name, ...args]);
  const member = (action: string, host: string) => evaluate(host, `sys:${action}('%2F_orders').`);

  it('waits for members on other nodes that are behind or not up, and is itself again after a drain', async () => {
    const connection = await reset();
    const leader = (await local.queue('orders')).leader.replace('rabbit@', '');
    const [late = '', other = ''] = BROKERS.filter((host) => host !== leader);
    expect(await script(other, 'may-stop')).toMatchObject({ code: 0, output: '' });

    await member('suspend', late);
    await publish(connection, 'orders', 100);
    expect(await script(other, 'may-stop')).toMatchObject({
      code: 75,
      output: 'queue orders in vhost / would wait for a member on another node that still catches up\n',
    });
    await member('resume', late);
    expect(await script(other, 'may-stop')).toMatchObject({ code: 0, output: '' });

    expect(await script(late, 'drain')).toMatchObject({ code: 0, output: '' });
    expect(await script(late, 'ready', '--explain')).toMatchObject({ code: 77 });
    expect(await script(other, 'ready', '--explain')).toMatchObject({ code: 0, output: '' });
    expect(await script(late, 'may-stop')).toMatchObject({ code: 0 });
    await must('docker', 'stop', '--time', '60', late);
    const { code, output } = await script(other, 'may-stop');
    expect(code).toBe(75);
    expect(output).toContain('would lose its majority');
    expect((await script(other, 'ready')).code).toBe(1);
    expect(await script(other, 'ready', '--without', late)).toMatchObject({ code: 0, output: '' });

    await must('docker', 'start', late);
    for (const host of [late, other]) {
      expect(await script(host, 'ready', '--wait', '60')).toMatchObject({ code: 0, output: '' });
    }
    expect(await script(other, 'settle')).toMatchObject({ code: 0, output: '' });
    await connection.close();
    await local.whole('orders');
  });
});

describe('a cluster whose nodes were all stopped', () => {
  it('comes back by itself with its messages, those as well that it has not confirmed', async () => {
    const connection = await reset();
    const { confirmed } = await publish(connection, 'orders', 500);
    const type = { 'x-queue-type': 'classic' } as const;
    await connection.queueDeclare({ queue: 'unconfirmed', durable: true, arguments: type });
    const channel = await connection.acquire();
    const message = { routingKey: 'unconfirmed', durable: true };
    for (let id = 0; id < MESSAGES; id++) await channel.basicPublish(message, { id });
    // The queue may be on another node, where some messages are counted only after it has replied.
    await eventually('the queue has all messages', 20, async () => {
      const { messageCount } = await channel.queueDeclare({ queue: 'unconfirmed', passive: true });
      return messageCount === MESSAGES ? true : undefined;
    });
    await channel.close();
    await connection.close();
    await stopInOrder(BROKERS);
    await must('docker', 'start', ...BROKERS);
    await local.whole('orders');
    const again = connect(outputs);
    const consumed = await drain(again, 'orders', confirmed.length);
    expect([...consumed.keys()].sort((a, b) => a - b)).toEqual([...confirmed].sort((a, b) => a - b));
    const kept = await again.queueDeclare({ queue: 'unconfirmed', passive: true });
    await again.close();
    expect(kept.messageCount).toBe(MESSAGES);
  });
});

describe('streams with one replica', () => {
  const STREAMS = Array.from({ length: 40 }, (_, index) => `log-${index}`);
  const LENGTH = 20;
  const [survivor = '', ...joining] = BROKERS;
  const forEachStream = (expression: string): Promise<string> =>
    evaluate(survivor, `lists:usort([${expression} || Q <- rabbit_amqqueue:list_by_type(stream)]).`);
  const awaitReplicas = (count: number): Promise<true> =>
    eventually(`${count} replicas of each stream`, 60, async () => {
      const counts = await forEachStream(
        'length(proplists:get_value(members, rabbit_amqqueue:info(Q, [members])))',
      );
      return counts === `[${count}]` || undefined;
    });

  it('keep their messages when two empty nodes add replicas at the same time', async () => {
    const connection = connect({ ...outputs, amqp_endpoint: await endpointOf(survivor) });
    // With x-initial-cluster-size 1 they would never grow, so they shrink as they do in a recovery.
    const type = { 'x-queue-type': 'stream', 'x-queue-leader-locator': 'client-local' } as const;
    for (const queue of STREAMS) await connection.queueDeclare({ queue, durable: true, arguments: type });
    for (const [index, host] of joining.entries()) {
      await forEachStream(
        `ok = rabbit_stream_queue:delete_replica(<<"/">>, element(4, amqqueue:get_name(Q)), 'rabbit@${host}')`,
      );
      await awaitReplicas(joining.length - index);
    }
    for (const queue of STREAMS) await publish(connection, queue, LENGTH);

    // A node that rejoins also repeats this action until it succeeds.
    const addReplicas = (host: string): Promise<string> =>
      eventually(`replicas on ${host}`, 300, () =>
        must(
          'docker',
          'exec',
          host,
          '/opt/brokers/bin/rabbitmq-node',
          'streams',
          `rabbit@${survivor}`,
          `rabbit@${host}`,
        ),
      );
    await Promise.all(joining.map(addReplicas));
    await awaitReplicas(BROKERS.length);

    const readers = STREAMS.map((queue) => {
      const ids = new Set<string | undefined>();
      const options = {
        queue,
        queueOptions: { passive: true },
        qos: { prefetchCount: LENGTH },
        arguments: { 'x-stream-offset': 'first' },
      };
      const consumer = connection.createConsumer(options, ({ messageId }) => {
        ids.add(messageId);
      });
      // The consumer subscribes again if its stream is still electing a leader.
      consumer.on('error', () => undefined);
      return { queue, ids, consumer };
    });
    const listIncomplete = (): string[] =>
      readers.filter(({ ids }) => ids.size < LENGTH).map(({ queue }) => queue);
    await expect.poll(listIncomplete, { timeout: stretched(30_000) }).toEqual([]);
    await Promise.all(readers.map(({ consumer }) => consumer.close()));
    await connection.close();
  });
});

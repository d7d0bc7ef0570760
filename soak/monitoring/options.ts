/** Tests the options of the manual's page on monitoring, with values that all differ. */
import { once } from 'node:events';
import { createServer, request, Server } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Connection } from 'rabbitmq-client';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { MonitoredShop } from '../../test/e2e/apps/monitored-shop';
import { openDashboard } from '../../test/e2e/monitoring/dashboard';
import { apart, hold } from '../../test/e2e/monitoring/faults';
import { Alert, MonitoringHost } from '../../test/e2e/monitoring/monitoring-host';
import { Overview } from '../../test/e2e/monitoring/overview';
import { Robots } from '../../test/e2e/monitoring/robot';
import { evaluate } from '../../test/e2e/support/broker';
import { Deployment } from '../../test/e2e/support/deployment';
import { Prometheus } from './prometheus';

const CLUSTER = 'shop-orders';
const [FIRST, SECOND, THIRD] = [`${CLUSTER}-1`, `${CLUSTER}-2`, `${CLUSTER}-3`];
const BOTS = ['dingtalk', 'feishu', 'wecom', 'slack'] as const;
const PROXY = { host: '127.0.0.1', port: 28_429, path: '/brokers' };
const EXTERNAL_URL = `http://${PROXY.host}:${PROXY.port}${PROXY.path}`;
const WAIT = { timeout: 240_000, interval: 3000 };
const DAY_MILLISECONDS = 86_400_000;

let stack: Deployment<MonitoredShop>;
let monitoring: MonitoringHost;
let prometheus: Prometheus;
let robots: Robots;

/** Connects to one broker until the end of the test. */
async function connectTo(number: number, vhost = '/'): Promise<Connection> {
  const outputs = await stack.outputs();
  const { hostname } = new URL(outputs.management_urls[number - 1] ?? '');
  const login = { username: outputs.administrator_name, password: outputs.administrator_password };
  const connection = new Connection({ hostname, vhost, ...login }).on('error', () => undefined);
  onTestFinished(() => {
    connection.unsafeDestroy();
  });
  return connection;
}

/** @param properties a message with `expiration` becomes a dead letter */
async function fill(connection: Connection, queue: string, count: number, properties = {}): Promise<void> {
  const channel = await connection.acquire();
  await channel.confirmSelect();
  const envelope = { routingKey: queue, ...properties };
  await Promise.all(Array.from({ length: count }, () => channel.basicPublish(envelope, '')));
  await channel.close();
}

async function moveLeader(queue: string, host: string): Promise<void> {
  const find = `{ok, Queue} = rabbit_amqqueue:lookup({resource, <<"/">>, queue, <<"${queue}">>})`;
  const move = `rabbit_quorum_queue:transfer_leadership(Queue, 'rabbit@${host}')`;
  await expect
    .poll(() => evaluate(host, `${find}, ${move}, element(2, amqqueue:get_pid(Queue)).`), WAIT)
    .toContain(host);
}

/** Waits until vmalert and Prometheus both fire exactly these alerts about thresholds. */
async function expectAlerts(...summaries: readonly string[]): Promise<void> {
  const summariesOf = (alerts: readonly Alert[]): unknown[] =>
    alerts
      .filter(({ name }) => ['QueueBacklog', 'QueueDeadLetters', 'TooManyChannels'].includes(name))
      .map(({ annotations }) => annotations['summary'])
      .sort();
  for (const evaluator of [monitoring, prometheus])
    await expect.poll(async () => summariesOf(await evaluator.firing()), WAIT).toEqual([...summaries].sort());
}

/** Forwards the requests below `PROXY.path` to `pages`, without that prefix. */
async function startProxy(pages: string): Promise<Server> {
  const server = createServer((incoming, response) => {
    const { url = '', method, headers } = incoming;
    if (!url.startsWith(`${PROXY.path}/`)) return void response.writeHead(404).end();
    const forwarded = request(
      `http://${pages}${url.slice(PROXY.path.length)}`,
      { method, headers },
      (answer) => answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
    );
    incoming.pipe(forwarded.on('error', () => response.destroy()));
  });
  await once(server.listen(PROXY.port, PROXY.host), 'listening');
  return server;
}

export function describeOptions(deployment: Deployment<MonitoredShop>): void {
  describe('the options of monitoring', () => {
    beforeAll(async () => {
      [stack, monitoring] = [deployment, new MonitoringHost(deployment)];
      const { prefix, subnet, scraper } = stack.settings;
      robots = await Robots.listen(subnet.replace(/0\/24$/, '1'));
      for (const kind of BOTS) stack.environment[`TF_VAR_${kind}_url`] = robots.url(kind);
      stack.environment['TF_VAR_bot_secret'] = robots.secret;
      await stack.outputOf({ externalUrl: `${EXTERNAL_URL}/`, notifies: true, language: 'en' });
      await monitoring.calm();
      prometheus = await Prometheus.start(stack, prefix, scraper);
    });
    afterAll(() => {
      robots.close();
    });

    it('export targets that a Prometheus scrapes, and rules that it evaluates', async () => {
      await expect.poll(() => prometheus.health(), WAIT).toEqual({ targets: ['up'], rules: ['ok'] });
      expect(await prometheus.firing()).toEqual([]);
    });

    it('mention people in a message whose link works through a proxy with a path', async () => {
      const proxy = await startProxy(stack.settings.pages);
      onTestFinished(() => {
        proxy.close().closeAllConnections();
      });
      await stack.succeeds('alerts', '--test');
      const [dingtalk, feishu, wecom, slack] = BOTS.map((kind) => robots.taken(kind).at(-1));
      expect(dingtalk?.body['at']).toEqual({
        isAtAll: false,
        atMobiles: ['13800000000'],
        atUserIds: ['ann'],
      });
      expect(feishu?.text).toMatch(/\n<at user_id="ou_bob"><\/at>$/);
      expect(wecom?.body['text']).toMatchObject({ mentioned_list: ['cai', '@all'] });
      expect(slack?.text).toMatch(/\n<@U04DAN> <!channel>$/);
      const [, url = ''] = /^Overview: (.*)/m.exec(wecom?.text ?? '') ?? [];
      expect(url).toBe(`${EXTERNAL_URL}/vmalert/overview`);
      const overview = await Overview.open({ ...(await monitoring.access()), url });
      await overview.expectText('All clusters are healthy');
      await overview.page.waitForResponse((response) => response.url() === url && response.ok());
      await overview.sectionOf(CLUSTER).getByText('Charts').click();
      await overview.sectionOf(CLUSTER).getByText('Network (KiB/s)').click();
      await overview.page.locator('.vm-legend-item').nth(5).waitFor();
      expect(overview.page.url()).toContain(`${EXTERNAL_URL}/`);
    });

    it('keep metrics for the 3 days of retentionDays', async () => {
      const { url, username, password } = await monitoring.access();
      const body = [2, 4]
        .map((days) => `aged{days="${days}"} 1 ${Date.now() - days * DAY_MILLISECONDS}\n`)
        .join('');
      const headers = { authorization: `Basic ${btoa(`${username}:${password}`)}` };
      await fetch(new URL('/api/v1/import/prometheus', url), { method: 'POST', headers, body });
      const kept = async (): Promise<unknown> =>
        (await monitoring.query('last_over_time(aged[5d])')).map(({ labels }) => labels['days']);
      await expect.poll(kept, WAIT).toEqual(['2']);
    });

    thresholdSteps();
  });
}

function thresholdSteps(): void {
  it("fire each queue's own alarm, also when its leader moves or is cut off", async () => {
    const [main, europe] = [await connectTo(1), await connectTo(1, 'eu')];
    await moveLeader('payments', SECOND);
    await moveLeader('payments.failed', THIRD);
    await fill(main, 'payments', 4, { expiration: '0' });
    await fill(main, 'refunds', 5, { expiration: '0' });
    for (const [queue, count] of Object.entries({ payments: 25, refunds: 29, mails: 7 }))
      await fill(main, queue, count);
    await fill(europe, 'payments', 39);
    const backlog = (queue: string, count: number): string =>
      `Queue ${queue} in vhost / holds ${count} messages`;
    const deadLetters = 'Queue payments.failed in vhost / holds 4 dead letters';
    await expectAlerts(backlog('payments', 25), backlog('mails', 7), deadLetters);

    // The previous leader must neither add its count nor keep it.
    await moveLeader('payments', THIRD);
    await moveLeader('payments.failed', SECOND);
    await main.queuePurge('payments');
    await fill(main, 'payments', 21);
    await expectAlerts(backlog('payments', 21), backlog('mails', 7), deadLetters);
    const told = robots.taken('slack').filter(({ text }) => text.includes('Queue payments '));
    expect(told.map(({ text }) => /RESOLVED|<!channel>/.test(text))).toEqual([false]);

    const heal = await hold(apart([THIRD], [FIRST, SECOND]));
    await moveLeader('payments', FIRST);
    await main.queuePurge('payments');
    await fill(main, 'payments', 20);
    await main.queuePurge('payments.failed');
    await expectAlerts(backlog('payments', 20), backlog('mails', 7));
    await heal();
    for (const queue of ['payments', 'refunds', 'refunds.failed', 'mails']) await main.queuePurge(queue);
    await europe.queuePurge('payments');
    await expectAlerts();
  });

  it("fire the manual's threshold and alert, and draw its panel", async () => {
    const [first, second] = [await connectTo(1), await connectTo(2)];
    const backlogs = { orders: 10_000, 'orders.eu': 10_001, 'orders.us': 9999, 'old-orders': 10_002 };
    for (const [queue, count] of Object.entries(backlogs)) {
      const connection = queue === 'orders' ? first : second;
      await connection.queueDeclare({ queue, durable: true, arguments: { 'x-queue-type': 'classic' } });
      await fill(connection, queue, count);
    }
    // A connection has at most 2,047 channels.
    const crowd = await Promise.all([3, 3, 3].map((number) => connectTo(number)));
    for (const connection of crowd) for (let count = 0; count < 1667; count += 1) await connection.acquire();
    await expectAlerts(
      'Queue orders in vhost / holds 10000 messages',
      'Queue orders.eu in vhost / holds 10001 messages',
      `${THIRD} has 5001 channels`,
    );
    const panels = await openDashboard(await monitoring.access(), CLUSTER, join(tmpdir(), 'own-panel.png'));
    expect(panels.find(({ title }) => title === 'Channels')?.legend).toEqual(
      [FIRST, SECOND, THIRD].map((host): unknown => expect.stringContaining(host)),
    );
    for (const connection of crowd) connection.unsafeDestroy();
    for (const queue of Object.keys(backlogs)) await first.queueDelete(queue);
    await expectAlerts();
  });
}

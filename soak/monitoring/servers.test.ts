// Tests monitoring that shares three servers with its clusters, and whose receivers have a private CA.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { issueServerCertificate } from '../../lib/command/certificates/issue';
import { OVERVIEW } from '../../lib/monitoring/paths';
import { Servers } from '../../simulator/lib';
import { MonitoredServers } from '../../test/e2e/apps/monitored-servers';
import { MonitoringHost } from '../../test/e2e/monitoring/monitoring-host';
import { Overview } from '../../test/e2e/monitoring/overview';
import { Robots } from '../../test/e2e/monitoring/robot';
import { Deployment } from '../../test/e2e/support/deployment';
import { open } from '../../test/e2e/traffic/rabbitmq';

const WAIT = { timeout: 180_000, interval: 2000 };
const PER_SECOND = 20;

const folder = mkdtempSync(join(tmpdir(), 'brokers-monitored-servers-'));
let servers: Servers;
let robots: Robots;
let stack: Deployment<MonitoredServers>;
let monitoring: MonitoringHost;

beforeAll(async () => {
  servers = await Servers.start('e2e-servers-monitoring', '172.25.77.0/24');
  const [gateway, floatingAddress] = [servers.network.addressAt(1), servers.network.addressAt(100)];
  const issued = issueServerCertificate({ folder, name: 'receivers', hosts: [gateway] });
  const tls = { key: readFileSync(issued.key), cert: readFileSync(issued.certificate) };
  robots = await Robots.listen(gateway, 0, tls);
  stack = new Deployment<MonitoredServers>(
    {
      // No container on the local engine has this prefix, so the cleanup does not remove the machines.
      prefix: 'e2e-elsewhere',
      servers: { machines: servers.logins, sshConfig: servers.sshConfig },
      floatingAddress,
      authority: readFileSync(issued.authority.certificate, 'utf8'),
    },
    'monitored-servers',
  );
  stack.environment = {
    TF_VAR_webhook_url: robots.url('webhook'),
    TF_VAR_heartbeat_url: robots.url('heartbeat'),
  };
  monitoring = new MonitoringHost(stack);
  await stack.mustApply();
});

afterAll(async () => {
  robots.close();
  await servers.remove();
  await stack.remove();
  rmSync(folder, { recursive: true });
});

async function openOverview(): Promise<Overview> {
  const access = await monitoring.access();
  return Overview.open({ ...access, url: new URL(OVERVIEW, access.url).href });
}

async function expectNoAlertSoFar(): Promise<void> {
  await monitoring.calm();
  await monitoring.sendsAlerts();
  expect(await monitoring.query('count_over_time(ALERTS{alertstate="firing",role!=""}[1h])')).toEqual([]);
  expect(robots.taken('webhook')).toEqual([]);
}

/** Leaves 1,234 messages in a queue and 56 in a stream. Then two queues get each message, for 3 consumers. */
async function startTraffic(): Promise<void> {
  const connection = open(await stack.outputs(), 30_000);
  const publisher = connection.createPublisher({ confirm: true });
  for (const [routingKey, length] of Object.entries({ waiting: 1234, history: 56 }))
    await Promise.all(Array.from({ length }, () => publisher.send({ routingKey, durable: true }, 'kept')));
  const consumers = ['billing', 'billing', 'shipping'].map((queue) =>
    connection.createConsumer({ queue, queueOptions: { passive: true } }, () => undefined),
  );
  const stop = new AbortController();
  const sending = (async () => {
    const sent: Promise<void>[] = [];
    for (let due = Date.now(); !stop.signal.aborted; due += 1000 / PER_SECOND) {
      await sleep(Math.max(0, due - Date.now()));
      sent.push(publisher.send({ exchange: 'events' }, 'event'));
    }
    await Promise.all(sent);
  })();
  onTestFinished(async () => {
    stop.abort();
    await sending;
    for (const each of [publisher, ...consumers, connection]) await each.close();
  });
}

it('sends its heartbeat, and no alert, after the first deploy', async () => {
  await expectNoAlertSoFar();
  await expect.poll(() => robots.taken('heartbeat').length, WAIT).toBeGreaterThan(0);
});

it('sends no alert for a cluster that is added', async () => {
  await stack.outputOf({ hasCache: true });
  await expect.poll(() => monitoring.query('up{cluster="cache"}'), WAIT).not.toEqual([]);
  await expectNoAlertSoFar();
});

it('shows the rates, the backlog, the consumers and the holder of the VIP', async () => {
  await startTraffic();
  const overview = await openOverview();
  const holds = `ip -oneline address | grep -c ' ${stack.settings.floatingAddress}/' || :`;
  const counts = await Promise.all(servers.machines.map((each) => each.execOrThrow(holds)));
  const holder = `front-${counts.map(Number).indexOf(1) + 1} ${stack.settings.floatingAddress}`;
  await expect
    .poll(() => overview.readRow('orders'), WAIT)
    .toEqual(['Healthy', `${PER_SECOND}/s`, `${2 * PER_SECOND}/s`, '1,234', '3', holder]);
  expect(await overview.readRow('cache')).toEqual(['Healthy', 'Not measured', 'No VIP']);
  await overview.expectText('Check its consumers with rabbitmqctl list_queues', 'orders');
  await overview.expectToFit('overview-figures');
  await overview.page.getByText('Dashboards').click();
  await overview.page.locator('.vm-legend-item').first().waitFor();
  expect(await overview.page.locator('.vm-predefined-panels-tabs__tab').allTextContents()).toEqual([
    ...['cache', 'orders', 'front', 'monitoring', 'States'],
  ]);
});

it('reports two stopped brokers as one outage, without a link to a file', async () => {
  for (const [index, machine] of servers.machines.entries())
    if (index > 0) await machine.execOrThrow(`systemctl stop local.orders-${index + 1}.rabbitmq.service`);
  const readMessages = (): string => robots.taken('webhook').reduce((all, { text }) => `${all}${text}\n`, '');
  await expect
    .poll(readMessages, WAIT)
    .toContain('orders is out of service: too few servers are running: 1 of 3');
  expect(readMessages()).not.toContain('node_modules');
  const overview = await openOverview();
  await overview.expectText('Out of service', 'front');
  await overview.expectText('RabbitMQ needs a majority', 'orders');
  expect(await overview.page.locator('h1').innerText()).toBe('orders is out of service');
  expect(await overview.readRow('orders')).toContain('No data');
  await overview.expectToFit('overview-servers');
});

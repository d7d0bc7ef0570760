// Tests the overview page in Chromium. The READMEs show its screenshots of the outages, which were taken with
// the fonts Inter and Noto Sans CJK installed.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished, afterAll } from 'vitest';
import { OVERVIEW } from '../../lib/monitoring/paths';
import { must } from '../../scripts/command';
import { ROOT } from '../../scripts/load';
import { MonitoredShop } from '../../test/e2e/apps/monitored-shop';
import { MonitoringHost } from '../../test/e2e/monitoring/monitoring-host';
import { Overview } from '../../test/e2e/monitoring/overview';
import { Hosts } from '../../test/e2e/recovery/hosts';
import { Deployment } from '../../test/e2e/support/deployment';
import { describeOptions } from './options';

const ORDERS = 'shop-orders';
const pages = '127.0.0.1:28428';
const backupTo = mkdtempSync(join(tmpdir(), 'brokers-overview-'));
const stack = new Deployment<MonitoredShop>(
  { prefix: 'shop', subnet: '172.29.189.0/24', language: 'en', backupTo, pages, scraper: '172.29.189.200' },
  'monitored-shop',
);
const monitoring = new MonitoringHost(stack);
let ownsPrefix = false;

beforeAll(async () => {
  // Unlike `e2e-`, this prefix may belong to somebody's own containers.
  expect(await stack.leftovers(), 'Docker objects whose names begin with shop-').toEqual([]);
  ownsPrefix = true;
  await stack.mustApply();
  await stack.succeeds('backup', 'now');
});
afterAll(async () => {
  if (ownsPrefix) await stack.remove();
  rmSync(backupTo, { recursive: true });
});

async function open(): Promise<Overview> {
  return Overview.open({ ...(await monitoring.access()), url: `http://${pages}${OVERVIEW}` });
}

/** Copies the cluster's first command, and runs it in a shell. Resolves to its output. */
async function runCommand(overview: Overview): Promise<string> {
  const command = await overview.copyCommand(ORDERS);
  const main = join(ROOT, 'dist/lib/command/main.js');
  return (await stack.run('sh', '-c', command.replace(/^npx cdktf-brokers /, 'node "$0" '), main)).output;
}

async function manage(method: string, path: readonly string[], body = {}): Promise<void> {
  const outputs = await stack.outputs();
  const authorization = `Basic ${btoa(`${outputs.administrator_name}:${outputs.administrator_password}`)}`;
  const url = new URL(`/api/${path.map(encodeURIComponent).join('/')}`, outputs.management_urls[0]);
  const response = await fetch(url, { method, headers: { authorization }, body: JSON.stringify(body) });
  expect(response.ok, await response.text()).toBe(true);
}

describe('the overview', () => {
  it("shows a client's names as text, with a command that works", async () => {
    const [vhost, queue] = [`it's  "$HOME"`, `<b>订单</b>&amp;${'x'.repeat(100)}`];
    await manage('PUT', ['vhosts', vhost]);
    onTestFinished(() => manage('DELETE', ['vhosts', vhost]));
    await manage('PUT', ['queues', vhost, queue], { durable: true });
    const message = { routing_key: queue, payload: '', payload_encoding: 'string', properties: {} };
    await manage('POST', ['exchanges', vhost, 'amq.default', 'publish'], message);
    const overview = await open();
    await overview.expectText(queue, ORDERS);
    await overview.expectText('All clusters are healthy, but alerts are firing');
    await overview.expectToFit('overview-warning');
    expect(await runCommand(overview)).toContain(queue);
  });

  it("needs the login, links to charts, and leaves vmalert's pages in place", async () => {
    expect((await fetch(`http://${pages}${OVERVIEW}`)).status).toBe(401);
    const overview = await open();
    const { page } = overview;
    for (const link of await page.locator('details a').all()) {
      const queries = new URLSearchParams((await link.getAttribute('href'))?.split('?')[1]);
      for (const query of queries.values()) await monitoring.query(query);
    }
    await overview.sectionOf(ORDERS).getByText('Charts').click();
    await overview.sectionOf(ORDERS).getByText('Network (KiB/s)').click();
    await page.locator('.vm-legend-item').nth(5).waitFor();
    for (const path of ['/vmalert/groups', '/api/v1/rules', '/vmalert/api/v1/alerts'])
      expect(await (await page.request.get(`http://${pages}${path}`)).text()).toContain('Heartbeat');
  });

  it.each([
    ['vmalert', 'vmalert does not answer'],
    ['alertmanager', 'Alertmanager does not answer'],
    ['victoria-metrics', 'The monitoring host does not answer'],
  ])('is stale while %s hangs, and recovers by itself', async (service, reason) => {
    const overview = await open();
    await overview.expectText('Healthy', ORDERS);
    await must('docker', 'pause', `shop-monitoring-1-${service}`);
    try {
      await overview.expectText(reason);
      expect(await overview.page.locator('main').innerText()).not.toMatch(/healthy/i);
      await overview.expectToFit(`overview-${service}`);
    } finally {
      await must('docker', 'unpause', `shop-monitoring-1-${service}`);
    }
    await overview.expectText('Healthy', ORDERS);
  });

  it.each([
    ['en', /All clusters are healthy\n/, 'Out of service', 'does not answer', /Last backup: \d+ \w+ ago/],
    ['zh', /所有集群均正常\n/, '服务不可用', '没有响应', /最近备份：\d+ \S+前/],
  ] as const)('shows an outage in the language %s', async (language, healthy, outage, silent, backup) => {
    await stack.outputOf({ language });
    const [overview, hosts] = [await open(), await Hosts.of(stack.directory, ORDERS)];
    const down = hosts.names.slice(1);
    await overview.expectText(healthy);
    await hosts.kill(...down);
    onTestFinished(() => hosts.start(down));
    for (const text of [outage, ...down.map((host) => `${host} ${silent}`), backup])
      await overview.expectText(text, ORDERS);
    await overview.expectText(outage, 'shop-front');
    await overview.expectToFit(`overview-${language}`);
    expect(await runCommand(overview)).toContain(`${ORDERS} is out of service`);
  });
});

describeOptions(stack);

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { issueServerCertificate } from '../../../lib/certificates/issue';
import { HostAlias } from '../../../lib/core/model/host';
import { eventually, must } from '../../../scripts/command';
import { MonitoredRabbitMq } from '../apps/monitored-rabbitmq';
import { diskAlarm } from '../checker/disk-alarm';
import { containers } from '../support/containers';
import { expectNoLoss, SteadyTraffic } from '../support/steady-traffic';
import { provideImages } from '../support/test-images';
import { Access } from '../support/traffic';
import { apart, hold, logFilesOf, logOf } from './faults';
import { Watched } from './watched';

const PREFIX = 'e2e-wmq';
const [CLUSTER, FRONT] = [`${PREFIX}-mq`, `${PREFIX}-front`];
const PUBLISHED = 25_771;
const VHOST = 'shop "east"';

interface Outputs extends Access {
  readonly brokers: readonly [HostAlias, HostAlias, HostAlias];
  readonly proxies: readonly [HostAlias, HostAlias];
}

const namesOf = (hosts: readonly HostAlias[]): string[] => hosts.map(({ name }) => name);

function evaluate({ name }: HostAlias, expression: string): Promise<string> {
  return must('docker', 'exec', name, '/opt/brokers/bin/rabbitmq-eval', `${expression}.`);
}

beforeAll(provideImages);

describe('a running cluster behind a pair', () => {
  const watched = new Watched<MonitoredRabbitMq>(
    { prefix: PREFIX, subnet: '172.29.171.0/24', published: PUBLISHED, isWatched: false },
    'monitored-rabbitmq',
  );
  let outputs: Outputs;
  let hosts: readonly string[];

  /** Sends through the published port, so that the forwarder and the pair are tried too. */
  const traffic = (): SteadyTraffic =>
    new SteadyTraffic({ ...outputs, amqp_endpoint: `127.0.0.1:${PUBLISHED}` }, 'orders');

  /** Expects that a deploy replaces each broker and proxy once, and that no confirmed message is lost. */
  async function expectOneRoll(isWatched: boolean): Promise<void> {
    const flowing = traffic();
    await flowing.goesOn();
    const told = await watched.toldOf({ isWatched });
    await expectNoLoss(isWatched ? 'watch' : 'no watch', flowing);
    const stops = hosts.map((host) => told.match(new RegExp(`^${host}\\b.*: (?:replaced|restarted)`, 'gm')));
    expect(
      stops.map((lines) => lines?.length),
      told,
    ).toEqual(hosts.map(() => 1));
  }

  async function management(method: string, path: string, body?: object): Promise<void> {
    const { brokers, administrator_name: name, administrator_password: password } = outputs;
    const response = await fetch(`http://${brokers[0].address}:15672/api/${path}`, {
      method,
      headers: { authorization: `Basic ${btoa(`${name}:${password}`)}`, 'content-type': 'application/json' },
      body: JSON.stringify(body ?? {}),
    });
    if (!response.ok) throw new Error(`${path}: ${await response.text()}`);
  }

  async function send(queue: string, count: number): Promise<void> {
    const message = { properties: {}, routing_key: queue, payload: 'x', payload_encoding: 'string' };
    for (let sent = 0; sent < count; sent++)
      await management('POST', `exchanges/${encodeURIComponent(VHOST)}/amq.default/publish`, message);
  }

  async function holders(): Promise<readonly string[]> {
    const address = ` ${outputs.amqp_endpoint.replace(/:.*/, '')}/`;
    const names = namesOf(outputs.proxies);
    const listings = await Promise.all(
      names.map((name) => must('docker', 'exec', `${name}-address-guard`, 'ip', '-o', 'address')),
    );
    return names.filter((_, index) => listings[index]?.includes(address));
  }

  beforeAll(async () => {
    await watched.mustApply();
    outputs = await watched.outputs();
    hosts = namesOf([...outputs.brokers, ...outputs.proxies]);
  });

  afterAll(() => watched.remove());

  it('gets watched in one roll, without a loss', () => expectOneRoll(true));

  it('has data in every panel, and no alert', async () => {
    const flowing = traffic();
    await watched.calm();
    for (const group of [CLUSTER, FRONT]) await watched.expectDashboard(group);
    await expectNoLoss('dashboards', flowing);
  });

  it('tells of a backlog and of dead letters, and takes a threshold without touching a broker', async () => {
    await send('stock', 20);
    await send('tiny', 5);
    expect((await watched.fires('QueueBacklog')).annotations['summary']).toBe(
      `Queue stock in vhost ${VHOST} holds 20 messages`,
    );
    expect((await watched.fires('QueueDeadLetters')).labels).toMatchObject({ queue: '失败 {a|b}' });
    const before = await containers(hosts);
    expect(await watched.toldOf({ backlog: 21 })).not.toContain(CLUSTER);
    expect(await containers(hosts)).toEqual(before);
    await management('DELETE', `queues/${[VHOST, '失败 {a|b}'].map(encodeURIComponent).join('/')}/contents`);
    await watched.calm();
  });

  it('tells of alarms, of a queue without a leader and of one that stalls', async () => {
    const [first, second, third] = outputs.brokers;
    const leader = await evaluate(first, "element(2, ra_leaderboard:lookup_leader('%2F_slow'))");
    const followers = outputs.brokers.filter(({ name }) => !leader.includes(name));
    const healDisk = await hold(diskAlarm(() => Promise.resolve(first.name)));
    await evaluate(second, 'vm_memory_monitor:set_vm_memory_high_watermark(0.01)');
    for (const host of [second, third])
      await evaluate(host, "ra:stop_server(quorum_queues, {'%2F_idle', node()})");
    for (const host of followers) await evaluate(host, "sys:suspend('%2F_slow')");
    await evaluate(
      first,
      `ra:pipeline_command({'%2F_slow', ${leader}}, rabbit_fifo:make_purge(), no_correlation, normal)`,
    );
    expect((await watched.fires('DiskAlarm')).labels).toMatchObject({ host: first.name });
    expect((await watched.fires('MemoryAlarm')).labels).toMatchObject({ host: second.name });
    expect((await watched.fires('QueueWithoutLeader')).labels).toMatchObject({ vhost: '/', queue: 'idle' });
    const stalled = await eventually('the stalled queue', 180, async () =>
      (await watched.firing()).find(
        ({ name, labels }) => name === 'QueueStalled' && labels['queue'] === 'slow',
      ),
    );
    expect(leader).toContain(stalled.labels['host']);
    await healDisk();
    await evaluate(second, 'vm_memory_monitor:set_vm_memory_high_watermark(0.6)');
    for (const host of followers) await evaluate(host, "sys:resume('%2F_slow')");
    for (const host of [second, third])
      await evaluate(host, "ra:restart_server(quorum_queues, {'%2F_idle', node()})");
    await watched.calm();
  });

  it('tells of a partition of the brokers, and of one of the proxies', async () => {
    const { brokers, proxies } = outputs;
    await hold(apart(brokers.slice(0, 1), brokers.slice(1)));
    await hold(apart([proxies[0]], [proxies[1]]));
    expect((await watched.fires('FloatingAddressHeldTwice')).labels).toMatchObject({ cluster: FRONT });
    expect((await watched.fires('NetworkPartition')).labels).toMatchObject({ cluster: CLUSTER });
    expect((await watched.firing()).map(({ name }) => name)).not.toContain('QueueWithoutLeader');
  });

  it('tells of proxies that reach no broker', async () => {
    const heal = await hold(apart(outputs.proxies, outputs.brokers));
    expect((await watched.fires('ListenerWithoutServer')).labels).toMatchObject({ proxy: 'amqp' });
    expect((await watched.fires('FloatingAddressNotHeld')).labels).toMatchObject({ role: 'clients' });
    await heal();
    await watched.calm();
  });

  it('moves the floating address off a killed proxy, whose network lives on', async () => {
    const flowing = traffic();
    await flowing.goesOn();
    const [holder = ''] = await holders();
    await must('docker', 'kill', holder);
    const others = namesOf(outputs.proxies).filter((name) => name !== holder);
    await expect.poll(holders, { timeout: 20_000 }).toEqual(others);
    await expectNoLoss('a killed proxy', flowing);
    expect((await watched.fires('ServiceDown')).labels).toMatchObject({ host: holder, service: 'proxy' });
    await must('docker', 'start', holder);
  });

  it('logs JSON, into no file, and tells no secret', async () => {
    const proxies = await Promise.all(namesOf(outputs.proxies).map(logOf));
    expect(proxies.flatMap(({ texts }) => texts)).toEqual([]);
    expect(proxies.flatMap(({ objects }) => objects)).toContainEqual(
      expect.objectContaining({ listener: 'amqp' }),
    );
    expect((await logOf(outputs.brokers[0].name)).objects).toContainEqual(
      expect.objectContaining({ level: 'info' }),
    );
    for (const host of hosts) expect(await logFilesOf(host)).toBe('');
    await watched.expectNoSecrets();
  });

  it('stops being watched in one roll, without a loss', async () => {
    await expectOneRoll(false);
    expect((await watched.leftovers()).filter((name) => /exporter|guard|\.network/.test(name))).toEqual([]);
  });
});

describe('a warren whose metrics are hard to find', () => {
  it('is scraped where the store is, and its standby is not down', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'brokers-warren-'));
    const { certificate, key } = issueServerCertificate({
      folder,
      name: 'mq',
      hosts: ['172.29.173.11', '172.29.173.12'],
    });
    const watched = new Watched<MonitoredRabbitMq>(
      { prefix: 'e2e-wwarren', subnet: '172.29.173.0/24', warren: { certificate, key } },
      'monitored-rabbitmq',
    );
    onTestFinished(async () => {
      await watched.remove();
      rmSync(folder, { recursive: true });
    });
    await watched.mustApply();
    const scraped = await eventually(
      'the queue',
      120,
      async () => (await watched.query('rabbitmq_detailed_queue_messages'))[0],
    );
    expect(scraped.labels).toMatchObject({ queue: 'orders' });
    await watched.awake();
    // Services get two minutes after their host has appeared.
    await eventually(
      'three minutes of scrapes',
      300,
      async () => (await watched.query('count_over_time(up{service="rabbitmq"}[5m]) >= 18'))[0],
    );
    expect(await watched.query('up{service="rabbitmq"} == 0')).toHaveLength(2);
    expect(await watched.firing()).toEqual([]);
    await watched.expectNoSecrets();
    const host = scraped.labels['host'] ?? '';
    await must('docker', 'kill', host);
    expect((await watched.fires('ServiceDown')).labels).toMatchObject({ host });
  });
});

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { eventually, must, run } from '../../../scripts/command';
import { loseState } from '../backup/saved';
import { diskAlarm } from '../checker/disk-alarm';
import { describeLifeCycle, LifeCycle } from '../contract/contract';
import { dockerSite } from '../contract/docker-site';
import { accessOf } from '../contract/rabbitmq';
import { IS_SOAK, soakStep, step } from '../contract/step';
import { apart, hold, logFilesOf } from '../monitoring/faults';
import { accepts, endpointOf, evaluate } from '../support/broker';
import { ask, membersOf, QueueDescription, statusFor, tell } from '../support/management';
import { expectMinorityAvoided } from '../support/minority';
import { announce, drain, open, publish } from '../support/traffic';
import { backupSteps } from './backup';
import { declareBadCertificateSteps } from './bad-certificates';
import { growthStep } from './growth';
import { kill, monitoringSteps } from './monitoring';
import { adviceSteps } from './rabbitmq-advice';
import { applicationSteps } from './rabbitmq-applications';
import { declareEverydaySteps } from './rabbitmq-everyday';
import { keptLimitStep } from './rabbitmq-kept';
import { keptPluginStep } from './rabbitmq-kept-plugins';
import { declareMemberSteps } from './rabbitmq-members';
import { recoveryStep } from './recovery';
import { rejectedChangeStep } from './rejected-change';
import { removalStep } from './removal';

const BIN = '/opt/brokers/bin';
const HAND_MADE = 'made by hand, 手工';
const SHOVEL = 'parameters/shovel/shop/away';
let life: LifeCycle;

const urlOfApi = async (): Promise<string> => `http://${(await life.cluster.addresses())[0]}:15672`;
const administrator = async () => accessOf(await life.cluster.loginOf());
const get = async <Answer>(path: string): Promise<Answer> =>
  ask<Answer>(await administrator(), await urlOfApi(), `/api/${path}`);
const change = async (method: 'PUT' | 'POST' | 'DELETE', path: string, body?: object): Promise<void> =>
  tell(await administrator(), await urlOfApi(), method, `/api/${path}`, body);
/** Disables statistics, because they are slightly stale and would list the previous members. */
const queue = (name: string): Promise<QueueDescription> => get(`queues/%2F/${name}?disable_stats=true`);
const connectTo = async (host: string) =>
  open({ ...(await administrator()), amqp_endpoint: await endpointOf(host) });

describeLifeCycle(
  'rabbitmq',
  () => dockerSite('rabbitmq', IS_SOAK ? '172.31.93.0/24' : '172.26.72.0/24'),
  (given) => {
    life = given;
    removalStep(life, ['queue'], async () => JSON.stringify(await get('queues?columns=name')));
    narrowQueueStep();
    keptLimitStep(life);
    keptPluginStep(life);
    declareEverydaySteps(life);
    rejectedChangeStep(life, "a queue's new argument", {
      accepted: { queues: { audit: { removalPolicy: 'delete' } } },
      rejected: { queues: { audit: { removalPolicy: 'delete', messageTtlMilliseconds: 60_000 } } },
      fixed: { queues: {} },
      reason:
        'queue audit in vhost / has x-message-ttl unset in the broker and 60000 in the code, which cannot ' +
        'change in place: declare it as it is and set that by a policy, or give it a new name',
    });
    declareBadCertificateSteps(life);
    if (!IS_SOAK) applicationSteps(life);
    step('keeps clients away from a broker in a minority, which rejoins by itself', async () => {
      await expectMinorityAvoided(await administrator(), life.cluster.servers);
    });
    growthStep(life, {
      props: { hosts: 5 },
      added: /-it-[45]/,
      whenGrown: async () => {
        const [fifth = '', proxy = ''] = life.cluster.names(5, 'proxy-2');
        expect(membersOf(await queue('orders'))).toHaveLength(5);
        expect(await must('docker', 'exec', proxy, 'cat', '/etc/haproxy/haproxy.cfg')).toContain(fifth);
        await expectStaysForLateMessage(fifth);
      },
      whenShrunk: async () => {
        const nodes = life.cluster.servers.map((host) => `rabbit@${host}`);
        const remembered = await evaluate(life.cluster.servers[0] ?? '', 'rabbit_nodes:all().');
        expect(remembered.match(/rabbit@[\w-]+/g)?.sort()).toEqual(nodes);
        expect(membersOf(await queue('orders'))).toEqual(nodes);
        // The nodes remember the cluster size at which they booted, so check that a new queue gets the right
        // members.
        await life.cluster.outputOf({ hasExtras: true });
        expect(membersOf(await queue('doomed'))).toEqual(nodes);
      },
    });
    declareMemberSteps(life);
    adviceSteps(life);
    recoveryStep(life);
    definitionsBackupSteps();
    alertSteps();
  },
);

function narrowQueueStep(): void {
  step('gives a queue with too few members one on every node, though it takes one at a time', async () => {
    const narrow = { 'x-queue-type': 'quorum', 'x-quorum-initial-group-size': 1 };
    await change('PUT', 'queues/%2F/narrow', { durable: true, arguments: narrow });
    const leader = (await queue('narrow')).leader.replace('rabbit@', '');
    // While the write-ahead log is suspended, adding the first new member blocks adding the second.
    const suspend =
      'ok = sys:suspend(ra_log_wal), {ok, _} = timer:apply_after(6000, sys, resume, [ra_log_wal])';
    await evaluate(leader, `${suspend}, ok.`);
    await must('docker', 'exec', leader, `${BIN}/rabbitmq-node`, 'joined');
    expect(membersOf(await queue('narrow'))).toHaveLength(3);
    await change('DELETE', 'queues/%2F/narrow');
  });
}

/** Sends a message to a classic queue of `last` while that node leaves, from a client of another node. */
async function expectStaysForLateMessage(last: string): Promise<void> {
  const [first = ''] = life.cluster.servers;
  const local = await connectTo(last);
  await local.queueDeclare({ queue: 'beside', durable: true, arguments: { 'x-queue-type': 'classic' } });
  await local.close();
  const other = await connectTo(first);
  // Patch the script, so that its last step before the drain waits until the message has arrived.
  const wait = 'os:cmd("touch /tmp/leaving; until [ -e /tmp/go ]; do sleep 0.1; done"),';
  const halted = `cd ${BIN} && cp -p rabbitmq_leave whole && sed -i 's#change(shrink#${wait}&#' rabbitmq_leave`;
  await must('docker', 'exec', first, 'bash', '-c', halted);
  const leaving = run('docker', ['exec', first, `${BIN}/rabbitmq-leave`, last]);
  await eventually('the node was asked', 60, () =>
    must('docker', 'exec', first, 'test', '-e', '/tmp/leaving'),
  );
  await publish(other, 'beside', 1);
  await must('docker', 'exec', first, 'touch', '/tmp/go');
  const { code, output } = await leaving;
  await must('docker', 'exec', first, 'mv', `${BIN}/whole`, `${BIN}/rabbitmq_leave`);
  expect(output).toContain(`${last} stays a member: it got 1 messages of classic queue beside in vhost / `);
  expect([code, await accepts(last)]).toEqual([3, true]);
  await eventually('five members again', 20, async () => membersOf(await queue('orders'))[4]);
  expect((await drain(other, 'beside', 1)).size).toBe(1);
  await other.queueDelete('beside');
  await other.close();
}

async function expectDefinitions(): Promise<void> {
  expect(await statusFor(await urlOfApi(), 'night', HAND_MADE)).toBe(200);
  expect(await get('queues/shop/orders')).toMatchObject({ type: 'quorum' });
  expect(await get('exchanges/shop/inner/bindings/source')).toMatchObject([{ destination: 'orders' }]);
  expect(await get('policies/shop/short')).toMatchObject({ definition: { 'max-length': 9 } });
  expect(await get(SHOVEL)).toMatchObject({ value: { 'src-queue': 'orders' } });
}

function definitionsBackupSteps(): void {
  const backedUp = backupSteps(life, {
    fill: async () => {
      await life.cluster.outputOf({ props: { plugins: ['rabbitmq_shovel'] } });
      await change('PUT', 'vhosts/shop');
      await change('PUT', 'users/night', { password: HAND_MADE, tags: 'management' });
      await change('PUT', 'permissions/shop/night', { configure: '.*', write: '.*', read: '.*' });
      await change('PUT', 'queues/shop/orders', { durable: true, arguments: { 'x-queue-type': 'quorum' } });
      await change('PUT', 'exchanges/shop/inner', { type: 'fanout', durable: true, internal: true });
      await change('POST', 'bindings/shop/e/inner/q/orders', {});
      await change('PUT', 'policies/shop/short', { pattern: '^orders$', definition: { 'max-length': 9 } });
      const ends = { 'src-uri': 'amqp:///shop', 'dest-uri': 'amqp:///shop' };
      await change('PUT', SHOVEL, {
        value: { ...ends, 'src-queue': 'orders', 'dest-exchange': 'amq.fanout' },
      });
    },
    verified: /exchanges: 1 restored, 1 rec.*\n.*queues: ([2-9]) restored, \1 rec/,
    restoreAfterMistake: async (restore) => {
      const before = await life.site.restartsOf(life.cluster.servers);
      await change('DELETE', 'vhosts/shop');
      await change('DELETE', 'users/night');
      expect(await restore.run()).toMatch(/users to add: 1\n.*user night: tags/);
      await expectDefinitions();
      expect(await restore.undo()).toContain('queue orders in vhost shop: the backup does not have it');
      expect(await statusFor(await urlOfApi(), 'night', HAND_MADE)).toBe(401);
      await restore.run().then(expectDefinitions);
      expect(await life.site.restartsOf(life.cluster.servers)).toEqual(before);
    },
    restoreIntoEmptyCluster: (restore) => restore.run().then(expectDefinitions),
  });

  soakStep('restores a file of definitions, and starts no link in the test of a backup', async () => {
    await backedUp();
    const { cluster } = life;
    const [file, node = ''] = [join(cluster.directory, 'definitions.json'), ...cluster.servers];
    const restore = ['restore', cluster.group, '--yes', '--from', file];
    writeFileSync(file, 'no JSON');
    expect(await cluster.fails(...restore)).toContain('no JSON with definitions');
    writeFileSync(file, JSON.stringify({ queues: [{ name: 'orders', durable: true }] }));
    expect(await cluster.fails(...restore)).toContain('export of one vhost');
    writeFileSync(file, JSON.stringify(await get('definitions')));
    await change('DELETE', SHOVEL);
    await must('docker', 'cp', file, `${node}:/var/tmp/trial.json`);
    await must(
      'docker',
      'exec',
      node,
      `${BIN}/rabbitmq-backup`,
      'restore',
      '/var/tmp/trial.json',
      '0',
      'trial',
    );
    await expect(get(SHOVEL)).rejects.toThrow('404');
    await cluster.succeeds(...restore);
    await expectDefinitions();
  });

  step('gets the cookie and the passwords from the hosts after a lost state', async () => {
    const { site, cluster } = life;
    const seen = (): Promise<unknown> => Promise.all([site.restartsOf(cluster.servers), cluster.outputs()]);
    const before = await seen();
    loseState(cluster);
    await cluster.succeeds('adopt');
    await cluster.mustApply();
    expect(await seen()).toEqual(before);
  });
}

function alertSteps(): void {
  const watched = monitoringSteps(life, {
    servers: ['1', '2', '3', 'proxy-1', 'proxy-2'],
    groups: ['', '-proxy'],
    absent: /^brokers_rabbitmq_(queue_without_leader|queue_stalled|stream)$/,
    opensDashboard: true,
  });

  step("shows monitoring's dashboard in a browser, and logs into no file", async () => {
    await (await watched()).expectDashboard(life.cluster.group);
    for (const host of life.cluster.names(1, 'proxy-1')) expect(await logFilesOf(host)).toBe('');
  });

  step('moves the virtual IP off a killed proxy, whose network lives on for monitoring', async () => {
    const [monitoring, { cluster }] = [await watched(), life];
    const address = ` ${(await cluster.loginOf()).endpoint.replace(/:.*/, '')}/`;
    const proxies = cluster.names('proxy-1', 'proxy-2');
    const holders = async (): Promise<string[]> => {
      const listings = proxies.map((name) =>
        must('docker', 'exec', `${name}-address-guard`, 'ip', '-o', 'address'),
      );
      return (await Promise.all(listings)).flatMap((text, index) =>
        text.includes(address) ? (proxies[index] ?? []) : [],
      );
    };
    const [holder = ''] = await holders();
    await cluster.underTraffic('a killed proxy', async () => {
      await kill(holder);
      await expect.poll(holders, { timeout: 60_000 }).toEqual(proxies.filter((name) => name !== holder));
    });
    expect((await monitoring.fires('ServiceDown')).labels).toMatchObject({ host: holder, service: 'proxy' });
    await must('docker', 'start', holder);
  });

  step('fires alerts for a queue without a consumer, and for messages that match no binding', async () => {
    const monitoring = await watched();
    const vhost = "it's mine";
    const path = encodeURIComponent(vhost);
    const message = (key: string) => ({
      properties: {},
      routing_key: key,
      payload: '',
      payload_encoding: 'string',
    });
    await change('PUT', `vhosts/${path}`);
    await change('PUT', `queues/${path}/payments`, { durable: true });
    await change('POST', `exchanges/${path}/amq.default/publish`, message('payments'));
    const connection = await connectTo(life.cluster.servers[0] ?? '');
    await announce(connection, 'amq.direct', 0, 5, 'nowhere');
    await connection.close();
    expect((await monitoring.fires('UnroutableMessages')).annotations['summary']).toMatch(
      /^[1-9]\d* messages/,
    );
    const { next = '' } = (await monitoring.fires('QueueWithoutConsumer', 180, { vhost })).annotations;
    const words = await must('sh', '-c', `printf '%s\\n' ${next.replace('npx cdktf-brokers ', '')}`);
    expect(await life.cluster.succeeds(...words.split('\n'))).toMatch(/^payments\t1\t0$/m);
    await change('DELETE', `vhosts/${path}`);
  });

  step('fires alerts for alarms, for partitions, and for proxies that reach no broker', async () => {
    const [monitoring, { cluster }] = [await watched(), life];
    const [first = '', second = '', third = ''] = cluster.servers;
    const proxies = cluster.names('proxy-1', 'proxy-2');
    const clearDiskAlarm = await hold(diskAlarm(() => Promise.resolve(first)));
    await evaluate(second, 'vm_memory_monitor:set_vm_memory_high_watermark(0.01).');
    await hold(apart(proxies.slice(0, 1), proxies.slice(1)));
    expect((await monitoring.fires('DiskAlarm')).labels).toMatchObject({ host: first });
    expect((await monitoring.fires('MemoryAlarm')).labels).toMatchObject({ host: second });
    await monitoring.fires('FloatingAddressHeldTwice');
    await clearDiskAlarm();
    await evaluate(second, 'vm_memory_monitor:set_vm_memory_high_watermark(0.6).');
    await hold(apart([first], [second, third]));
    await hold(apart(proxies, cluster.servers));
    expect((await monitoring.fires('NetworkPartition')).labels).toMatchObject({ cluster: cluster.group });
    // The earlier alarms suppress this alert for two more minutes, because they explain a listener without
    // servers.
    await monitoring.fires('ListenerWithoutServer', 240);
    expect((await monitoring.fires('FloatingAddressNotHeld')).labels).toMatchObject({ role: 'outage' });
  });
}

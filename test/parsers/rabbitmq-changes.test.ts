// Compares the checks before a change with what a real broker then does.
import { Connection } from 'rabbitmq-client';
import { RabbitMqClusterProps } from '../../lib';
import { assertRedeclarable } from '../../lib/rabbitmq/agent/default-type';
import { ApiCaller } from '../../lib/rabbitmq/agent/management-api';
import { rabbitMqCommands } from '../../lib/rabbitmq/commands';
import { QueueType, vhostDefinition } from '../../lib/rabbitmq/declarations/vhost';
import { provideSeries } from '../e2e/support/test-images';
import { placeCluster } from '../rabbitmq/placed-cluster';
import { ADMINISTRATOR, Broker } from './rabbitmq-broker';

const RELAXED = 'quorum_queue.property_equivalence.relaxed_checks_on_redeclaration = true';
const QUORUM = { 'x-queue-type': 'quorum' };
/** More than any disk has. */
const HUGE_MIB = 1_000_000_000;

let broker: Broker;

function startBroker(series: string, ...lines: readonly string[]): void {
  beforeAll(async () => {
    const conf = [
      `default_user = ${ADMINISTRATOR.name}`,
      `default_pass = ${ADMINISTRATOR.password}`,
      'total_memory_available_override_value = 1024MiB',
      'disk_free_limit.relative = 1.0',
      'vm_memory_high_watermark.relative = 0.6',
    ];
    const files = {
      '/etc/brokers/cluster': 'khepri\nrabbit@solo\n',
      '/etc/rabbitmq/enabled_plugins': '[rabbitmq_management].',
      '/etc/rabbitmq/rabbitmq.conf': [...conf, ...lines, ''].join('\n'),
    };
    broker = await Broker.start(
      'solo',
      files,
      ['--env', 'RABBITMQ_NODENAME=rabbit@solo'],
      await provideSeries(series),
    );
  });
  afterAll(() => broker.remove());
}

async function put(path: string, body: object): Promise<void> {
  const { status, text } = await broker.api('PUT', path, JSON.stringify(body));
  expect(status, text).toBeLessThan(300);
}

/** Returns the reason why the broker's check rejects `definitions`, or an empty string. */
async function vet(definitions: object): Promise<string> {
  await broker.copy({ '/tmp/next.json': JSON.stringify(definitions) });
  return (await broker.exec('/opt/brokers/bin/rabbitmq-node', 'vet', '/tmp/next.json')).stderr;
}

function describeLimits(): void {
  const check = async (options: Partial<RabbitMqClusterProps>, machineMiB?: number): Promise<string> => {
    const { fits = [] } = placeCluster(options).platform.service(0).operations;
    const { code, stderr } = await broker.exec('env', `MACHINE_MEMORY_MIB=${machineMiB ?? ''}`, ...fits);
    expect(code, stderr).toBe(stderr === '' ? 0 : 1);
    return stderr;
  };

  it.each([
    [{ memoryMiB: 1024 }, undefined, /^$/],
    [{ memoryMiB: 1100 }, HUGE_MIB, /^$/],
    [{}, HUGE_MIB, /would rise to 1000000000 MiB .* diskFreeLimit: \{ absoluteMiB: 1024 \}/],
    [{ diskFreeLimit: { absoluteMiB: 1024 } }, HUGE_MIB, /^$/],
    [{ memoryMiB: 1_000_000, diskFreeLimit: { relative: 10 } }, undefined, /would rise to 10000000 MiB/],
    [{ memoryMiB: 64 }, undefined, /memoryWatermark would fall to 38 MiB with 64 MiB of memory/],
    [{ memoryMiB: 1024, memoryWatermark: { absoluteMiB: 16 } }, undefined, /would fall to 16 MiB, but/],
    [{}, 64, /would fall to 38 MiB/],
  ])('checks the limits of %j on a machine with %s MiB', async (options, machineMiB, expected) => {
    expect(await check(options, machineMiB)).toMatch(expected);
  });

  it('accepts a lower disk limit during an alarm, even if the alarm stays', async () => {
    const setLimit = (mib: number) =>
      broker.evaluate(`fun(_) -> rabbit_disk_monitor:set_disk_free_limit(${mib} * 1048576), "" end`);
    await setLimit(2 * HUGE_MIB);
    expect(await check({}, HUGE_MIB)).toBe('');
    await setLimit(1024);
  });
}

function describeSingleReplicas(): void {
  it('lists the durable queues with one replica, except on a single node', async () => {
    await put('vhosts/single', {});
    await put(`queues/single/${encodeURIComponent('订单 "a"')}`, { durable: true });
    await put('queues/single/narrow', { durable: true, arguments: QUORUM });
    const command = rabbitMqCommands().singleReplicas?.command ?? [];
    expect(await broker.exec(...command)).toMatchObject({ code: 0, stdout: '{}' });
    const inCluster = command.map((each) => each.replace('rabbit_nodes:all()', '[one, two]'));
    expect(JSON.parse((await broker.exec(...inCluster)).stdout)).toEqual({
      solo: { count: 2, names: ['narrow in vhost single', '订单 "a" in vhost single'] },
    });
  });
}

describe('RabbitMQ 3.10', () => {
  startBroker('3.10');
  describeLimits();
  describeSingleReplicas();

  it('compares the members of its queues and streams', async () => {
    await put('queues/%2F/replicated', { durable: true, arguments: QUORUM });
    await put('queues/%2F/log', { durable: true, arguments: { 'x-queue-type': 'stream' } });
    const run = (...words: string[]) => broker.exec('/opt/brokers/bin/rabbitmq-node', ...words);
    expect(await run('may-stop')).toMatchObject({ code: 0 });
    await broker.copy({
      '/etc/rabbitmq/definitions.json': '{}',
      '/etc/brokers/cluster': 'mnesia\nrabbit@solo\nrabbit@localhost\n',
    });
    expect(await run('drift')).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^members\t.* does not have localhost as a member, .*$/m) as string,
    });
  });

  it('accepts the default that it has', async () => {
    await put('queues/%2F/jobs', { durable: true });
    expect(await vet({ vhosts: [vhostDefinition('test', '/', { defaultQueueType: 'classic' })] })).toBe('');
  });
});

describe.each(['4.0', '4.3'])('RabbitMQ %s', (series) => {
  startBroker(series, RELAXED);
  describeLimits();
  describeSingleReplicas();

  it.each<[string, QueueType, QueueType, { auto_delete?: boolean; arguments?: object }, string | undefined]>([
    ['classic', 'classic', 'quorum', {}, '(classic)'],
    ['same', 'classic', 'classic', {}, undefined],
    ['auto-delete', 'classic', 'quorum', { auto_delete: true }, undefined],
    ['quorum', 'classic', 'quorum', { arguments: QUORUM }, undefined],
    [
      'limited',
      'classic',
      'quorum',
      { arguments: { ...QUORUM, 'x-delivery-limit': 5 } },
      '(unless they give x-delivery-limit)',
    ],
    ['back', 'quorum', 'classic', { arguments: QUORUM }, undefined],
    ['streams', 'quorum', 'stream', { arguments: QUORUM }, '(quorum)'],
  ])(
    'rejects the change in vhost %s from %s to %s only if a client would fail',
    async (vhost, now, next, options, reason) => {
      const withDefault = (defaultQueueType: QueueType) => ({
        vhosts: [vhostDefinition('test', vhost, { defaultQueueType })],
        permissions: [{ user: ADMINISTRATOR.name, vhost, configure: '.*', write: '.*', read: '.*' }],
        queues: [{ name: 'jobs', vhost, durable: true, auto_delete: false, arguments: {}, ...options }],
      });
      expect(await broker.importComplaint(JSON.stringify(withDefault(now)))).toBe('');
      const connection = new Connection({
        hostname: broker.address,
        vhost,
        username: ADMINISTRATOR.name,
        password: ADMINISTRATOR.password,
      });
      onTestFinished(() => connection.close());
      const redeclare = () =>
        connection
          .queueDeclare({ queue: 'jobs', durable: true, autoDelete: options.auto_delete ?? false })
          .then(() => '', String);
      expect(await redeclare()).toBe('');

      const rejection = await vet(withDefault(next));
      await broker.importComplaint(JSON.stringify(withDefault(next)));
      expect([rejection, await redeclare()]).toEqual(
        reason === undefined
          ? ['', '']
          : [
              expect.stringContaining(`jobs in vhost ${vhost} ${reason}`),
              expect.stringContaining('PRECONDITION_FAILED'),
            ],
      );
    },
  );

  it('rejects the change through the management API too, until it is made by hand', async () => {
    await put('queues/%2F/jobs', { durable: true });
    const ask: ApiCaller = async ({ path, query }) => {
      const { status, text } = await broker.api('GET', `${path.map(encodeURIComponent).join('/')}?${query}`);
      return status === 404 ? undefined : (JSON.parse(text) as unknown);
    };
    const next = {
      vhosts: ['/', 'new'].map((name) => vhostDefinition('test', name, { defaultQueueType: 'quorum' })),
    };
    await expect(assertRedeclarable(next, ask)).rejects.toThrow(': jobs in vhost / (classic).');
    await broker.exec(
      '/opt/brokers/bin/rabbitmq-cli',
      ...'rabbitmqctl update_vhost_metadata / --default-queue-type quorum'.split(' '),
    );
    await assertRedeclarable(next, ask);
    expect(await vet(next)).toBe('');
  });

  it('reports a default that was set to classic by hand, and repairs it unless a queue needs it', async () => {
    const run = (action: string) => broker.exec('/opt/brokers/bin/rabbitmq-node', action);
    const vhosts = [vhostDefinition('test', 'lowered', { defaultQueueType: 'quorum' })];
    await broker.copy({ '/etc/rabbitmq/definitions.json': JSON.stringify({ vhosts }) });
    expect(await run('declare')).toMatchObject({ code: 0 });
    await put('vhosts/lowered', { default_queue_type: 'classic' });
    await put(`permissions/lowered/${ADMINISTRATOR.name}`, { configure: '.*', write: '.*', read: '.*' });
    await put('queues/lowered/jobs', { durable: true });
    expect((await run('drift')).stdout).toContain('durability\tthe default queue type of vhost lowered\t');
    expect((await run('repair')).stderr).toContain('jobs in vhost lowered (classic)');
    await broker.api('DELETE', 'queues/lowered/jobs');
    expect((await run('repair')).stdout).toContain('is quorum again');
    expect(await run('drift')).toMatchObject({ code: 0, stdout: '' });
  });
});

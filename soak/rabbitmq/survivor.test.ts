import { setTimeout as pauseFor } from 'node:timers/promises';
import { eventually, must } from '../../scripts/command';
import { apart, hold } from '../../test/e2e/monitoring/faults';
import { awaitAdvice } from '../../test/e2e/recovery/advised';
import { Hosts } from '../../test/e2e/recovery/hosts';
import { accepts, evaluate } from '../../test/e2e/support/broker';
import { provideRustCoreutilsBroker, provideSeries } from '../../test/e2e/support/test-images';
import { Case } from './case';

const PREFIX = 'e2e-rabbit-alone';
const GROUP = `${PREFIX}-it`;
const QUEUES = { orders: {}, log: { type: 'stream' }, plain: { type: 'classic' } } as const;
const CHANGED = { extraLines: ['channel_max = 1000'] };
const REPLICAS =
  '[length(Members) || Type <- [quorum, stream], Queue <- rabbit_amqqueue:list_by_type(Type), ' +
  '{_, Members} <- rabbit_amqqueue:info(Queue, [members])].';

describe.each([
  ['Khepri', undefined],
  ['Mnesia', '4.0'],
])('the last host of a cluster on %s', (store, series) => {
  const cluster = new Case({ prefix: PREFIX, subnet: '172.31.187.0/24', queues: QUEUES });
  const [survivor, ...others] = [cluster.host(1), cluster.host(2), cluster.host(3)];
  let hosts: Hosts;
  let confirmed = 0;

  beforeAll(async () => {
    // The official image of 4.4 has the Rust coreutils, and the older ones have GNU's.
    if (series === undefined) cluster.change({ image: await provideRustCoreutilsBroker() });
    else cluster.change({ series, image: await provideSeries(series) });
    await cluster.mustApply();
    hosts = await cluster.hosts();
    for (const number of [1, 2])
      await cluster.connected(
        (connection) =>
          connection.queueDeclare({
            queue: `classic-${number}`,
            durable: true,
            arguments: { 'x-queue-type': 'classic' },
          }),
        number,
      );
    // Moves the declared queue to a host that will be lost.
    await cluster.connected(async (connection) => {
      await connection.queueDelete('plain');
      await connection.queueDeclare({
        queue: 'plain',
        durable: true,
        arguments: { 'x-queue-type': 'classic' },
      });
    }, 2);
    await publish();
  });
  afterAll(() => cluster.remove());

  /** Publishes through the survivor, and expects that it has all earlier messages. */
  async function publish(): Promise<void> {
    confirmed += 10;
    for (const queue of ['orders', 'log', 'classic-1']) {
      expect(await cluster.offer(queue, 10, {}, 1), queue).toBe(10);
      await eventually(`all messages in ${queue}`, 30, async () => {
        expect(await cluster.count(queue)).toBe(confirmed);
        return true;
      });
    }
  }

  const readOne = (queue: string): Promise<unknown> =>
    cluster.connected((connection) => connection.basicGet({ queue, noAck: false }), 1);
  const awaitListeners = (state: 'open' | 'closed'): Promise<true> =>
    eventually(
      `${state} listeners`,
      120,
      async () => (await accepts(survivor)) === (state === 'open') || undefined,
    );

  async function expectThreeMembers(): Promise<void> {
    for (const number of [1, 2, 3])
      await eventually(
        `host ${number} serves`,
        120,
        async () => (await cluster.state(number)) === 'serves' || undefined,
        3000,
      );
    expect(await evaluate(survivor, REPLICAS)).toBe('[3,3]');
    await publish();
  }

  it('is not recovered while the cluster is healthy', async () => {
    expect(await cluster.fails('recover', GROUP, '--yes')).toContain('needs no recovery');
  });

  if (store === 'Khepri')
    it('is not recovered during a cut, and reopens although its watcher died', async () => {
      const heal = await hold(apart([survivor], others));
      await awaitListeners('closed');
      expect(await cluster.fails('recover', survivor, '--yes')).toContain('There would be two clusters');
      await evaluate(survivor, 'exit(whereis(cdktf_brokers_minority), kill).');
      await heal();
      await awaitListeners('open');
      await expectThreeMembers();
    });

  it('serves clients after the command that status advises', async () => {
    await hosts.kill(...others);
    await awaitListeners('closed');
    const advised = await awaitAdvice(cluster, 'out of service', 'survivor');
    expect(await cluster.fails(...advised)).toMatch(/Loses the messages[^]*Add --yes/);
    console.log(await cluster.succeeds(...advised, '--yes'));
    await publish();
    await awaitAdvice(cluster, 'degraded', 'stopped');
    expect(await readOne('orders')).toMatchObject({ routingKey: 'orders' });
    expect(await cluster.queues()).toEqual(['classic-1', 'log', 'orders', 'plain']);
    expect(await cluster.offer('plain', 1, {}, 1)).toBe(1);
    expect(await cluster.fails('recover', GROUP, '--yes')).toContain('needs no recovery');
  });

  it('keeps its messages through a restart, while the old hosts return without reaching it', async () => {
    await hosts.kill(survivor);
    await hosts.start(others);
    // With Khepri, they are a majority of the old cluster. With Mnesia, they wait for the survivor.
    if (store === 'Khepri')
      await eventually('the old hosts run', 120, async () => (await accepts(others[0])) || undefined);
    await hosts.start([survivor]);
    await expectThreeMembers();
    for (const host of others)
      expect(await must('docker', 'exec', host, 'ls', '/var/lib/rabbitmq/set-aside')).toMatch(/^\d+$/);
    const cookie = /[\da-f]{64}/.exec(await evaluate(survivor, `erlang:get_cookie('rabbit@${others[0]}').`));
    expect(cookie).not.toBeNull();
    expect(await must('docker', 'top', survivor, '-ww', '-eo', 'pid,args')).not.toContain(cookie?.[0]);
  });

  if (store === 'Khepri')
    it('keeps its messages through a rolling change, and a restart of all containers', async () => {
      const output = await cluster.outputOf({ options: CHANGED });
      for (const host of hosts.names) {
        expect(await evaluate(host, 'application:get_env(rabbit, channel_max).'), output).toBe('{ok,1000}');
        expect(await must('docker', 'exec', host, 'df', '--version')).toContain('uutils');
      }
      await must('docker', 'restart', ...hosts.names);
      await expectThreeMembers();
    });

  it('is recovered again during its own boot, and admits an old disk and a new one', async () => {
    await hosts.kill(...hosts.names);
    await hosts.start([survivor]);
    await eventually('a recovery', 120, () => cluster.succeeds('recover', survivor, '--yes'), 5000);
    await publish();
    await hosts.emptyDisk(others[0]);
    await must('docker', 'rm', ...others);
    await cluster.mustApply();
    await expectThreeMembers();
  });

  if (store === 'Khepri')
    it('serves readers with closeListenersInMinority: false', async () => {
      const output = await cluster.outputOf({ options: { ...CHANGED, closeListenersInMinority: false } });
      expect(output).not.toContain('restart');
      await hosts.kill(...others);
      await pauseFor(10_000);
      expect(await readOne('classic-1')).toMatchObject({ routingKey: 'classic-1' });
    });
});

import { eventually, must } from '../../scripts/command';
import { Hosts } from '../../test/e2e/recovery/hosts';
import { evaluate } from '../../test/e2e/support/broker';
import { provideSeries } from '../../test/e2e/support/test-images';
import { Case } from './case';

const SUBNET = '172.31.51.0/24';
const RECOVERY_SECONDS = 300;
const QUEUES = { orders: {}, log: { type: 'stream' }, plain: { type: 'classic' } } as const;
const COPIES =
  '[length(Members) || Type <- [quorum, stream], Queue <- rabbit_amqqueue:list_by_type(Type), ' +
  '{_, Members} <- rabbit_amqqueue:info(Queue, [members])].';

describe.each([
  ['Khepri', undefined],
  ['Mnesia', '4.0'],
])('a cluster on %s', (_, series) => {
  const cluster = new Case({ prefix: 'e2e-rabbit-lost', subnet: SUBNET, queues: QUEUES });
  const [first, second, third] = [cluster.host(1), cluster.host(2), cluster.host(3)];
  let hosts: Hosts;
  let confirmed = 0;

  beforeAll(async () => {
    if (series !== undefined) cluster.change({ series, image: await provideSeries(series) });
    await cluster.mustApply();
    hosts = await cluster.hosts();
  });
  afterAll(() => cluster.remove());

  async function publish(): Promise<void> {
    for (const queue of ['orders', 'log']) expect(await cluster.offer(queue, 20)).toBe(20);
    confirmed += 20;
  }

  /** Kills the hosts one by one, so that the second host is stale and the others have all messages. */
  async function dieInTurn(): Promise<void> {
    await publish();
    await hosts.kill(second);
    await publish();
    await hosts.kill(third);
    await hosts.kill(first);
  }

  async function expectWhole(): Promise<void> {
    await hosts.start(hosts.names);
    await hosts.recover(RECOVERY_SECONDS);
    console.log(hosts.followed.splice(0).join('\n'));
    expect(await cluster.queues()).toEqual(['log', 'orders', 'plain']);
    expect(await evaluate(first, COPIES)).toBe('[3,3]');
    expect(await cluster.count('orders')).toBe(confirmed);
    await eventually(`${confirmed} messages in the stream`, 30, async () =>
      (await cluster.count('log')) === confirmed ? true : undefined,
    );
  }

  it('holds an emptied first node back while only a stale one runs, and loses nothing', async () => {
    await dieInTurn();
    await hosts.emptyDisk(first);
    await hosts.start([first, second]);
    await eventually('the first node names the host to start', 120, async () =>
      (await cluster.state(1)).endsWith(`: start ${third}`) ? true : undefined,
    );
    await expectWhole();
  });

  it('takes a node without its folder of quorum queues for an empty one', async () => {
    await dieInTurn();
    const image = await must('docker', 'inspect', '--format={{.Image}}', first);
    const folder = `/var/lib/rabbitmq/mnesia/rabbit@${first}/quorum`;
    const options = ['--rm', '--network=none', '--user=0', `--volumes-from=${first}`, '--entrypoint=rm'];
    await must('docker', 'run', ...options, image, '-r', folder);
    await hosts.start([first, second]);
    await eventually('the first node waits', 60, async () =>
      (await cluster.state(1)).startsWith('has no data') ? true : undefined,
    );
    await expectWhole();
  });

  it('goes on from the one disk that is left', async () => {
    await publish();
    for (const host of [first, third, second]) await hosts.kill(host);
    for (const host of [first, third]) await hosts.emptyDisk(host);
    await hosts.start([first, third]);
    await eventually('the empty nodes found no cluster', 120, async () =>
      (await cluster.state(1)).includes(`${second}, which may have the messages: start`) ? true : undefined,
    );
    await expectWhole();
  });
});

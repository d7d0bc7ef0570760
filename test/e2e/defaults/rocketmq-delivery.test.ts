/** Transactions, ordered groups and the start of a consumer group, without options. */
import { must, run } from '../../../scripts/command';
import { engineImages } from '../../../scripts/engine-images';
import { CLIENT_4, DeliveryCluster, numbered, SPRING_STARTER } from '../rocketmq/delivery-cluster';
import { request, storedIn } from '../rocketmq/servers';
import { anotherBuild } from '../support/another-build';

const QUERY_OFFSET = 14;

const cluster = new DeliveryCluster({
  prefix: 'e2e-rocket-delivery',
  subnet: '172.31.171.0/24',
  layout: { hosts: 1, copies: 1, replication: 'async' },
  topics: { payments: { type: 'TRANSACTION' }, steps: { type: 'FIFO' }, orders: {} },
  readers: {
    ledger: ['payments'],
    shipping: ['steps', 'orders'],
    billing: ['orders'],
    mail: ['orders'],
    audit: ['events-*'],
  },
});

beforeAll(() => cluster.mustApply());
afterAll(() => cluster.remove());

describe('a transaction through the proxy', () => {
  it.each([
    ['rocketmq-client 4', 'Payments', CLIENT_4],
    ['rocketmq-client 5', 'Payments', SPRING_STARTER],
    ["Spring's starter", 'SpringPayments', SPRING_STARTER],
  ])('arrives if %s commits it and exits', async (client, main, artifacts) => {
    const paid = numbered(`paid with ${client}`, 5);
    await cluster.runJava(main, artifacts, 'payments', 'cancelled', ...paid);
    const received = await cluster.receive('payments', 'ledger', ({ length }) => length >= 5, {
      seconds: 15,
    });
    expect(received.sort()).toEqual(paid);
  });

  it('arrives if the producer commits it at a check, and never after a rollback', async () => {
    // The second check comes after any of the earlier transactions.
    await cluster.runJava('Payments', CLIENT_4, 'payments', 'checked 1', 'checked 2');
    const received = await cluster.receive('payments', 'ledger', () => false, { seconds: 6 });
    expect([...new Set(received)].sort()).toEqual(['checked 1', 'checked 2']);
  });
});

it('holds the later messages of a FIFO topic while one is unacknowledged', async () => {
  await cluster.send('steps', ['parcel 0']);
  await cluster.leaveUnacknowledged('steps', 'shipping');
  await cluster.send('steps', ['parcel 1', 'parcel 2']);
  expect(await cluster.receive('steps', 'shipping', ({ length }) => length >= 3)).toEqual(
    numbered('parcel', 3),
  );
});

describe('a group that first connects after its messages were sent', () => {
  const orders = numbered('order', 80);
  beforeAll(async () => {
    await cluster.send('orders', orders);
  });

  it('gets them by remoting', async () => {
    expect((await cluster.receiveByRemoting('orders', 'mail', 80)).sort()).toEqual(orders.toSorted());
  });

  it.each(['billing', 'shipping'])('gets them by gRPC as %s', async (group) => {
    expect(await cluster.findMissing('orders', group, orders)).toEqual([]);
  });

  it('gets those of a topic that was declared after its wildcard', async () => {
    const events = numbered('event', 80);
    await cluster.outputOf({ topics: { ...cluster.settings.topics, 'events-web': {} } });
    await cluster.send('events-web', events);
    expect(await cluster.findMissing('events-web', 'audit', events)).toEqual([]);
  });
});

it('delivers the backlog of queues that an interrupted deploy has added, and repeats nothing', async () => {
  await cluster.mqadmin('updateTopic -c CLUSTER -t orders -r 12 -w 12 -a +message.type=NORMAL');
  await cluster.outputOf({ topics: { ...cluster.settings.topics, orders: { queues: 12 } } });
  const later = numbered('later', 120);
  await cluster.send('orders', later);
  const [broker = ''] = await cluster.listBrokers();
  const queue = { consumerGroup: 'billing', topic: 'orders', queueId: 11, setZeroIfNotFound: false };
  expect((await request(broker, QUERY_OFFSET, queue))[0].extFields).toMatchObject({ offset: '0' });
  const received = await cluster.receive('orders', 'billing', ({ length }) => length >= 120);
  expect(received.sort()).toEqual(later.toSorted());
});

it('delivers the backlog of an added broker group to a stopped group and to a late one', async () => {
  const { layout, readers } = cluster.settings;
  await cluster.outputOf({
    layout: { ...layout, hosts: 2, groups: 2 },
    readers: { ...readers, late: ['orders'] },
  });
  const grown = numbered('grown', 120);
  await cluster.send('orders', grown);
  const [added = ''] = await cluster.listBrokers('b');
  expect(await storedIn(added, 'orders', 8)).toBeGreaterThan(0);
  for (const group of ['late', 'billing'])
    expect(await cluster.findMissing('orders', group, grown), group).toEqual([]);
});

it('skips the backlog for a new group whose offsets were reset, as the manual says', async () => {
  await cluster.outputOf({ readers: { ...cluster.settings.readers, news: ['orders'] } });
  await cluster.mqadmin('resetOffsetByTime -g news -t orders -s now');
  await cluster.send('orders', ['new']);
  expect(await cluster.receive('orders', 'news', (bodies) => bodies.includes('new'))).toEqual(['new']);
});

it('rejects an image without the patches before it changes a server', async () => {
  const image = `${cluster.settings.prefix}:unpatched`;
  onTestFinished(async () => {
    await run('docker', ['rmi', image]);
  });
  await anotherBuild(engineImages().rocketmq, image, 'RUN rm /opt/rocketmq/delivery.patch');
  const listStarts = async (): Promise<string> =>
    must('docker', 'inspect', '--format={{.State.StartedAt}}', ...(await cluster.listBrokers()));
  const starts = await listStarts();
  expect(await cluster.errorOf({ image })).toContain('it is missing the patches of images/rocketmq');
  expect(await listStarts()).toBe(starts);
});

import { eventually, must, run } from '../../scripts/command';
import { Case } from './case';

const SUBNET = '172.31.53.0/24';
const DISK_MIB = 528;
/** With 256, two of the largest messages can keep the broker above its memory watermark. */
const MEMORY_MIB = 384;
/** The largest message that RabbitMQ 4 accepts by default. */
const LARGEST_BYTES = 16 * 2 ** 20;
const QUEUES = { orders: {}, log: { type: 'stream', maxSegmentSizeBytes: 10_000_000 } } as const;

const broker = new Case({
  prefix: 'e2e-rabbit-full',
  subnet: SUBNET,
  options: { hosts: 1, memoryMiB: MEMORY_MIB },
  diskMiB: DISK_MIB,
  queues: QUEUES,
});
const exec = (...command: string[]): Promise<string> => must('docker', 'exec', broker.host(), ...command);
const freeMiB = async (): Promise<number> =>
  Number((await exec('df', '--output=avail', '--block-size=1M', '/var/lib/rabbitmq')).split('\n')[1]);

/** Publishes as fast as the broker confirms, until a disk alarm blocks the connection. */
function fill(queue: string): Promise<void> {
  return broker.connected(async (connection) => {
    const state = { blocked: false };
    connection.on('connection.blocked', (reason) => (state.blocked ||= reason.includes('disk')));
    const publisher = connection.createPublisher({ confirm: true, maxAttempts: 1 });
    const publish = async (): Promise<void> => {
      while (!state.blocked)
        await publisher.send({ routingKey: queue, durable: true }, Buffer.alloc(100_000));
    };
    publish().catch(() => undefined);
    await eventually('the broker blocks publishers', 120, () => Promise.resolve(state.blocked || undefined));
  });
}

beforeAll(async () => {
  await broker.mustApply();
  // Unlike a disk, a tmpfs counts towards the memory of the container that writes to it.
  await must('docker', 'update', '--memory=1g', '--memory-swap=1g', broker.host());
});
afterAll(() => broker.remove());

it('stops publishers before the disk is full, says so, and heals by a deploy with a retention', async () => {
  await fill('log');
  const free = await freeMiB();
  console.log(`blocked with ${free} of ${DISK_MIB} MiB free`);
  expect.soft(free).toBeGreaterThan(0);
  expect.soft(await broker.state()).toMatch(/publishers are blocked: .* MiB of disk are free/);
  const definition = { 'max-length-bytes': 20_000_000 };
  broker.change({ policies: { brief: { pattern: '^log$', definition } } });
  await broker.mustApply();
  expect(await broker.state()).toBe('serves');
  expect(await broker.offer('log', 1)).toBe(1);
});

it('heals a disk that a quorum queue has filled when the messages are consumed', async () => {
  await fill('orders');
  console.log(`blocked with ${await freeMiB()} of ${DISK_MIB} MiB free`);
  await broker.connected(async (connection) => {
    const options = { queue: 'orders', queueOptions: { passive: true }, qos: { prefetchCount: 20 } };
    connection.createConsumer(options, () => undefined).on('error', () => undefined);
    await eventually('it serves', 120, async () => ((await broker.state()) === 'serves' ? true : undefined));
  });
  expect(await broker.offer('orders', 1)).toBe(1);
});

it('takes the largest messages within its memory', async () => {
  expect(await broker.offer('log', 3, Buffer.alloc(LARGEST_BYTES))).toBe(3);
  const { output } = await run('docker', ['exec', broker.host(), 'sh', '-c', 'grep -h VmHWM /proc/*/status']);
  const peakMiB = Math.max(...(output.match(/\d+/g) ?? []).map(Number)) / 1024;
  console.log(`at most ${peakMiB.toFixed(0)} MiB of memory`);
  expect(peakMiB).toBeLessThan(MEMORY_MIB);
});

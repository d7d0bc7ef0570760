import { App } from 'cdktf';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { EnvironmentStack, parseSettings } from '../../../lib/environments';
import { errorOf } from '../../error-of';

const SERVERS = { machines: ['10.0.0.11', '10.0.0.12', '10.0.0.13'], clients: ['10.0.0.0/16'] };

function describeCluster(product: string, keys: object): object {
  return { clusters: { a: { product, frontEnd: 'haproxy-keepalived', ...keys } } };
}

/** Returns what the hosts get, without quotes, escapes and spaces. */
function render(settings: object): string {
  const app = new App({ outdir: mkdtempSync(join(tmpdir(), 'advised-')) });
  onTestFinished(() => {
    rmSync(app.outdir, { recursive: true });
  });
  new EnvironmentStack(app, 'prod', parseSettings('prod.yaml', { ...SERVERS, ...settings }));
  app.synth();
  const folder = join(app.outdir, 'stacks/prod/requests');
  return readdirSync(folder)
    .map((file) => readFileSync(join(folder, file), 'utf8'))
    .join()
    .replace(/["\\ ]/g, '');
}

describe('a key that errors and alerts advise', () => {
  it.each([
    ['heartbeat', 31, { heartbeatSeconds: 31 }],
    ['net_ticktime', 21, { netTickTimeSeconds: 21 }],
    ['log.console.level', 'debug', { logLevel: 'debug' }],
    ['vm_memory_high_watermark.relative', 0.7, { memoryWatermark: { relative: 0.7 } }],
    ['vm_memory_high_watermark.absolute', '900MiB', { memoryWatermark: { absoluteMiB: 900 } }],
  ])("sets RabbitMQ's %s", (name, value, keys) => {
    expect(errorOf(() => render(describeCluster('rabbitmq', { settings: { [name]: value } })))).toContain(
      Object.keys(keys)[0],
    );
    expect(render(describeCluster('rabbitmq', keys))).toContain(`${name}=${value}`);
  });

  it('rejects a watermark that is a bare number', () => {
    expect(() => render(describeCluster('rabbitmq', { memoryWatermark: 0.7 }))).toThrow(
      'e.g. { relative: 0.7 }',
    );
  });

  it.each([
    ['kafka', 'controllerMemoryMiB'],
    ['rocketmq', 'proxyMemoryMiB'],
    ['rocketmq', 'nameServerMemoryMiB'],
  ])('gives %s its %s', (product, key) => {
    expect(render(describeCluster(product, { [key]: 777 }))).toMatch(/memoryMiB:777/i);
    for (const name of [key, 'memoryMiB'])
      expect(() => render(describeCluster(product, { [name]: 64 }))).toThrow(`${name}: must be`);
  });
});

it.each([
  ['x-expires', 'expiresMilliseconds', 5000, 'quorum'],
  ['x-consumer-timeout', 'consumerTimeoutMilliseconds', 90_000, 'quorum'],
  ['x-queue-leader-locator', 'leaderLocator', 'balanced', 'quorum'],
  ['x-quorum-initial-group-size', 'initialGroupSize', 2, 'quorum'],
  ['x-stream-max-segment-size-bytes', 'maxSegmentSizeBytes', 9000, 'stream'],
  ['x-stream-filter-size-bytes', 'filterSizeBytes', 32, 'stream'],
])('a queue gets %s from the advised key %s', (argument, key, value, type) => {
  const declare = (queue: object) =>
    render(describeCluster('rabbitmq', { queues: { jobs: { type, ...queue } } }));
  expect(() => declare({ arguments: { [argument]: value } })).toThrow(`use ${key}`);
  expect(declare({ [key]: value })).toContain(`${argument}:${value}`);
});

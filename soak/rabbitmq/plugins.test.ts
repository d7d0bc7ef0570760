import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { must } from '../../scripts/command';
import { PluginSettings } from '../../test/e2e/apps/plugins';
import { TinyPlugin } from '../../test/e2e/plugins/tiny-plugin';
import { evaluate } from '../../test/e2e/support/broker';
import { containers } from '../../test/e2e/support/containers';
import { Deployment } from '../../test/e2e/support/deployment';
import { frugalImages } from '../../test/e2e/support/test-images';
import { announce, connect, drain } from '../../test/e2e/support/traffic';

const image = frugalImages().rabbitmq;
const prefix = 'e2e-plugins';
const HOSTS = [1, 2, 3].map((number) => `${prefix}-mq-${number}`);
const TYPES = ['x-consistent-hash', 'x-tiny'] as const;
const deployment = new Deployment<PluginSettings>(
  { prefix, subnet: '172.27.30.0/24', image, plugins: [], files: [], types: [] },
  'plugins',
);
let tiny: TinyPlugin;

beforeAll(async () => {
  tiny = new TinyPlugin(image);
  await deployment.mustApply();
});
afterAll(async () => {
  await deployment.remove();
  tiny.remove();
});

const onAll = (expressions: string): Promise<readonly string[]> =>
  Promise.all(HOSTS.map((host) => evaluate(host, expressions)));
/** Identifies each start of a broker, even within one container. */
const processes = async (): Promise<unknown> => [
  await containers(HOSTS),
  await onAll('{os:getpid(), whereis(rabbit_sup)}.'),
];
const running = (): Promise<readonly string[]> =>
  onAll('[Vsn || {tiny_exchange, _, Vsn} <- application:which_applications()].');

/** Publishes through each node to each exchange, and expects every message in the queue. */
async function expectRouted(): Promise<void> {
  const outputs = await deployment.outputs();
  let sent = 0;
  for (const endpoint of outputs.amqp_endpoint.split(',')) {
    const connection = connect({ ...outputs, amqp_endpoint: endpoint });
    for (const type of TYPES) await announce(connection, type, sent++, 1);
    await connection.close();
  }
  const connection = connect(outputs);
  expect((await drain(connection, 'orders', sent)).size).toBe(HOSTS.length * TYPES.length);
  await connection.close();
}

describe('the plugins of a cluster', () => {
  it('are added while the brokers run, and their exchanges come when all nodes have them', async () => {
    const before = await processes();
    const file = tiny.file();
    deployment.change({ plugins: ['rabbitmq_consistent_hash_exchange'], files: [file], types: TYPES });
    const { code, output } = await deployment.apply();
    expect(code, output).toBe(0);
    expect(output).toContain(createHash('sha256').update(readFileSync(file)).digest('hex'));
    expect(await processes()).toEqual(before);
    await expectRouted();
    const logs = await Promise.all(HOSTS.map((host) => must('docker', 'logs', host)));
    const imports = logs.map((log) => /Plugins changed[^]*Importing \w+ 2 exchanges/.test(log));
    expect(imports).toEqual([false, false, true]);
  });

  it('restart the nodes in turn for another file of a running plugin', async () => {
    deployment.change({ files: [tiny.file({ version: '2.0.0' })] });
    const { code, output } = await deployment.apply();
    expect(code, output).toBe(0);
    expect(output).toContain('restarting (/etc/rabbitmq/community/tiny_exchange.ez.base64)');
    expect(await running()).toEqual(HOSTS.map(() => '["2.0.0"]'));
    await expectRouted();
  });

  it('are removed while the brokers run', async () => {
    const before = await processes();
    deployment.change({ plugins: [], files: [], types: [] });
    await deployment.mustApply();
    expect(await onAll('rabbit_plugins:active().')).toEqual(HOSTS.map(() => '[]'));
    expect(await processes()).toEqual(before);
  });

  it('fail the deploy at the first node when its image is missing one', async () => {
    const before = await processes();
    await must('docker', 'exec', HOSTS[0] ?? '', 'sh', '-c', 'rm -r /plugins/rabbitmq_random_exchange-*');
    deployment.change({ plugins: ['rabbitmq_random_exchange'] });
    const { code, output } = await deployment.apply();
    expect(output).toContain('reload failed: the image has no plugin rabbitmq_random_exchange');
    expect(code).toBe(1);
    expect(await onAll('rabbit_plugins:active().')).toEqual(HOSTS.map(() => '[]'));
    expect(await processes()).toEqual(before);
  });
});

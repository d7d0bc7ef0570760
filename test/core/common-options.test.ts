import { App, TerraformStack } from 'cdktf';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as brokers from '../../lib';
import { verificationOf } from '../../lib/command/backup/product-verification';
import { EnvironmentStack, parseSettings } from '../../lib/environments';
import { synthWithRequests } from '../rollout/requests';

type Create = (stack: TerraformStack, props: Pick<brokers.ServerGroupProps, 'platform'>) => unknown;

function built<Made>(create: (...parts: Parameters<Create>) => Made): [TerraformStack, Made] {
  const stack = new TerraformStack(new App(), 'test');
  return [stack, create(stack, { platform: new brokers.DockerPlatform(stack, 'docker') })];
}

/** Synthesises a stack, and returns it with the requests that its agents get. */
function textOf(stack: TerraformStack): string {
  const folder = mkdtempSync(join(tmpdir(), 'common-options-'));
  onTestFinished(() => {
    rmSync(folder, { recursive: true });
  });
  const text = synthWithRequests(stack, folder);
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((each) => each.isFile());
  return [text, ...files.map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'utf8'))].join(
    '\n',
  );
}

const synth = (create: Create): string => textOf(built(create)[0]);

describe('memoryMiB', () => {
  describe.each([brokers.KafkaCluster, brokers.RocketMqCluster])('of $name', (Cluster) => {
    const withMemory = (memoryMiB: number | { broker: number }) =>
      synth((stack, props) => new Cluster(stack, 'mq', { ...props, memoryMiB }));

    it('is that of the brokers when it is a number', () => {
      expect(withMemory(2048)).toBe(withMemory({ broker: 2048 }));
      expect(withMemory(2048)).not.toBe(withMemory(4096));
    });

    it('names both forms in an error', () => {
      expect(() => withMemory('2g' as never)).toThrow('memoryMiB must be a number, or an object');
      expect(() => withMemory(1)).toThrow(/memoryMiB must be .*, got 1/);
    });
  });
});

it('a pair has nodes, like a cluster', () => {
  const [, pair] = built((stack, props) => {
    const listeners = new brokers.RabbitMqCluster(stack, 'mq', props).listeners();
    return new brokers.HaproxyPair(stack, 'front', { ...props, listeners });
  });
  expect(pair.nodes.map(({ name }) => name)).toEqual(['front-1', 'front-2']);
});

it.each([
  ['rabbitmq', 'channel_max'],
  ['rocketmq', 'sendMessageThreadPoolNums'],
  ['kafka', 'num.io.threads'],
  ['zookeeper', 'maxClientCnxns'],
  ['valkey', 'databases'],
])('an environment with a cluster of %s takes settings', (product, key) => {
  const machines = ['ops@10.0.0.1', 'ops@10.0.0.2', 'ops@10.0.0.3'];
  const front = ['rabbitmq', 'rocketmq'].includes(product) ? { frontEnd: 'haproxy-keepalived' } : {};
  const clusters = { mq: { product, ...front, settings: { [key]: 77 } } };
  const values = { machines, clients: ['10.0.0.0/8'], clusters };
  const stack = new EnvironmentStack(new App(), 'test', parseSettings('test.yaml', values));
  expect(textOf(stack)).toMatch(new RegExp(`${key}[ =]+77`));
});

it("backup verify says that it cannot create a product of the user's own", () => {
  const trial = { classes: { cluster: 'NatsCluster', version: 'NatsVersion' }, props: {} };
  expect(() => verificationOf({ product: 'nats', trial })).toThrow(
    'only the products of this package, got nats',
  );
});

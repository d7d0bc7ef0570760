import { App, Testing, TerraformStack } from 'cdktf';
import * as brokers from '../../../lib';
import * as alicloud from '../../../lib/alicloud';
import { compareWithState } from '../../../lib/core/terraform/cli/state-comparison';
import { StateResource } from '../../../lib/core/terraform/cli/state-file';
import { Block, ConfigurationFile } from '../../../lib/core/terraform/expressions/references';
import { verdictOf } from '../../../lib/rollout/status/verdict';
import { PLATFORMS } from './platforms';
import { Change, CHANGES, declareProgram, PRODUCTS } from './undeployed-programs';

type Platform = keyof typeof PLATFORMS;

const PLATFORM_NAMES = Object.keys(PLATFORMS) as Platform[];
const rabbitMq = (cluster: unknown): brokers.RabbitMqCluster => cluster as brokers.RabbitMqCluster;
const HOUR = { every: '1h' } as const;

function render(stack: TerraformStack): ConfigurationFile {
  return JSON.parse(Testing.synth(stack, true)) as ConfigurationFile;
}

function synthesise(platform: Platform, product: keyof typeof PRODUCTS, change?: Change): ConfigurationFile {
  return render(declareProgram(new App(), platform, product, change));
}

/** Stores each resource as an apply would, except that an expression evaluates to its own text. */
function apply({ resource = {} }: ConfigurationFile): readonly StateResource[] {
  return Object.entries(resource).flatMap(([type, blocks = {}]) =>
    Object.entries(blocks).map(([name, block = {}]) => {
      const values = JSON.parse(JSON.stringify(block).replace(/\$(\$\{)|%(%\{)/g, '$1$2')) as Block;
      const { input, triggers_replace: triggers, count = 1, for_each: set } = values;
      const attributes =
        type === 'terraform_data'
          ? { input: { value: input }, triggers_replace: { value: triggers } }
          : values;
      const [, list] = /^\$\{toset\((\[[^$\\]*?"\]|\[\])\)\}$/.exec(typeof set === 'string' ? set : '') ?? [];
      const keys = list
        ? (JSON.parse(list) as string[])
        : [...Array(typeof count === 'number' ? count : 1).keys()];
      return { mode: 'managed', type, name, instances: keys.map((key) => ({ index_key: key, attributes })) };
    }),
  );
}

function listChanged(deployed: ConfigurationFile, declared: ConfigurationFile): readonly string[] {
  return compareWithState(declared, apply(deployed)).changed;
}

function expectFoundBothWays(one: ConfigurationFile, other: ConfigurationFile): void {
  expect(listChanged(other, other)).toEqual([]);
  expect(listChanged(one, other)).not.toEqual([]);
  expect(listChanged(other, one)).not.toEqual([]);
}

describe.each(PLATFORM_NAMES)('a change that is not deployed on %s', (platform) => {
  let plain: ConfigurationFile;
  beforeAll(() => void (plain = synthesise(platform, 'RabbitMQ')));

  it.each(['Kafka', 'RocketMQ', 'Valkey', 'ZooKeeper'] as const)(
    'is found in a container of %s',
    (product) => {
      const change = CHANGES['a limit of open files'];
      expectFoundBothWays(synthesise(platform, product), synthesise(platform, product, change));
    },
  );

  it.each<[string, Change]>([
    ...Object.entries(CHANGES),
    ['a memory limit', { props: () => ({ memoryMiB: 3000 }) }],
    ['a version', { props: () => ({ version: brokers.RabbitMqVersion.of('4.2') }) }],
    ['a port', { props: () => ({ extraLines: ['listeners.tcp.default = 5680'] }) }],
    ['fewer hosts', { props: () => ({ hosts: 1 }) }],
    ['a queue', { add: (_, __, cluster) => rabbitMq(cluster).addQueue('jobs') }],
    [
      'a front end',
      {
        add: (stack, on, cluster) =>
          new brokers.HaproxyPair(stack, 'front', {
            platform: on,
            listeners: [brokers.HaproxyListener.amqp(rabbitMq(cluster))],
            ...(platform === 'SSH' && { floatingAddress: '10.0.0.100' }),
          }),
      },
    ],
    [
      'a backup',
      {
        add: (stack, _, cluster) =>
          new brokers.Backup(stack, 'backup', {
            of: [rabbitMq(cluster)],
            to: brokers.Backup.folder('/mnt/b'),
            ...HOUR,
          }),
      },
    ],
  ])('is found: %s', (_, change) => {
    expectFoundBothWays(plain, synthesise(platform, 'RabbitMQ', change));
  });
});

it.each<[string, (stack: TerraformStack, value: number) => unknown]>([
  [
    'an image',
    (stack, value) => {
      const images = brokers.Images.fromRegistry({ rabbitmq: `example.com/rabbitmq:4.3.${value}` });
      const platform = new brokers.DockerPlatform(stack, 'docker', { subnet: '172.29.0.0/24', images });
      return new brokers.RabbitMqCluster(stack, 'mq', { platform });
    },
  ],
  [
    'a published port',
    (stack, value) => {
      const platform = PLATFORMS.Docker(stack, 'docker');
      platform.publish(new brokers.RabbitMqCluster(stack, 'mq', { platform }), { amqp: 5670 + value });
    },
  ],
  [
    'a firewall rule',
    (stack, value) => {
      const { connections } = new brokers.RabbitMqCluster(stack, 'mq', {
        platform: PLATFORMS.ECS(stack, 'ecs'),
      });
      connections.allowFrom(brokers.Peer.ipv4(`10.${value}.0.0/16`), brokers.Port.tcp(5672));
    },
  ],
  ...(['instanceType', 'dataDisk'] as const).map(
    (option): [string, (stack: TerraformStack, value: number) => unknown] => [
      `another ${option}`,
      (stack, value) => {
        new alicloud.AlibabaCloudProvider(stack, 'alicloud', { region: 'cn-hangzhou' });
        const network = new alicloud.Network(stack, 'network', {
          cidr: '10.0.0.0/16',
          zones: ['cn-hangzhou-h'],
        });
        const changed = { instanceType: `ecs.g8i.${2 * value}xlarge`, dataDisk: { sizeGiB: 100 * value } };
        const platform = new alicloud.EcsPlatform(stack, 'ecs', {
          network,
          machineImage: alicloud.MachineImage.of('m-1', 'debian-13'),
          machines: { rabbitmq: { instanceType: 'ecs.g8i.large', [option]: changed[option] } },
        });
        return new brokers.RabbitMqCluster(stack, 'mq', { platform, hosts: 1 });
      },
    ],
  ),
])('finds a change of a platform: %s', (_, declare) => {
  const withValue = (value: number): ConfigurationFile => {
    const stack = new TerraformStack(new App(), 'prod');
    declare(stack, value);
    return render(stack);
  };
  expectFoundBothWays(withValue(1), withValue(2));
});

it.each<[string, string, Block, object, boolean]>([
  ['a step that has failed', 'terraform_data', {}, { status: 'tainted', attributes: {} }, true],
  [
    'text beside an expression',
    'terraform_data',
    { input: '${a.b.id} x' },
    { input: { value: 'i y' } },
    true,
  ],
  [
    'the value of an expression',
    'terraform_data',
    { input: '${a.b.id} x' },
    { input: { value: 'i x' } },
    false,
  ],
  ['escaped text', 'terraform_data', { input: '$${a} e\u0301' }, { input: { value: '${a} é' } }, false],
  ['an ignored argument', 'alicloud_vpc', { a: 1, lifecycle: { ignore_changes: ['a'] } }, { a: 2 }, false],
  ['a removed tag', 'alicloud_vpc', { tags: {} }, { tags: { team: 'a' } }, true],
  ['reformatted JSON', 'alicloud_ram_role', { document: '{"a":1}' }, { document: '{ "a": 1 }' }, false],
  [
    'a sorted set',
    'docker_volume',
    { labels: [{ a: 2 }, { a: 1 }] },
    { labels: [{ a: 1 }, { a: 2 }] },
    false,
  ],
  ["another provider's argument", 'random_id', { keepers: 'a' }, { keepers: 'b' }, false],
])('judges %s', (_, type, block, stored, isChanged) => {
  const instance = 'attributes' in stored ? stored : { attributes: stored };
  const state = [{ mode: 'managed', type, name: 'one', instances: [instance] }] as readonly StateResource[];
  const { changed } = compareWithState({ resource: { [type]: { one: block } } }, state);
  expect(changed).toEqual(isChanged ? [`${type}.one`] : []);
});

it('makes status exit with 3', () => {
  expect(verdictOf([{ name: 'mq', state: 'healthy', hosts: [] }], 'prod', [], [], [], true)).toEqual({
    code: 3,
    advice: ['The code has changes that are not deployed. To preview them: npx cdktf diff prod'],
  });
});

import { App, TerraformStack } from 'cdktf';
import * as brokers from '../../../lib';
import { CommandResult, Engine } from '../../../lib/rollout/agent/engine/engine';
import { DeclaredGroup, DeclaredService } from '../../../lib/rollout/agent/request';
import { findDefaultUpgrade } from '../../../lib/rollout/agent/service/default-version';
import { PLATFORMS } from '../../core/terraform/platforms';
import { REQUESTS, synthWithRequests } from '../requests';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Has one container, whose product prints `answer` as its release. Without one, its image is missing. */
class ProbedEngine extends Engine {
  public constructor(
    private readonly state: 'running' | 'exited',
    private readonly answer?: string,
  ) {
    super();
  }

  public override inspect(): Promise<string> {
    return Promise.resolve(`${this.state} sha256:1 previous`);
  }

  public override run([verb]: readonly string[]): Promise<CommandResult> {
    const answers = this.answer !== undefined && (verb === 'run' || this.state === 'running');
    return Promise.resolve({ code: answers ? 0 : 125, stdout: `component ${this.answer}`, stderr: '' });
  }
}

type Create = (stack: TerraformStack, platform: brokers.IPlatform) => unknown;

/** Returns the services of the first host of the group `mq`. */
function declare(create: Create): readonly DeclaredService[] {
  const stack = new TerraformStack(new App(), 'shop');
  create(stack, PLATFORMS.SSH(stack, 'servers'));
  const [path = ''] = /requests\/mq-\w+\.json/.exec(synthWithRequests(stack)) ?? [];
  return (JSON.parse(readFileSync(join(REQUESTS, path), 'utf8')) as DeclaredGroup).hosts[0]?.services ?? [];
}

async function listProblems(create: Create, engine: Engine): Promise<readonly string[]> {
  const found = declare(create).map((declared) =>
    findDefaultUpgrade({ engine, container: 'mq-1', declared }),
  );
  return [...new Set(await Promise.all(found))].filter((problem) => problem !== undefined);
}

const valkey: Create = (stack, platform) => new brokers.ValkeyReplication(stack, 'mq', { platform });

it.each([
  [brokers.RabbitMqCluster, 'rabbit-4.2.9', "RabbitMqVersion.of('4.2')"],
  [brokers.KafkaCluster, '/opt/kafka/lib/kafka-clients-4.3.2.jar', "KafkaVersion.of('4.3')"],
  [brokers.RocketMqCluster, '/opt/rocketmq/lib/rocketmq-broker-5.6.0.jar', "RocketMqVersion.of('5.6')"],
  [brokers.ZooKeeperEnsemble, '/opt/zookeeper/lib/zookeeper-3.9.7.jar', "ZooKeeperVersion.of('3.9')"],
  [brokers.ValkeyReplication, 'Valkey server v=8.1.1 sha=00000000:0', "ValkeyVersion.of('8.1')"],
])('a default version of product %# does not replace %s', async (Cluster, answer, line) => {
  for (const state of ['running', 'exited'] as const) {
    const create: Create = (stack, platform) => new Cluster(stack, 'mq', { platform });
    expect(await listProblems(create, new ProbedEngine(state, answer))).toEqual([
      expect.stringContaining(`add the line version: ${line}`),
    ]);
  }
});

it.each<[string, Create, string | undefined]>([
  ['another release of the default series', valkey, 'Valkey server v=9.1.0'],
  ['an image of Redis', valkey, 'sh: 1: valkey-server: not found'],
  ['a missing image', valkey, undefined],
  [
    'another series if the version is set',
    (stack, platform) =>
      new brokers.KafkaCluster(stack, 'mq', { platform, version: brokers.KafkaVersion.V4_4 }),
    'kafka-clients-4.3.2.jar',
  ],
  [
    'monitoring, whose version is a minimum',
    (stack, platform) => new brokers.Monitoring(stack, 'mq', { platform }),
    'victoria-metrics-v1.154.1',
  ],
])('a deploy may replace %s', async (_, create, answer) => {
  expect(await listProblems(create, new ProbedEngine('running', answer))).toEqual([]);
});

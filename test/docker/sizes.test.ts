import { Lazy, TerraformStack } from 'cdktf';
import { Images } from '../../lib/core/images';
import { Secret } from '../../lib/core/secret';
import { DockerPlatform } from '../../lib/docker/docker-platform';
import { RabbitMqCluster } from '../../lib/rabbitmq/cluster';
import { RabbitMqVersion } from '../../lib/rabbitmq/versions/version';
import { RocketMqCluster } from '../../lib/rocketmq/cluster';
import { errorOf } from '../error-of';
import { LINEAR_LIMIT } from '../linear-limit';
import { group, host, resourcesOf, stack } from './fixture';

const images = Images.onEngine({ rabbitmq: 'rabbitmq:test', rocketmq: 'rocketmq:test' });
const platformOf = (scope: TerraformStack): DockerPlatform =>
  new DockerPlatform(scope, 'docker', { subnet: '172.29.0.0/24', images });

function brokers(fill: (cluster: RabbitMqCluster, scope: TerraformStack) => void): TerraformStack {
  const scope = stack();
  const version = RabbitMqVersion.V4_3;
  fill(new RabbitMqCluster(scope, 'mq', { platform: platformOf(scope), hosts: 1, version }), scope);
  return scope;
}

const withTopics = (count: number): TerraformStack => {
  const scope = stack();
  const cluster = new RocketMqCluster(scope, 'mq', { platform: platformOf(scope) });
  for (let topic = 1; topic <= count; topic += 1) cluster.addTopic(`topic-${topic}`);
  return scope;
};

describe('the size of a stack on Docker', () => {
  it('is limited by what fits into the environment of a process', () => {
    const scope = stack();
    const tokens = Array.from({ length: 15_000 }, (_, index) =>
      Lazy.stringValue({ produce: () => `\${var.all[${index}]}` }),
    );
    platformOf(scope).place(() => group(host('app-1', { operations: { ready: tokens } })));
    expect(errorOf(() => resourcesOf(scope))).toBe(
      'ValidationError: app: a group can have at most 15000 different secrets and Terraform expressions, got 15001. Declare fewer users with their own password.',
    );
  });

  it.each([
    ['generated', 1, (scope: TerraformStack, name: string) => Secret.generate(scope, name)],
    ['derived', 0, (_: TerraformStack, name: string, seed: Secret) => seed.derive(name)],
  ])('with 500 %s passwords gets %i warnings', (_, count, password) => {
    const made = brokers((cluster, scope) => {
      const seed = Secret.generate(scope, 'seed');
      for (let user = 0; user < 500; user += 1)
        cluster.addUser(`u${user}`, { password: password(scope, `u${user}`, seed) });
    });
    resourcesOf(made);
    const notes = made.node.findAll().flatMap(({ node }) => node.metadata.map(({ data }) => String(data)));
    expect(notes.filter((note) => note.includes('secret.derive(name)'))).toHaveLength(count);
  });

  it('has room for 40,000 topics of RocketMQ', LINEAR_LIMIT, () => {
    // `Testing.synth` copies an object once for each of its keys, which a real synth does not.
    expect(JSON.stringify(withTopics(40_000).toTerraform())).toContain('"topic topic-40000"');
  });

  it('is rejected early if even the names would not fit', LINEAR_LIMIT, () => {
    const declare = (): unknown =>
      brokers((cluster) => {
        for (let queue = 0; queue < 400_000; queue += 1) cluster.addQueue(`q${queue}`);
      });
    expect(errorOf(declare)).toContain('a stack can declare at most 50000 objects of one kind');
  });
});

import { TerraformStack } from 'cdktf';
import { DockerPlatform } from '../../lib/docker/docker-platform';
import { Images } from '../../lib/core/images';
import { RabbitMqCluster } from '../../lib/rabbitmq/cluster';
import { RabbitMqVersion } from '../../lib/rabbitmq/version';
import { RocketMqCluster } from '../../lib/rocketmq/cluster';
import { Secret } from '../../lib/core/secret';
import { refusalOf } from '../refusal';
import { resourcesOf, stack } from './fixture';

const images = Images.onEngine({ rabbitmq: 'rabbitmq:test', rocketmq: 'rocketmq:test' });
const platformOf = (scope: TerraformStack): DockerPlatform =>
  new DockerPlatform(scope, 'docker', { subnet: '172.29.0.0/24', images });

function brokers(fill: (cluster: RabbitMqCluster, scope: TerraformStack) => void): TerraformStack {
  const scope = stack();
  const version = RabbitMqVersion.V4_3;
  fill(new RabbitMqCluster(scope, 'mq', { platform: platformOf(scope), nodes: 1, version }), scope);
  return scope;
}

const withUsers = (count: number): TerraformStack =>
  brokers((cluster, scope) => {
    const password = Secret.generate(scope, 'password');
    for (let user = 1; user <= count; user += 1) cluster.addUser(`user-${user}`, { password });
  });

const withTopics = (count: number): TerraformStack => {
  const scope = stack();
  const cluster = new RocketMqCluster(scope, 'mq', { platform: platformOf(scope) });
  for (let topic = 1; topic <= count; topic += 1) cluster.addTopic(`topic-${topic}`);
  return scope;
};

describe('the size of a stack on Docker', () => {
  it('ends where the passwords of a host do not fit into a variable of the deploy', () => {
    // A variable of 128 KiB takes 1,166 of these.
    expect(resourcesOf(withUsers(1150))).toHaveProperty('terraform_data');
    const message = refusalOf(() => resourcesOf(withUsers(1200)));
    expect(message).toMatch(
      /^ValidationError: mq-1: secrets must be at most 98286 bytes together, names included, got \d+ of 1202: declare fewer users with a password$/,
    );
  });

  it('ends where the topics of RocketMQ do not fit', () => {
    expect(refusalOf(() => resourcesOf(withTopics(40_000)))).toMatch(
      /^ValidationError: mq-1: files of a host must be at most 125000 bytes when they are compressed, got \d+: declare fewer .*topics/,
    );
  });

  it('is refused at once where no names would fit', () => {
    const declare = (): unknown =>
      brokers((cluster) => {
        for (let queue = 0; queue < 400_000; queue += 1) cluster.addQueue(`q${queue}`);
      });
    expect(refusalOf(declare)).toContain('a stack declares at most 50000 of a kind');
  });
});

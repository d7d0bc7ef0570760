import { App, TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import * as brokers from '../../../lib';
import { ISavable } from '../../../lib/core/savable';

type Cluster = new (scope: Construct, id: string, props: object) => ISavable;

/** Returns the props with which `verify` deploys a temporary cluster to test this cluster's backups. */
function trialPropsOf(name: string, props: object): object {
  const app = new App();
  const stack = new TerraformStack(app, 'local');
  const platform = new brokers.DockerPlatform(stack, 'docker', { subnet: '172.29.0.0/24' });
  const exported: Readonly<Record<string, unknown>> = brokers;
  let trial = {};
  new (exported[name] as Cluster)(stack, 'it', { ...props, platform }).keepBackups({
    withKeepers: (spec, cluster) => {
      trial = cluster.trial.props;
      return spec;
    },
  });
  stack.prepareStack();
  stack.toTerraform();
  return JSON.parse(JSON.stringify(trial)) as object;
}

describe('the cluster of verify', () => {
  it.each([
    [
      'ValkeyReplication',
      {
        ...{ memoryMiB: 8192, settings: { databases: 32, hz: 20, 'maxmemory-policy': 'allkeys-lru' } },
        extraLines: ['maxmemory 6gb', 'hash-max-listpack-entries 1000'],
      },
      {
        memoryMiB: 8192,
        extraLines: [
          'maxmemory 6gb',
          'hash-max-listpack-entries 1000',
          'databases 32',
          'maxmemory-policy allkeys-lru',
        ],
      },
    ],
    [
      'ZooKeeperEnsemble',
      { memoryMiB: 4096, extraLines: ['jute.maxbuffer=4000000'] },
      { memoryMiB: 4096, settings: { 'jute.maxbuffer': '4000000' } },
    ],
    [
      'RabbitMqCluster',
      {
        ...{ memoryMiB: 4096, defaultQueueType: 'quorum', plugins: ['rabbitmq_shovel'] },
        settings: { 'deprecated_features.permit.transient_nonexcl_queues': true, channel_max: 9 },
      },
      {
        ...{ memoryMiB: 4096, defaultQueueType: 'quorum' },
        extraLines: ['deprecated_features.permit.transient_nonexcl_queues = true'],
      },
    ],
    ['KafkaCluster', { memoryMiB: { broker: 4096 } }, { hosts: 1, memoryMiB: { broker: 4096 } }],
    ['RocketMqCluster', { memoryMiB: { broker: 4096 } }, { hosts: 1, memoryMiB: { broker: 4096 } }],
  ])('has the settings of a %s that its data depends on', (name, props, expected) => {
    const trial = trialPropsOf(name, props);
    expect(trial).toMatchObject(expected);
    expect(trialPropsOf(name, trial)).toEqual(trial);
  });
});

import { TerraformStack } from 'cdktf';
import * as lib from '../../../lib';
import { OPTIONS as BACKUP } from '../../../lib/backup/options.generated';
import { TEXT } from '../../../lib/core/model/options/option-kinds';
import { OPTIONS as CORE } from '../../../lib/core/options.generated';
import { OPTIONS as KAFKA } from '../../../lib/kafka/options.generated';
import { OPTIONS as MONITORING } from '../../../lib/monitoring/options.generated';
import { OPTIONS as PROXY } from '../../../lib/proxy/options.generated';
import { OPTIONS as RABBITMQ } from '../../../lib/rabbitmq/options.generated';
import { OPTIONS as ROCKETMQ } from '../../../lib/rocketmq/options.generated';
import { OPTIONS as VALKEY } from '../../../lib/valkey/options.generated';
import { OPTIONS as ZOOKEEPER } from '../../../lib/zookeeper/options.generated';
import { TokenCase } from './probe';

type Stack = TerraformStack;
const version = lib.RabbitMqVersion.V4_3;
const on = (s: Stack) => ({
  platform:
    (s.node.tryFindChild('docker') as lib.DockerPlatform | undefined) ??
    new lib.DockerPlatform(s, 'docker', { subnet: '172.29.0.0/24' }),
});
const secret = (s: Stack) => lib.Secret.fromVariable(s, `secret${s.node.children.length}`);
const tls = (s: Stack, o: object) => ({ tls: { certificate: secret(s), key: secret(s), ...o } });
const rabbit = (s: Stack, o = {}) => new lib.RabbitMqCluster(s, 'a', { ...on(s), version, hosts: 1, ...o });
const existing = (s: Stack, o = {}) =>
  lib.RabbitMqCluster.fromAttributes(s, 'old', { nodes: ['10.0.0.1'], version, ...o });
const kafka = (s: Stack, o = {}) => new lib.KafkaCluster(s, 'a', { ...on(s), ...o });
const rocket = (s: Stack, o = {}) => new lib.RocketMqCluster(s, 'a', { ...on(s), ...o });
const valkey = (s: Stack, o = {}) => new lib.ValkeyReplication(s, 'a', { ...on(s), ...o });
const zookeeper = (s: Stack, o = {}) => new lib.ZooKeeperEnsemble(s, 'a', { ...on(s), ...o });
const monitoring = (s: Stack, o = {}) => new lib.Monitoring(s, 'm', { ...on(s), ...o });
const servers = { nodes: [{ name: 'a-1', address: '10.0.0.1' }] };
const pair = (s: Stack, o = {}) =>
  new lib.HaproxyPair(s, 'p', { ...on(s), listeners: [lib.HaproxyListener.amqp(servers)], ...o });
const listen = (s: Stack, o = {}) => pair(s, { listeners: [lib.HaproxyListener.amqp(servers, o)] });
const backup = (s: Stack, o = {}) =>
  new lib.Backup(s, 'b', { of: [zookeeper(s)], to: lib.Backup.folder('/srv/b'), ...o });
const remote = (s: Stack, o = {}) =>
  lib.LinkEndpoint.address('mq.example.com', { user: 'u', password: secret(s), ...o });
const ends = (s: Stack, o = {}) => ({
  source: { endpoint: remote(s), queue: 'a', ...o },
  destination: { endpoint: remote(s), queue: 'b' },
});
const mirror = (s: Stack, o = {}) =>
  kafka(s).addMirror('m', { from: { servers: ['old:9092'] }, topics: ['t'], ...o });

function federate(s: Stack, o: object): unknown {
  const cluster = rabbit(s);
  cluster.addUpstream('u', { endpoint: remote(s), ...o });
  return cluster.addPolicy('p', { pattern: '.*', definition: { 'federation-upstream': 'u' } });
}

function watched(s: Stack, method: 'addAlert' | 'addPanel' | 'addThreshold', options: object): void {
  const [cluster, watcher] = [rabbit(s), monitoring(s)];
  watcher.watch(cluster);
  watcher[method](cluster, options as never);
}

export const PRODUCT_CASES: readonly TokenCase[] = [
  ['RabbitMqClusterProps', RABBITMQ.RabbitMqClusterProps, (s, o) => rabbit(s, o)],
  ['WarrenProps', RABBITMQ.WarrenProps, (s, o) => new lib.Warren(s, 'a', { ...on(s), version, ...o })],
  ['RabbitMqAdministrator', RABBITMQ.RabbitMqAdministrator, (s, o) => rabbit(s, { administrator: o })],
  ['RabbitMqTls', RABBITMQ.RabbitMqTls, (s, o) => rabbit(s, tls(s, o))],
  [
    'ResourceLimit',
    RABBITMQ.ResourceLimit,
    (s, o) => rabbit(s, Object.keys(o).length > 0 ? { diskFreeLimit: o } : {}),
  ],
  ['QueueOptions', RABBITMQ.QueueOptions, (s, o) => rabbit(s).addQueue('q', o)],
  ['QueueAlarm', RABBITMQ.QueueAlarm, (s, o) => rabbit(s).addQueue('q', { alarm: { backlog: 5, ...o } })],
  ['ExchangeOptions', RABBITMQ.ExchangeOptions, (s, o) => rabbit(s).addExchange('e', o)],
  ['VhostOptions', RABBITMQ.VhostOptions, (s, o) => rabbit(s).addVhost('v', o)],
  ['UserOptions', RABBITMQ.UserOptions, (s, o) => rabbit(s).addUser('u', o)],
  [
    'RabbitMqApplicationOptions',
    RABBITMQ.RabbitMqApplicationOptions,
    (s, o) => rabbit(s).addApplication('u', o),
  ],
  [
    'PermissionOptions',
    RABBITMQ.PermissionOptions,
    (s, o) => rabbit(s).addUser('u', { permissions: [{ read: '.*', ...o }] }),
  ],
  [
    'PolicyOptions',
    RABBITMQ.PolicyOptions,
    (s, o) => rabbit(s).addPolicy('p', { pattern: '.*', definition: { 'max-length': 5 }, ...o }),
  ],
  [
    'BindingOptions',
    RABBITMQ.BindingOptions,
    (s, o) =>
      rabbit(s).addBinding({
        source: 'amq.topic',
        destination: 'amq.direct',
        destinationType: 'exchange',
        ...o,
      }),
  ],
  [
    'NodeFileOptions',
    RABBITMQ.NodeFileOptions,
    (s, o) => {
      rabbit(s).addFile('/etc/rabbitmq/extra', { text: 'a', ...o });
    },
  ],
  ['ShovelOptions', RABBITMQ.ShovelOptions, (s, o) => rabbit(s).addShovel('s', { ...ends(s), ...o })],
  [
    'StaticShovelOptions',
    RABBITMQ.StaticShovelOptions,
    (s, o) => rabbit(s).addStaticShovel('s', { ...ends(s), ...o }),
  ],
  ['ShovelEnd', RABBITMQ.ShovelEnd, (s, o) => rabbit(s).addShovel('s', ends(s, o))],
  ['UpstreamOptions', RABBITMQ.UpstreamOptions, (s, o) => federate(s, o)],
  ['AddressLinkOptions', RABBITMQ.AddressLinkOptions, (s, o) => federate(s, { endpoint: remote(s, o) })],
  [
    'RabbitMqClusterAttributes',
    RABBITMQ.RabbitMqClusterAttributes,
    (s, o) => pair(s, { listeners: [lib.HaproxyListener.amqp(existing(s, o))] }),
  ],
  [
    'ManagementAccess',
    RABBITMQ.ManagementAccess,
    (s, o) => existing(s, { management: { user: 'u', password: secret(s), ...o } }).addQueue('q'),
  ],
  ['KafkaClusterProps', KAFKA.KafkaClusterProps, (s, o) => kafka(s, o)],
  [
    'KafkaDedicatedControllers',
    KAFKA.KafkaDedicatedControllers,
    (s, o) => kafka(s, { dedicatedControllers: o }),
  ],
  ['KafkaMemory', KAFKA.KafkaMemory, (s, o) => kafka(s, { memoryMiB: o })],
  ['KafkaQuota', KAFKA.KafkaQuota, (s, o) => kafka(s, { defaultQuota: { requestPercentage: 50, ...o } })],
  ['KafkaTopicOptions', KAFKA.KafkaTopicOptions, (s, o) => kafka(s).addTopic('t', o)],
  ['KafkaUserOptions', KAFKA.KafkaUserOptions, (s, o) => kafka(s).addUser('u', o)],
  [
    'KafkaAclOptions',
    KAFKA.KafkaAclOptions,
    (s, o) => {
      const cluster = kafka(s);
      cluster.addAcl(cluster.addUser('u'), { operations: ['Read'], topics: ['t'], ...o });
    },
  ],
  ['KafkaMirrorOptions', KAFKA.KafkaMirrorOptions, (s, o) => mirror(s, o)],
  ['KafkaSource', KAFKA.KafkaSource, (s, o) => mirror(s, { from: { servers: ['old:9092'], ...o } })],
  ['RocketMqClusterProps', ROCKETMQ.RocketMqClusterProps, (s, o) => rocket(s, o)],
  ['RocketMqTopicOptions', ROCKETMQ.RocketMqTopicOptions, (s, o) => rocket(s).addTopic('t', o)],
  [
    'RocketMqConsumerGroupOptions',
    ROCKETMQ.RocketMqConsumerGroupOptions,
    (s, o) => rocket(s).addConsumerGroup('g', o),
  ],
  ['ValkeyReplicationProps', VALKEY.ValkeyReplicationProps, (s, o) => valkey(s, o)],
  ['ValkeyTls', VALKEY.ValkeyTls, (s, o) => valkey(s, tls(s, o))],
  ['ValkeyUserOptions', VALKEY.ValkeyUserOptions, (s, o) => valkey(s).addUser('u', o)],
  ['ZooKeeperEnsembleProps', ZOOKEEPER.ZooKeeperEnsembleProps, (s, o) => zookeeper(s, o)],
  ['Administrator', CORE.Administrator, (s, o) => zookeeper(s, { administrator: o })],
  ['HaproxyPairProps', PROXY.HaproxyPairProps, (s, o) => pair(s, o)],
  ['StatisticsOptions', PROXY.StatisticsOptions, (s, o) => pair(s, { statistics: o })],
  ['VrrpOptions', PROXY.VrrpOptions, (s, o) => pair(s, { vrrp: o })],
  ['AmqpListenerOptions', PROXY.AmqpListenerOptions, (s, o) => listen(s, o)],
  ['HaproxyCheck', PROXY.HaproxyCheck, (s, o) => listen(s, { check: o })],
  ['HaproxyTimeouts', PROXY.HaproxyTimeouts, (s, o) => listen(s, { timeouts: o })],
  ['ListenerTls', PROXY.ListenerTls, (s, o) => listen(s, tls(s, o))],
  ['MonitoringProps', MONITORING.MonitoringProps, (s, o) => monitoring(s, o)],
  [
    'EmailOptions',
    MONITORING.EmailOptions,
    (s, o) =>
      monitoring(s, {
        notify: [
          lib.Notify.email({ host: 'smtp.example.com', from: 'a@example.com', to: ['b@example.com'], ...o }),
        ],
      }),
  ],
  [
    'SignedRobotOptions',
    MONITORING.SignedRobotOptions,
    (s, o) => monitoring(s, { notify: [lib.Notify.dingTalk({ url: secret(s), ...o })] }),
  ],
  [
    'AlertOptions',
    MONITORING.AlertOptions,
    (s, o) => {
      watched(s, 'addAlert', { name: 'Mine', expression: 'up == 0', summary: 'Down', ...o });
    },
  ],
  [
    'PanelOptions',
    MONITORING.PanelOptions,
    (s, o) => {
      watched(s, 'addPanel', { title: 'Mine', expression: 'up', ...o });
    },
  ],
  [
    'ThresholdOptions',
    MONITORING.ThresholdOptions,
    (s, o) => {
      watched(s, 'addThreshold', { match: 'a', backlog: 5, ...o });
    },
  ],
  ['BackupProps', BACKUP.BackupProps, (s, o) => backup(s, o)],
  [
    'S3Options',
    BACKUP.S3Options,
    (s, o) =>
      backup(s, {
        to: lib.Backup.s3({
          endpoint: 'https://s3.example.com',
          bucket: 'saved',
          accessKeyId: secret(s),
          secretAccessKey: secret(s),
          ...o,
        }),
      }),
  ],
  ['Backup.folder', { path: TEXT }, (s, { path = '/srv/b' }) => backup(s, { to: lib.Backup.folder(path) })],
  [
    'RabbitMqVersion.of',
    { version: TEXT },
    (s, { version = '4.3' }) => rabbit(s, { version: lib.RabbitMqVersion.of(version) }),
  ],
  [
    'ValkeyVersion.of',
    { version: TEXT },
    (s, { version = '8.1' }) => valkey(s, { version: lib.ValkeyVersion.of(version) }),
  ],
  ['addQueue', { name: TEXT }, (s, { name = 'q' }) => rabbit(s).addQueue(name)],
  ['addVhost', { name: TEXT }, (s, { name = 'v' }) => rabbit(s).addVhost(name)],
  ['addUser of RabbitMQ', { name: TEXT }, (s, { name = 'u' }) => rabbit(s).addUser(name)],
  ['addUser of Valkey', { name: TEXT }, (s, { name = 'u' }) => valkey(s).addUser(name)],
  ['addTopic of Kafka', { name: TEXT }, (s, { name = 't' }) => kafka(s).addTopic(name)],
  ['addTopic of RocketMQ', { name: TEXT }, (s, { name = 't' }) => rocket(s).addTopic(name)],
  [
    'addPlugin',
    { plugin: TEXT },
    (s, { plugin = 'rabbitmq_mqtt' as const }) => {
      rabbit(s).addPlugin(plugin);
    },
  ],
  [
    'addFile',
    { path: TEXT },
    (s, { path = '/etc/rabbitmq/extra' }) => {
      rabbit(s).addFile(path, { text: 'a' });
    },
  ],
  [
    'publish',
    { address: TEXT },
    (s, { address = '127.0.0.1' }) => {
      on(s).platform.publish(pair(s), address);
    },
  ],
];

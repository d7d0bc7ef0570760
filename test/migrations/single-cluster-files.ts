/** Environment files that release 0.7.0 accepted, each with one cluster at its top level. */

const MACHINE = `
instanceType: ecs.g8i.large
image: ubuntu_24_04_x64_20G_alibase_20260828.vhd
os: ubuntu-24.04
clients: [10.0.0.0/8]
`;
const CLOUD = `region: cn-hangzhou
zones: [cn-hangzhou-h, cn-hangzhou-i, cn-hangzhou-j]${MACHINE}`;
const SERVERS = `machines: [ops@10.0.0.11, ops@10.0.0.12, ops@10.0.0.13]
clients: [10.0.0.0/16]
`;
const KMS = 'secrets: kms\nramRole: brokers\n';
const NEAR = 'region: cn-hangzhou, zones: [cn-hangzhou-h], cidr: 10.1.0.0/16';
const FAR = 'region: cn-beijing, zones: [cn-beijing-i], cidr: 10.2.0.0/16';

export const SINGLE_CLUSTER_FILES: Readonly<Record<string, string>> = {
  'the default architecture': `${CLOUD}hosts: 3\ndefaultQueueType: quorum\nfrontEnd: slb\noperators: []`,
  'quorum with every key': `${CLOUD}${KMS}
architecture: Quorum
nodes: 5
slot: 3
version: '4.3'
frontEnd: nlb
dnsZone: brokers.internal
operators: [10.9.0.0/24]
queues: [orders, '0571']
quorumQueues: [audit]
defaultQueueType: classic
applications: [app, shop]
plugins: [rabbitmq_shovel]
policies: { limit: { pattern: ^orders$, definition: { max-length: 1000 }, vhost: shop } }
settings: { consumer_timeout: 600000 }
heartbeatSeconds: 25
memoryMiB: 4096
memoryWatermark: { relative: 0.7 }
diskFreeLimit: { absoluteMiB: 3000 }
netTickTimeSeconds: 11
logLevel: warning
closeListenersInMinority: false
openFiles: 50000
readyTimeoutSeconds: 1234
monitoring: { thresholds: [{ match: orders, backlog: 77 }] }
backup: { to: { kind: oss, bucket: acme-backups } }`,
  'quorum behind a pair': `${CLOUD}frontEnd: haproxy-keepalived
slot: 2
maxConnections: 900
readyTimeoutSeconds: 1500
applications: [app]
dnsZone: brokers.internal`,
  'quorum on servers': `${SERVERS}frontEnd: haproxy-keepalived\nfloatingAddress: 10.0.0.100\nqueues: [orders]`,
  single: `${CLOUD}architecture: single\nfrontEnd: slb\nqueues: [orders]`,
  ordinary: `${CLOUD}architecture: ordinary\nfrontEnd: slb\nqueues: [orders]\nquorumQueues: [audit]`,
  mirrored: `${CLOUD}architecture: mirrored
hosts: 5
frontEnd: slb
queues: [orders]
quorumQueues: [orders.v2]
plugins: [rabbitmq_federation, rabbitmq_shovel]
policies: { ttl: { pattern: ^tmp, definition: { expires: 60000 }, priority: 1 } }`,
  'ram-nodes': `${CLOUD}architecture: ram-nodes\nhosts: '5'\nfrontEnd: slb\nqueues: [orders]`,
  warren: `${CLOUD}${KMS}architecture: warren\nfrontEnd: haproxy-keepalived\nqueues: [mail]\napplications: [app]`,
  shovel: `${MACHINE}architecture: shovel
zoneSpread: 1
frontEnd: slb
queues: [orders, audit]
applications: [shop]
monitoring: {}
sites:
  near: { ${NEAR}, nodes: 1, slot: 2 }
  far: { ${FAR}, frontEnd: haproxy-keepalived }`,
  federation: `${MACHINE}${KMS}architecture: federation
zoneSpread: 1
frontEnd: nlb
hosts: 1
queues: [jobs]
sites:
  east: { ${NEAR.replace('cn-hangzhou-h', 'cn-hangzhou-h, cn-hangzhou-i')}, hosts: 3 }
  north: { ${FAR}, frontEnd: slb }`,
  kafka: `${CLOUD}architecture: kafka
frontEnd: nlb
defaultQueueType: quorum
topics: [clicks, views]
topicOptions: { clicks: { partitions: 12, config: { retention.ms: 3600000 } } }
acls: [{ operations: [Read], topics: [audit*] }]
brokerProperties: { log.retention.hours: 72 }
memoryMiB: 2048
controllerMemoryMiB: 768
rebalance: true
timeouts: fast
moveMiBPerSecond: 20
pauseWhenIsolated: false
diskFreeLimitMiB: 999
version: '4.4'
metadataVersion: '4.4'`,
  'kafka without topics or a front end': `${CLOUD}${KMS}architecture: kafka\nfrontEnd: none`,
  'kafka on servers': `${SERVERS}architecture: kafka\ntopics: [clicks]`,
  rocketmq: `${CLOUD}architecture: rocketmq
frontEnd: slb
topics: [orders]
groups: 1
replication: sync
retentionHours: 12
proxyMemoryMiB: 640
nameServerMemoryMiB: 320
remotingPort: 8090`,
  valkey: `${CLOUD}architecture: valkey
slot: 2
frontEnd: haproxy-keepalived
downAfterMilliseconds: 4000
appPermissions: { keys: ['cart:*'] }`,
  'valkey with KMS': `${CLOUD}${KMS}architecture: valkey\nfrontEnd: none\nappPermissions: { channels: [news] }`,
  zookeeper: `${CLOUD}architecture: zookeeper\nfrontEnd: none\nmemoryMiB: 1024`,
};

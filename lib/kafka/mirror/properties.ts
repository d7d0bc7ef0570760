/** Renders the files of MirrorMaker 2. */
import { secretPlaceholder } from '../../core/model/secrets/secret';
import { KafkaSource, KafkaSourceTls } from './options';

export const FOLDER = '/etc/mirror';
/** The alias of the target cluster. The source's alias is the mirror's name. */
const TARGET = 'target';
const MODULES = 'org.apache.kafka.common.security';

/** One end of a mirror. */
export type MirrorSide = 'source' | 'target';

/** Says how the mirror connects to one cluster. */
export interface FlowEnd extends KafkaSource {
  /** With `ignoresNames`, the mirror verifies only who has signed the certificate. @default no TLS */
  readonly tls?: KafkaSourceTls & { readonly ignoresNames?: true };
}

/** Says what is copied between two clusters. */
export interface Flow extends Readonly<Record<MirrorSide, FlowEnd>> {
  readonly name: string;
  readonly topics: readonly string[];
  readonly groups: readonly string[];
  readonly tasks: number;
  /** The replication factor of topics that MirrorMaker creates. */
  readonly replicas: number;
}

/** Lists the topics and groups that MirrorMaker keeps for itself in the target. */
export function ownNamesOf(name: string): { readonly topics: string[]; readonly groups: string[] } {
  const topics = ['configs', 'offsets', 'status', 'offset-syncs'].map(
    (kind) => `mm2-${kind}.${name}.internal`,
  );
  return { topics: [...topics, `${name}.checkpoints.internal`], groups: [`${name}-mm2`] };
}

/** Renders the file of MirrorMaker. */
export function renderMirrorProperties(flow: Flow): string {
  const { name, replicas } = flow;
  const own = [
    'checkpoints.topic',
    'offset-syncs.topic',
    'offset.storage',
    'status.storage',
    'config.storage',
  ];
  return renderProperties({
    clusters: `${name},${TARGET}`,
    ...prefixKeys(name, { ...clientOf('source', flow.source), 'consumer.isolation.level': 'read_committed' }),
    // Without them, records take several times the disk, and one over 1 MiB stops its task.
    ...prefixKeys(TARGET, {
      ...clientOf('target', flow.target),
      'producer.compression.type': 'zstd',
      'producer.max.request.size': 32 * 2 ** 20,
    }),
    ...prefixKeys(`${name}->${TARGET}`, {
      enabled: true,
      topics: patterns(flow.topics),
      groups: patterns(flow.groups),
    }),
    'tasks.max': flow.tasks,
    'replication.policy.class': 'org.apache.kafka.connect.mirror.IdentityReplicationPolicy',
    'replication.factor': replicas,
    ...Object.fromEntries(own.map((topic) => [`${topic}.replication.factor`, replicas])),
    'offset.storage.partitions': 1,
    'status.storage.partitions': 1,
    // This topic is kept on the target, since the source may be small or read-only.
    'offset-syncs.topic.location': 'target',
    'emit.heartbeats.enabled': false,
    'heartbeats.replication.enabled': false,
    // Topic configs and ACLs are managed by deploys.
    'sync.topic.configs.enabled': false,
    'sync.topic.acls.enabled': false,
    'sync.group.offsets.enabled': true,
    'offset.lag.max': 0,
    'offset.flush.interval.ms': 10_000,
    ...Object.fromEntries(
      ['refresh.topics', 'refresh.groups', 'emit.checkpoints', 'sync.group.offsets'].map((each) => [
        `${each}.interval.seconds`,
        10,
      ]),
    ),
  });
}

type Properties = Readonly<Record<string, string | number | boolean>>;

function clientOf(end: MirrorSide, { servers, login, tls }: FlowEnd): Properties {
  const { mechanism = 'SCRAM-SHA-512' } = login ?? {};
  const module = mechanism === 'PLAIN' ? 'plain.PlainLoginModule' : 'scram.ScramLoginModule';
  const password = secretPlaceholder(`${end}-password`, 'raw');
  return {
    'bootstrap.servers': servers.join(','),
    'security.protocol': `${login === undefined ? '' : 'SASL_'}${tls === undefined ? 'PLAINTEXT' : 'SSL'}`,
    ...(login && {
      'sasl.mechanism': mechanism,
      'sasl.jaas.config': `${MODULES}.${module} required username="${login.name}" password="${password}";`,
    }),
    ...(tls?.authority === undefined
      ? {}
      : { 'ssl.truststore.type': 'PEM', 'ssl.truststore.location': `${FOLDER}/${end}.pem` }),
    ...(tls?.ignoresNames && { 'ssl.endpoint.identification.algorithm': '' }),
  };
}

/** Tells whether a name or prefix of the option `topics` selects `topic`. */
export function matches(pattern: string, topic: string): boolean {
  return pattern.endsWith('*') ? topic.startsWith(pattern.slice(0, -1)) : topic === pattern;
}

function patterns(names: readonly string[]): string {
  return names.map((name) => name.replaceAll('.', '[.]').replace('*', '.*')).join(',');
}

function prefixKeys(prefix: string, properties: Properties): Properties {
  return Object.fromEntries(Object.entries(properties).map(([key, value]) => [`${prefix}.${key}`, value]));
}

function renderProperties(properties: Properties): string {
  return Object.entries(properties)
    .map(([key, value]) => `${key}=${value}\n`)
    .join('');
}

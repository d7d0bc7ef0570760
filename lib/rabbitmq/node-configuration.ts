import { renderAdvancedConfig } from './config/advanced-config';
import {
  RABBITMQ_HEARTBEAT_SECONDS,
  LogLevel,
  CONSUMER_DISCONNECTED_TIMEOUT_KEY,
  REDECLARATION_KEY,
  NodeType,
  PERMIT_STATISTICS_KEY,
  renderPeerDiscovery,
  renderRabbitMqConf,
  ResourceLimit,
  STATISTICS_KEY,
} from './config/rabbitmq-conf';
import { ParameterDefinition } from './config/definitions';
import { parseSetting, renderExtraConf } from './config/extra-conf';
import { StaticShovelConfig } from './config/static-shovels';
import { ErrorSubject } from '../core/model/errors';
import { NamedSecret } from '../core/model/secret';
import { ChangeEffect, FileSpec } from '../core/model/service';
import { defined } from '../core/model/options';
import { RabbitMqPlugin, renderEnabledPlugins, withRequired } from './plugins';
import { RABBITMQ_PORTS } from './ports';
import { RabbitMqVersion } from './version';

/** Where a node finds its definitions. */
export const DEFINITIONS_PATH = '/etc/rabbitmq/definitions.json';
/** All nodes: the largest cluster has seven, and the broker makes no more copies than there are nodes. */
const QUORUM_GROUP_SIZE = 7;
/**
 * RabbitMQ's default of 60 s stalls clients for a minute when a node is cut off. With 8 s, a new leader was
 * measured after 7 to 10 s.
 */
const NET_TICK_TIME_SECONDS = 8;
/**
 * RabbitMQ's default of 60 s holds messages back for a minute when the node of a consumer dies. With a single
 * active consumer, the whole queue waits. 10 s still let two nodes reconnect. An extra line overrides this.
 */
const CONSUMER_DISCONNECTED_TIMEOUT_MILLISECONDS = 10_000;

/** Settings of a node that people may change. */
export interface NodeSettings {
  /**
   * Memory use at which publishers are blocked. A size must be below `memoryMiB`.
   * @default 0.6 of the memory
   */
  readonly memoryWatermark?: ResourceLimit;
  /** Free disk space below which publishers are blocked. @default as much as there is memory */
  readonly diskFreeLimit?: ResourceLimit;
  /** Time without an answer after which a node counts as gone, 5 to 600. @default 8 */
  readonly netTickTimeSeconds?: number;
  /**
   * Heartbeat that the broker proposes to clients; 0 for none. Clients may ask for less. A proxy or load
   * balancer that would close idle connections sooner is refused.
   * @default 60, as RabbitMQ
   */
  readonly heartbeatSeconds?: number;
  /** @default 'info' */
  readonly logLevel?: LogLevel;
  /** Lines in the format of `rabbitmq.conf`, for settings without an option here. @default none */
  readonly extraLines?: readonly string[];
  /** @deprecated Use `extraLines`. */
  readonly extraConfiguration?: readonly string[];
}

/** Parameters, files and secrets that links add to the nodes of a group. */
export interface NodeAdditions {
  /** Settings of plugins. */
  readonly parameters: readonly ParameterDefinition[];
  readonly staticShovels: readonly StaticShovelConfig[];
  readonly files: readonly FileSpec[];
  readonly secrets: readonly NamedSecret[];
}

/** Settings from which the configuration files of a node are made. */
export interface NodeConfiguration extends Omit<NodeSettings, 'extraConfiguration'> {
  readonly version: RabbitMqVersion;
  readonly plugins: readonly RabbitMqPlugin[];
  readonly clusterName: string;
  /** Host names of all nodes. */
  readonly nodes: readonly string[];
  readonly nodeType: NodeType;
  /** Memory limit of the container; none when absent. */
  readonly memoryMiB?: number;
  /** See `RabbitMqConf.proxyProtocol`. @default false */
  readonly proxyProtocol?: boolean;
  /** @default none */
  readonly staticShovels?: readonly StaticShovelConfig[];
}

/**
 * The broker reads `conf.d` in the order of the names, and the last setting wins. This prefix sorts after the
 * files of an image, such as `20-management_agent.disable_metrics_collector.conf`.
 */
const CONF_PREFIX = '/etc/rabbitmq/conf.d/zz';

/**
 * Renders the configuration files, which are the same on every node of a type. The extra lines come last.
 * Only the list of peers depends on the number of nodes. A node that has joined ignores that list.
 * @throws ValidationError for a value out of range, or an extra line that contradicts ours
 */
export function nodeConfigurationFiles(subject: ErrorSubject, node: NodeConfiguration): readonly FileSpec[] {
  const { version, plugins, memoryMiB, memoryWatermark, diskFreeLimit, logLevel, extraLines = [] } = node;
  const running = withRequired(plugins);
  const sets = (...keys: readonly string[]): boolean =>
    extraLines.some((line) => keys.includes(parseSetting(line)?.key ?? ''));
  const own = renderRabbitMqConf(subject, {
    clusterName: node.clusterName,
    amqpPort: RABBITMQ_PORTS.amqp,
    ...(running.includes('rabbitmq_management') ? { managementPort: RABBITMQ_PORTS.management } : {}),
    ...(running.includes('rabbitmq_prometheus') ? { prometheusPort: RABBITMQ_PORTS.prometheus } : {}),
    ...defined({ memoryMiB, memoryWatermark, diskFreeLimit, logLevel }),
    proxyProtocol: node.proxyProtocol ?? false,
    keepsStatistics: sets(STATISTICS_KEY, PERMIT_STATISTICS_KEY),
    permitsStatistics: version.permitsStatistics,
    netTickTimeSeconds: node.netTickTimeSeconds ?? NET_TICK_TIME_SECONDS,
    ...(version.consumerDisconnectedTimeout && !sets(CONSUMER_DISCONNECTED_TIMEOUT_KEY)
      ? { consumerDisconnectedTimeoutMilliseconds: CONSUMER_DISCONNECTED_TIMEOUT_MILLISECONDS }
      : {}),
    relaxesRedeclaration: version.relaxedRedeclaration && !sets(REDECLARATION_KEY),
    heartbeatSeconds: node.heartbeatSeconds ?? RABBITMQ_HEARTBEAT_SECONDS,
    pauseMinority: version.partitionHandling,
    refuseAnonymousLogin: version.anonymousLogin,
    definitionsPath: DEFINITIONS_PATH,
  });
  const peers = renderPeerDiscovery(subject, { nodes: node.nodes, nodeType: node.nodeType });
  const advanced = renderAdvancedConfig(subject, {
    quorumGroupSize: QUORUM_GROUP_SIZE,
    shovels: node.staticShovels ?? [],
  });
  return [
    file('/etc/rabbitmq/enabled_plugins', renderEnabledPlugins(plugins), 'restart'),
    {
      ...file('/etc/rabbitmq/advanced.config', advanced, 'restart'),
      // Static shovels have their passwords in it.
      ...(node.staticShovels?.length ? { mode: '0400', owner: 'rabbitmq' } : {}),
    },
    file(`${CONF_PREFIX}-10-cdktf-brokers.conf`, own, 'restart'),
    file(`${CONF_PREFIX}-20-cluster.conf`, peers, 'none'),
    file(`${CONF_PREFIX}-90-user.conf`, renderExtraConf(subject, [own, peers], extraLines), 'restart'),
  ];
}

function file(path: string, text: string, onChange: ChangeEffect): FileSpec {
  return { path, text, mode: '0644', owner: 'root', onChange };
}

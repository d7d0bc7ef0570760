import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { assertHostName, assertNumberedHostName } from '../../core/model/names';
import { assertOptions } from '../../core/model/options';
import { OPTIONS } from '../options.generated';
import { assertLimits, MAX_MIB } from '../../core/config/limits';
import { assertInteger } from '../../core/config/values';

/** A limit as a share of the memory, or as a size. */
export type ResourceLimit = { readonly relative: number } | { readonly absoluteMiB: number };

/** How much a node writes to its console. */
export type LogLevel = 'debug' | 'info' | 'warning' | 'error' | 'critical' | 'none';

/** Settings in a node's own configuration file. Everything else keeps the broker's default. */
export interface RabbitMqConf {
  /** Shown in management pages and logs, and the same on every node. */
  readonly clusterName: string;
  readonly amqpPort: number;
  /** Absent without the plugin. */
  readonly managementPort?: number;
  /** Absent without the plugin. */
  readonly prometheusPort?: number;
  /**
   * Memory of the container. Relative limits and the memory of quorum queues are shares of it.
   * @default the machine's, which is wrong in a container with a limit
   */
  readonly memoryMiB?: number;
  /**
   * Memory use at which publishers are blocked. A share is from 0.1 to 0.9.
   * @default 0.6, as RabbitMQ 4 itself has
   */
  readonly memoryWatermark?: ResourceLimit;
  /**
   * Free disk space below which publishers are blocked. A share is from 0.1 to 10. RabbitMQ's own limit is 50
   * MB.
   * @default the size of the memory, the least that RabbitMQ's production checklist advises
   */
  readonly diskFreeLimit?: ResourceLimit;
  /** Time without an answer after which a node counts as gone, 5 to 600. */
  readonly netTickTimeSeconds: number;
  /**
   * How long a quorum queue waits for the node of a consumer before it redelivers that consumer's messages.
   * Only for versions with this setting.
   * @default the broker's, 60,000
   */
  readonly consumerDisconnectedTimeoutMilliseconds?: number;
  /** Heartbeat that the broker proposes to clients, 0 for none. */
  readonly heartbeatSeconds: number;
  /** Whether a node in a minority stops serving. Only for versions and stores with this setting. */
  readonly pauseMinority: boolean;
  /** Whether to forbid logins without a user. Only for versions that would allow them. */
  readonly refuseAnonymousLogin: boolean;
  /**
   * Whether a client may redeclare a quorum queue as a classic queue or without a type. Most frameworks do
   * so. Only for versions with this setting.
   * @default false
   */
  readonly relaxesRedeclaration?: boolean;
  /**
   * Whether to close AMQP connections that do not begin with the PROXY protocol, version 1 or 2.
   * @default false
   */
  readonly proxyProtocol?: boolean;
  /**
   * Whether to let other files decide on the statistics of the management pages. The official image has a
   * file that switches them off.
   * @default false: they are on where the pages are
   */
  readonly keepsStatistics?: boolean;
  /** Whether to permit the statistics explicitly, for versions that deprecate them. @default false */
  readonly permitsStatistics?: boolean;
  /** @default 'info' */
  readonly logLevel?: LogLevel;
  /** Absolute path of the definitions. */
  readonly definitionsPath: string;
}

/** Whether a node keeps metadata on its disk, or in memory only. */
export type NodeType = 'disc' | 'ram';

/** How a new node finds its cluster. */
export interface PeerDiscovery {
  /** Host names of all nodes. */
  readonly nodes: readonly string[];
  /** Type that a node gets when it joins. @default 'disc' */
  readonly nodeType?: NodeType;
  /** Attempts before a new node gives up. @default 30 */
  readonly retryLimit?: number;
  /** Pause between two attempts. @default 1000 */
  readonly retryIntervalMilliseconds?: number;
}

/** RabbitMQ's own default, see "heartbeat" in its configuration guide. */
export const RABBITMQ_HEARTBEAT_SECONDS = 60;

/** The setting by which a quorum queue gives up a consumer whose node is away. */
export const CONSUMER_DISCONNECTED_TIMEOUT_KEY = 'consumer_disconnected_timeout';
/** The setting that lets clients redeclare a quorum queue without its type. */
export const REDECLARATION_KEY = 'quorum_queue.property_equivalence.relaxed_checks_on_redeclaration';
/** The setting that removes statistics of queues and connections from the management pages and API. */
export const STATISTICS_KEY = 'management_agent.disable_metrics_collector';
/** The setting that keeps the statistics in a series that deprecates them. */
export const PERMIT_STATISTICS_KEY = 'deprecated_features.permit.management_metrics_collection';

const MAX_PORT = 65_535;
/** Two octets, see connection.tune in the specification of AMQP 0-9-1. */
const MAX_HEARTBEAT_SECONDS = 65_535;
const LOG_LEVELS: readonly LogLevel[] = ['debug', 'info', 'warning', 'error', 'critical', 'none'];

/**
 * Renders the node's own settings in the format of `rabbitmq.conf`. Equal input gives equal bytes.
 * @throws ValidationError for a value out of range, two listeners on one port, or a watermark that the memory
 *   never reaches
 */
export function renderRabbitMqConf(subject: ErrorSubject, conf: RabbitMqConf): string {
  assertHostName(subject, conf.clusterName);
  assertPorts(subject, conf);
  const { memoryMiB, netTickTimeSeconds, heartbeatSeconds, logLevel = 'info' } = conf;
  const { consumerDisconnectedTimeoutMilliseconds: consumerTimeout } = conf;
  assertLimits(subject, { memoryMiB });
  assertBelowMemory(subject, conf);
  assertInteger(subject, 'netTickTimeSeconds', netTickTimeSeconds, 5, 600);
  assertInteger(subject, 'heartbeatSeconds', heartbeatSeconds, 0, MAX_HEARTBEAT_SECONDS);
  if (!LOG_LEVELS.includes(logLevel)) {
    throw new ValidationError(
      subject,
      `logLevel must be one of ${LOG_LEVELS.join(', ')}, got "${logLevel as string}"`,
    );
  }
  const statistics = conf.managementPort !== undefined && conf.keepsStatistics !== true;
  return lines([
    `cluster_name = ${conf.clusterName}`,
    `listeners.tcp.default = ${conf.amqpPort}`,
    conf.proxyProtocol === true ? 'proxy_protocol = true' : '',
    conf.managementPort === undefined ? '' : `management.tcp.port = ${conf.managementPort}`,
    conf.prometheusPort === undefined ? '' : `prometheus.tcp.port = ${conf.prometheusPort}`,
    statistics ? `${STATISTICS_KEY} = false` : '',
    statistics && conf.permitsStatistics === true ? `${PERMIT_STATISTICS_KEY} = true` : '',
    memoryMiB === undefined ? '' : `total_memory_available_override_value = ${memoryMiB}MiB`,
    limit(
      subject,
      'vm_memory_high_watermark',
      'memoryWatermark',
      conf.memoryWatermark ?? { relative: 0.6 },
      0.9,
    ),
    limit(subject, 'disk_free_limit', 'diskFreeLimit', conf.diskFreeLimit ?? { relative: 1 }, 10),
    writeAheadLog(memoryMiB),
    conf.pauseMinority ? 'cluster_partition_handling = pause_minority' : '',
    `net_ticktime = ${netTickTimeSeconds}`,
    consumerTimeout === undefined ? '' : `${CONSUMER_DISCONNECTED_TIMEOUT_KEY} = ${consumerTimeout}`,
    conf.relaxesRedeclaration === true ? `${REDECLARATION_KEY} = true` : '',
    `heartbeat = ${heartbeatSeconds}`,
    conf.refuseAnonymousLogin ? 'anonymous_login_user = none' : '',
    'log.console = true',
    `log.console.level = ${logLevel}`,
    // The container's engine keeps the log: no colours in it, and no second copy on the container's disk.
    'log.console.use_colors = off',
    'log.file = false',
    'definitions.import_backend = local_filesystem',
    `definitions.local.path = ${conf.definitionsPath}`,
    'definitions.skip_if_unchanged = true',
  ]);
}

/**
 * Renders the settings by which a new node finds its cluster. A node reads them only at its first start, so a
 * change needs no restart. The size hint delays queues until the cluster is complete, so that each queue gets
 * all its copies.
 * @throws ValidationError for a name that is no host name or stands twice, or a number out of range
 */
export function renderPeerDiscovery(subject: ErrorSubject, discovery: PeerDiscovery): string {
  const { nodes, nodeType = 'disc', retryLimit = 30, retryIntervalMilliseconds = 1000 } = discovery;
  for (const node of nodes) assertNumberedHostName(subject, node);
  const twice = nodes.find((node, index) => nodes.indexOf(node) !== index);
  if (twice !== undefined) {
    throw new ValidationError(subject, `nodes must have different names, got "${twice}" twice: rename one`);
  }
  assertInteger(subject, 'number of nodes', nodes.length, 1, 99);
  assertInteger(subject, 'retryLimit', retryLimit, 1, 10_000);
  assertInteger(subject, 'retryIntervalMilliseconds', retryIntervalMilliseconds, 100, 600_000);
  return lines([
    'cluster_formation.peer_discovery_backend = classic_config',
    ...nodes.map((node, index) => `cluster_formation.classic_config.nodes.${index + 1} = rabbit@${node}`),
    nodeType === 'ram' ? 'cluster_formation.node_type = ram' : '',
    `cluster_formation.target_cluster_size_hint = ${nodes.length}`,
    `cluster_formation.discovery_retry_limit = ${retryLimit}`,
    `cluster_formation.discovery_retry_interval = ${retryIntervalMilliseconds}`,
  ]);
}

/**
 * Limits the write-ahead log of quorum queues to a sixteenth of the memory, so that several full logs fit.
 * Entries stay in memory until their log is full. RabbitMQ's default of 512 MiB suits 8 GiB.
 *
 * Measured with 500 MB of messages on a broker of 1 GiB: the default raises an alarm at 634 MiB. With a log
 * of 64 MiB the broker needs 266 MiB.
 */
function writeAheadLog(memoryMiB: number | undefined): string {
  if (memoryMiB === undefined || memoryMiB >= 8192) return '';
  return `raft.wal_max_size_bytes = ${Math.max(Math.floor(memoryMiB / 16), 16) * 1024 * 1024}`;
}

function assertPorts(subject: ErrorSubject, conf: RabbitMqConf): void {
  const taken = new Map<number, string>();
  for (const prop of ['amqpPort', 'managementPort', 'prometheusPort'] as const) {
    const port = conf[prop];
    if (port === undefined) continue;
    assertInteger(subject, prop, port, 1, MAX_PORT);
    const other = taken.get(port);
    if (other !== undefined) {
      throw new ValidationError(
        subject,
        `${prop} must differ from ${other}, got ${port} for both: change one`,
      );
    }
    taken.set(port, prop);
  }
}

function limit(subject: ErrorSubject, key: string, prop: string, value: ResourceLimit, max: number): string {
  if (typeof value === 'object') assertOptions(subject, value, OPTIONS.ResourceLimit, prop);
  const { relative, absoluteMiB }: { readonly relative?: number; readonly absoluteMiB?: number } = value;
  if ((relative === undefined) === (absoluteMiB === undefined)) {
    throw new ValidationError(
      subject,
      `${prop} must be { relative } or { absoluteMiB }, got ${JSON.stringify(value)}: keep one of the two`,
    );
  }
  if (relative !== undefined) {
    if (!(relative >= 0.1 && relative <= max)) {
      throw new ValidationError(subject, `${prop}.relative must be from 0.1 to ${max}, got ${relative}`);
    }
    // The broker takes 1.0 for a share, but not 1.
    return `${key}.relative = ${Number.isInteger(relative) ? relative.toFixed(1) : relative}`;
  }
  assertInteger(subject, `${prop}.absoluteMiB`, absoluteMiB ?? 0, 16, MAX_MIB);
  return `${key}.absolute = ${absoluteMiB}MiB`;
}

function assertBelowMemory(subject: ErrorSubject, { memoryMiB, memoryWatermark }: RabbitMqConf): void {
  const absoluteMiB: number = { absoluteMiB: 0, ...memoryWatermark }.absoluteMiB;
  if (memoryMiB === undefined || absoluteMiB < memoryMiB) return;
  throw new ValidationError(
    subject,
    `memoryWatermark.absoluteMiB must be below memoryMiB, got ${absoluteMiB} of ${memoryMiB}: the node would be killed ` +
      'before it blocks publishers',
  );
}

function lines(all: readonly string[]): string {
  return `${all.filter((line) => line !== '').join('\n')}\n`;
}

import { GivenProperty, valueOf } from '../../core/config/given-properties';
import { Properties, renderProperties, Alternatives } from '../../core/config/properties';
import { ErrorSubject } from '../../core/model/errors';
import { Problems } from '../../core/model/options/problem-collector';
import { secretPlaceholder } from '../../core/model/secrets/secret';
import { SecretForm } from '../../core/model/secrets/secret-form';

/** The default hour in which a broker deletes expired files. */
export const DELETE_WHEN = '04';
/** Placeholder for the servers' inter-node user. The entry point derives the name from the password. */
export const INNER_USER = '@inner@';
/** Name of the secret with the inter-node user's password. The node scripts use the same name. */
export const INNER_PASSWORD = 'inner-password';
/** The password is JSON inside Java properties, which drop backslashes and garble non-ASCII letters. */
export const INNER_PASSWORD_FORM: SecretForm = {
  pattern: String.raw`(?: *[!#-\[\]-~])+ *`,
  rule: 'must be ASCII text without double quotes and backslashes, and not only whitespace',
};

/**
 * How the brokers of a group replicate its messages. `controllers` has the `address:port` of the controllers
 * that elect the master. Otherwise the master is fixed. It confirms a message only if `acknowledging` brokers
 * have it, itself included. `id` is unique in the group, and 0 for a fixed master. With `slaveActingMaster`,
 * a slave stands in for a missing master.
 */
export type ReplicationConfig =
  | { readonly controllers: readonly string[]; readonly acknowledging: number }
  | {
      readonly id: number;
      readonly copies: number;
      readonly acknowledging: number;
      readonly slaveActingMaster: boolean;
    };

/** Settings of a broker. */
export interface BrokerConfig {
  /** Name of the cluster. */
  readonly cluster: string;
  /** Brokers of one group have the same messages, e.g. `broker-a`. */
  readonly group: string;
  readonly address: string;
  readonly port: number;
  /** `address:port` of each. */
  readonly nameServers: readonly string[];
  readonly replication: ReplicationConfig;
  /** Absolute path of its data. */
  readonly directory: string;
  /** Whether a master flushes a message before it acknowledges it, unless `flushDiskType` is given. */
  readonly flushes: boolean;
  /** How long messages are kept, consumed or not, in hours. */
  readonly retentionHours: number;
  /** Port for Prometheus. @default none */
  readonly metricsPort?: number;
  /** Whether clients must authenticate, and have only the permissions of their rules. @default true */
  readonly authentication?: boolean;
  /** @default false */
  readonly clientsMakeTopics?: boolean;
  /** @default false */
  readonly clientsMakeGroups?: boolean;
  /** @default none */
  readonly given?: readonly GivenProperty[];
}

/** The fixes to suggest for metrics properties of a broker or a proxy. */
export const METRICS_FIXES: Alternatives = Object.fromEntries(
  Object.keys(metricsProperties('', 0)).map((name) => [
    name,
    'delete this line, metrics and watch set it (monitoring in YAML)',
  ]),
);

/** The fixes to suggest for authentication properties of a broker or a proxy. */
export const AUTHENTICATION_FIXES: Alternatives = {
  authenticationEnabled: 'use authentication',
  authorizationEnabled: 'use authentication',
  innerClientAuthenticationCredentials: 'use innerPassword',
};

const FIXES: Alternatives = {
  ...AUTHENTICATION_FIXES,
  ...METRICS_FIXES,
  initAuthenticationUser: 'use administrator',
  flushCommitLogLeastPages: 'delete this line, since a power cut would lose more messages',
  cleanFileForciblyEnable: 'delete this line, since a full disk would lose unconsumed messages',
  enableControllerMode: 'use replication',
  fileReservedTime: 'use retentionHours',
  autoCreateTopicEnable: "use topics: 'made-by-clients' (topicCreation in YAML)",
  autoCreateSubscriptionGroup: "use topics: 'made-by-clients' (topicCreation in YAML)",
  totalReplicas: 'use copies',
  inSyncReplicas: 'use replication',
  enableSlaveActingMaster: 'use slaveActingMaster',
};

/**
 * The timeouts, in milliseconds, that decide how long a group rejects messages after a broker stops
 * responding. Both outlast a pause of 5 s, with a heartbeat on either side of it.
 */
export const FAILOVER = {
  // The controllers replace a silent master after this long, 10 s by default.
  controllerHeartBeatTimeoutMills: 8000,
  // A master stops waiting for a silent slave after this long, 15 s by default.
  haMaxTimeSlaveNotCatchup: 8000,
  // How often a master looks for such slaves, 5 s by default.
  checkSyncStateSetPeriod: 1000,
  // How often a broker asks which controller leads, 10 s by default, and which broker leads, 5 s by default.
  syncControllerMetadataPeriod: 2000,
  syncBrokerMetadataPeriod: 2000,
} as const;

/** Returns the Prometheus settings of a broker or proxy. */
export function metricsProperties(address: string, port: number | undefined): Properties {
  if (port === undefined) return {};
  return { metricsExporterType: 'PROM', metricsPromExporterHost: address, metricsPromExporterPort: port };
}

/**
 * Renders a broker's configuration. Equal input gives equal bytes.
 * @throws ValidationError for a given property that contradicts ours
 */
export function renderBrokerConf(within: ErrorSubject | Problems, config: BrokerConfig): string {
  const { cluster, group, address, port, metricsPort, nameServers, directory, retentionHours } = config;
  const { given = [], clientsMakeTopics = false, clientsMakeGroups = false } = config;
  const properties: Properties = {
    brokerClusterName: cluster,
    brokerName: group,
    brokerIP1: address,
    brokerIP2: address,
    listenPort: port,
    haListenPort: port + 1,
    namesrvAddr: nameServers.join(';'),
    storePathRootDir: directory,
    storePathCommitLog: `${directory}/commitlog`,
    // With ASYNC_FLUSH, flushes new data every half second. By default, less than 16 KiB waits up to 10 s.
    flushCommitLogLeastPages: 0,
    deleteWhen: valueOf(given, 'deleteWhen') ?? DELETE_WHEN,
    fileReservedTime: retentionHours,
    ...unlessSet(given, {
      ...(config.flushes && { flushDiskType: 'SYNC_FLUSH' }),
      // Rewrites a message that is due after half the retention time, before its first copy is deleted.
      // RocketMQ's own window is two days, whatever the retention.
      timerRollWindowSlot: Math.min(retentionHours * 1800, 2 * 24 * 3600),
      enableMixedMessageType: true,
      // Otherwise the timer drops a delayed or unacknowledged message after three failed writes.
      timerEnableRetryUntilSuccess: true,
    }),
    // Otherwise the broker deletes its oldest messages, even unconsumed ones, when the disk is 85 % full.
    // At 90 % it rejects new messages.
    cleanFileForciblyEnable: false,
    autoCreateTopicEnable: clientsMakeTopics,
    autoCreateSubscriptionGroup: clientsMakeGroups,
    // Otherwise a slave rejects reads, even when its master is gone.
    slaveReadEnable: true,
    // How often a slave reports its offset, in milliseconds.
    // A started slave counts only after its first report, which takes 5 s by default.
    haSendHeartbeatInterval: valueOf(given, 'haSendHeartbeatInterval') ?? 1000,
    // A broker keeps a core busy for this long after its start, 10 s by default.
    // `TransactionMetricsFlushService` waits without sleeping.
    transactionMetricFlushInterval: valueOf(given, 'transactionMetricFlushInterval') ?? 1000,
    ...metricsProperties(address, metricsPort),
    ...replication(config),
    ...authentication(config),
  };
  return renderProperties(within, properties, given, FIXES);
}

/** Returns the `defaults` that are not given. */
function unlessSet(given: readonly GivenProperty[], defaults: Properties): Properties {
  return Object.fromEntries(Object.entries(defaults).filter(([name]) => valueOf(given, name) === undefined));
}

function replication({ replication: how, directory, given = [] }: BrokerConfig): Properties {
  if ('controllers' in how) {
    return {
      brokerId: -1,
      brokerRole: 'SLAVE',
      enableControllerMode: true,
      controllerAddr: how.controllers.join(';'),
      // These files belong on the data disk. Without them, the controllers see a new broker.
      storePathBrokerIdentity: `${directory}/brokerIdentity`,
      storePathEpochFile: `${directory}/epochFileCheckpoint`,
      // A message is confirmed once all in-sync brokers have it.
      allAckInSyncStateSet: true,
      minInSyncReplicas: valueOf(given, 'minInSyncReplicas') ?? how.acknowledging,
      ...unlessSet(given, FAILOVER),
    };
  }
  const { id, copies, acknowledging, slaveActingMaster } = how;
  const master = acknowledging > 1 ? 'SYNC_MASTER' : 'ASYNC_MASTER';
  return {
    brokerId: id,
    brokerRole: id === 0 ? master : 'SLAVE',
    totalReplicas: copies,
    inSyncReplicas: acknowledging,
    ...(copies > 1 ? { ...configureActingMaster(slaveActingMaster), ...configureLogReplication() } : {}),
  };
}

/**
 * Sets whether a slave delivers delayed messages and records deliveries while its master is gone.
 * Other groups store the slave's writes meanwhile. A returning master learns from it what was consumed.
 */
function configureActingMaster(slaveActingMaster: boolean): Properties {
  return { enableSlaveActingMaster: slaveActingMaster, enableRemoteEscape: slaveActingMaster };
}

/** Makes a slave's log end with a whole message, so that it can refill a master's empty disk. */
function configureLogReplication(): Properties {
  return {
    // Sends a slave all new bytes at once, so its log ends with a whole message. The default is 32 KiB.
    haTransferBatchSize: 2 * 1024 * 1024,
    // A refilled master rereads all its log files. By default it finds messages in the last 10 only.
    commitLogRecoverMaxNum: 1_000_000,
  };
}

/** Keeps the users without authentication too, so that it can be turned on host by host. */
function authentication({ authentication: isOn = true }: BrokerConfig): Properties {
  const password = secretPlaceholder(INNER_PASSWORD, 'json');
  const provider = (kind: string, name: string): string =>
    `org.apache.rocketmq.auth.${kind}.provider.Local${name}MetadataProvider`;
  return {
    authenticationEnabled: isOn,
    authenticationMetadataProvider: provider('authentication', 'Authentication'),
    authorizationEnabled: isOn,
    authorizationMetadataProvider: provider('authorization', 'Authorization'),
    initAuthenticationUser: `{"username":"${INNER_USER}","password":"${password}"}`,
    innerClientAuthenticationCredentials: `{"accessKey":"${INNER_USER}","secretKey":"${password}"}`,
  };
}

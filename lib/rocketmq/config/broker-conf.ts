import { ErrorSubject } from '../../core/model/errors';
import { secretPlaceholder } from '../../core/model/secret';
import { SecretForm } from '../../core/model/secret-form';
import { Properties, renderProperties } from './properties';

/** Stands in files for the user of the servers among themselves: its name comes from its password, and the entry point puts it in. */
export const INNER_USER = '@inner@';
/** Name of the secret that is its password; the scripts on the nodes know it. */
export const INNER_PASSWORD = 'inner-password';
/** It stands as JSON in properties of Java, which take a backslash away and read other letters than ASCII as others. */
export const INNER_PASSWORD_FORM: SecretForm = {
  pattern: String.raw`(?: *[!#-\[\]-~])+ *`,
  rule: 'must be ASCII text without double quotes and backslashes, and not blank',
};

/**
 * How the brokers of a group share its messages. `controllers`: `address:port` of those that choose the master. Else the master is
 * fixed, and confirms a message once `acknowledging` brokers have it, itself among them; `id` is 0 for the master, and unique in the
 * group; with `slaveActingMaster` a slave stands in for one that is gone.
 */
export type ReplicationConfig =
  | { readonly controllers: readonly string[] }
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
  /** How long messages are kept, consumed or not, in hours. */
  readonly retentionHours: number;
  /** Port for Prometheus. @default none */
  readonly metricsPort?: number;
  readonly extraLines?: readonly string[];
}

const WAYS: Readonly<Record<string, string>> = {
  brokerClusterName: 'use name',
  fileReservedTime: 'use retentionHours',
  autoCreateTopicEnable: 'use addTopic',
  autoCreateSubscriptionGroup: 'use addConsumerGroup',
  totalReplicas: 'use copies',
  inSyncReplicas: 'use replication',
  enableSlaveActingMaster: 'use slaveActingMaster',
};

/** Settings by which a server shows its metrics to Prometheus, in the files of brokers and of proxies. */
export function metricsProperties(address: string, port: number | undefined): Properties {
  if (port === undefined) return {};
  return { metricsExporterType: 'PROM', metricsPromExporterHost: address, metricsPromExporterPort: port };
}

/**
 * Configuration of a broker. Pure: equal input gives equal bytes.
 * @throws ValidationError for an extra line that is no property, or one that contradicts ours
 */
export function renderBrokerConf(subject: ErrorSubject, config: BrokerConfig): string {
  const { cluster, group, address, port, metricsPort, nameServers, directory, retentionHours, extraLines } =
    config;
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
    // Every half a second what is new goes to the disk, and not only from 16 KiB on, which takes up to 10 s.
    flushCommitLogLeastPages: 0,
    deleteWhen: '04',
    fileReservedTime: retentionHours,
    ...unlessSet(extraLines, {
      // Has a message that is due later than half of the time for which messages are kept be written anew before its first copy is deleted.
      // RocketMQ's own window is two days, whatever that time is.
      timerRollWindowSlot: Math.min(retentionHours * 1800, 2 * 24 * 3600),
      enableMixedMessageType: true,
    }),
    // Else it deletes its oldest messages, consumed or not, on a disk that is 85 % full. It takes no more of them from 90 % on.
    cleanFileForciblyEnable: false,
    autoCreateTopicEnable: false,
    autoCreateSubscriptionGroup: false,
    // Without it a slave refuses to be read from, also when its master is gone.
    slaveReadEnable: true,
    // How often a slave tells what it has, in milliseconds: nobody counts on one that has started before it did, which took 5 s.
    haSendHeartbeatInterval: 1000,
    // A broker burns a core for this long after its start, 10 s by default: `TransactionMetricsFlushService` waits without sleeping.
    transactionMetricFlushInterval: 1000,
    ...metricsProperties(address, metricsPort),
    ...replication(config),
    ...authentication(),
  };
  return renderProperties(subject, properties, extraLines, WAYS);
}

/** Those of `defaults` that `lines` do not set. */
function unlessSet(lines: readonly string[] = [], defaults: Properties): Properties {
  const isSet = (name: string): boolean => lines.some((line) => line.startsWith(`${name}=`));
  return Object.fromEntries(Object.entries(defaults).filter(([name]) => !isSet(name)));
}

function replication({ replication: how, directory }: BrokerConfig): Properties {
  if ('controllers' in how) {
    return {
      brokerId: -1,
      brokerRole: 'SLAVE',
      enableControllerMode: true,
      controllerAddr: how.controllers.join(';'),
      // On the disk of the data: without them a broker is a new one to the controllers.
      storePathBrokerIdentity: `${directory}/brokerIdentity`,
      storePathEpochFile: `${directory}/epochFileCheckpoint`,
      // A message is confirmed once all brokers have it that the controllers count on.
      allAckInSyncStateSet: true,
      minInSyncReplicas: 1,
    };
  }
  const { id, copies, acknowledging, slaveActingMaster } = how;
  const master = acknowledging > 1 ? 'SYNC_MASTER' : 'ASYNC_MASTER';
  return {
    brokerId: id,
    brokerRole: id === 0 ? master : 'SLAVE',
    totalReplicas: copies,
    inSyncReplicas: acknowledging,
    ...(copies > 1 ? { ...acting(slaveActingMaster), ...copying() } : {}),
  };
}

/**
 * Whether a slave hands out delayed messages, and notes who has what, while its master is gone. What it has to write then, other groups
 * keep. A master that comes back learns from it what was consumed.
 */
function acting(slaveActingMaster: boolean): Properties {
  return { enableSlaveActingMaster: slaveActingMaster, enableRemoteEscape: slaveActingMaster };
}

/** Has a slave end with whole messages, from which a master with an empty disk can be filled. */
function copying(): Properties {
  return {
    // Most bytes that a slave gets at once, 32 KiB by default: all that is new, so that what it has ends with a whole message.
    haTransferBatchSize: 2 * 1024 * 1024,
    // How many files of its log a master reads again that has got them from a slave: all. By default messages before the last 10 are never found.
    commitLogRecoverMaxNum: 1_000_000,
  };
}

function authentication(): Properties {
  const password = secretPlaceholder(INNER_PASSWORD, 'json');
  const provider = (kind: string, name: string): string =>
    `org.apache.rocketmq.auth.${kind}.provider.Local${name}MetadataProvider`;
  return {
    authenticationEnabled: true,
    authenticationMetadataProvider: provider('authentication', 'Authentication'),
    authorizationEnabled: true,
    authorizationMetadataProvider: provider('authorization', 'Authorization'),
    initAuthenticationUser: `{"username":"${INNER_USER}","password":"${password}"}`,
    innerClientAuthenticationCredentials: `{"accessKey":"${INNER_USER}","secretKey":"${password}"}`,
  };
}

import { ServerProperties } from '../core/config/given-properties';
import { LogFormat } from '../core/model/log-format';
import { OptionNames } from '../core/model/options';
import { ISecret } from '../core/model/secret';
import { ServerTlsOptions } from '../core/model/tls';
import { ServerGroupProps } from '../core/server-group';
import { OPTIONS } from './options.generated';
import { RocketMqVersion } from './version';

/**
 * How the brokers of a group replicate its messages:
 * - `controllers`: a majority of three controllers elects a new master when the master is gone. A message is
 *   confirmed once every in-sync copy has it.
 * - `sync`: the master is fixed, and confirms a message once another broker has it too.
 * - `async`: the master is fixed, and confirms alone. Messages not yet copied are lost with its disk.
 */
export type RocketMqReplication = 'controllers' | 'sync' | 'async';

/** Properties of a RocketMQ server by name, e.g. `{ maxMessageSize: 16_777_216, traceOn: false }`. */
export type RocketMqProperties = ServerProperties;

/** Memory of each kind of server in MiB, at least 128, without the page cache. */
export interface RocketMqMemory {
  /** @default 256 */
  readonly nameServer?: number;
  /** @default 768 */
  readonly broker?: number;
  /** Allow 64 for each message of 4 MiB that clients send through one proxy at once. @default 512 */
  readonly proxy?: number;
}

/**
 * The TLS of the proxies. `betweenNodes` is refused.
 * @typeParam Certificate a text by default, as released programs read it. A cluster also takes a secret
 */
export interface RocketMqTls<Certificate extends string | ISecret = string> extends ServerTlsOptions {
  /** PEM certificate for the name or address that clients connect to, followed by its issuers. */
  readonly certificate: Certificate;
}

/**
 * Who makes topics and consumer groups:
 * - `declared`: only `addTopic` and `addConsumerGroup` do.
 * - `made-by-clients`: a remoting producer also makes a topic by sending to it, and any consumer makes its
 *   group. gRPC clients cannot make topics. The proxies no longer check the type of a message.
 */
export type RocketMqTopics = 'declared' | 'made-by-clients';

/** Option names of `RocketMqTls`, to refuse misspelt ones. */
export const ROCKETMQ_TLS: OptionNames<RocketMqTls> = OPTIONS.RocketMqTls;

/** Option names of `RocketMqMemory`, to refuse misspelt ones. */
export const ROCKETMQ_MEMORY: OptionNames<RocketMqMemory> = OPTIONS.RocketMqMemory;

/** The user who may do everything. */
export interface RocketMqAdministrator {
  /**
   * Another name removes the former user.
   * @default 'administrator'
   */
  readonly name?: string;
  /** @default a generated password */
  readonly password?: ISecret;
}

/**
 * Settings of a `RocketMqCluster`.
 * @typeParam Memory an object by default, as released programs read it. A cluster also takes a number
 */
export interface RocketMqClusterProps<
  Certificate extends string | ISecret = string,
  Memory extends number | RocketMqMemory = RocketMqMemory,
> extends ServerGroupProps<RocketMqVersion> {
  /** @default RocketMqVersion.V5_5 */
  readonly version?: RocketMqVersion;
  /**
   * Number of hosts: 1 to 9, and at least 3 with controllers.
   * Each runs a name server, a proxy and its share of the brokers.
   * @default 3
   */
  readonly hosts?: number;
  /**
   * Number of broker groups, 1 to 26, named `broker-a`, `broker-b` and so on. Topics span all groups, so one
   * group takes messages while another cannot. Fixed masters need at least as many hosts as groups.
   * @default 2, or 1 on a single host
   */
  readonly groups?: number;
  /** Number of brokers in a group, each on a different host. @default 2, or 1 on a single host */
  readonly copies?: number;
  /** A running cluster can change only between `sync` and `async`. @default 'controllers' */
  readonly replication?: RocketMqReplication;
  /**
   * Whether a slave stands in while its fixed master is gone.
   * Otherwise the slave still delivers messages but records no delivery, so they come again.
   * Delayed messages then wait for the master. Not allowed with controllers, which elect a new master.
   * @default true
   */
  readonly slaveActingMaster?: boolean;
  /**
   * How long messages are kept, consumed or not, from 1 hour.
   * Without it, a deploy refuses brokers that keep their messages for longer than the default.
   * @default the property `fileReservedTime`, or 48
   */
  readonly retentionHours?: number;
  /**
   * Who makes topics and consumer groups.
   * @default as the properties `autoCreateTopicEnable` and `autoCreateSubscriptionGroup` say, or 'declared'
   */
  readonly topics?: RocketMqTopics;
  /**
   * Whether clients must log in. Otherwise whoever reaches a proxy or a broker may do everything there.
   * Users and rules are then stored but not enforced. Synth refuses a firewall that admits every address.
   * @default true
   */
  readonly authentication?: boolean;
  /** The user who may do everything. */
  readonly administrator?: RocketMqAdministrator;
  /** @deprecated Use `administrator.password`. */
  readonly administratorPassword?: ISecret;
  /** Password that the servers use with each other. @default a generated one */
  readonly innerPassword?: ISecret;
  /**
   * Port of the proxies for the remoting protocol, from 1024. A published port needs the same number, since
   * a proxy tells clients its own. A change restarts the proxies, and clients need the new port.
   * @default 8080
   */
  readonly remotingPort?: number;
  /** Certificate of the proxies. @default self-signed certificates, which clients cannot verify */
  readonly tls?: RocketMqTls<Certificate>;
  /** Memory of each broker in MiB, or an object with that of each kind of server. @default 768 */
  readonly memoryMiB?: Memory;
  /**
   * Whether servers offer Prometheus metrics over HTTP at `/metrics`. Proxies use port 5557. Brokers use
   * 10913 in the first group, 10923 in the second, and so on. Open these ports to Prometheus only.
   * A cluster that `Monitoring` watches offers them whatever this says.
   * @default false
   */
  readonly metrics?: boolean;
  /**
   * Limit of open files for each server, at least 1024. RocketMQ recommends 655,350 in production.
   * @default the hard limit, up to 1,048,576
   */
  readonly openFiles?: number;
  /**
   * Properties of every broker, as `broker.conf` names them, e.g. `{ flushDiskType: 'SYNC_FLUSH' }`.
   * Those that name or place one broker, such as `brokerIP1`, are ignored with a warning.
   * A property that contradicts an option or a fixed setting is refused, and so is an unreadable value.
   * A name that RocketMQ does not know gets a warning.
   * @default none
   */
  readonly settings?: RocketMqProperties;
  /** @deprecated Use `settings`. */
  readonly brokerProperties?: RocketMqProperties;
  /**
   * Properties of every proxy. For example, `{ maxDelayTimeMills: 259_200_000 }` allows delays of three days.
   * For messages over 4 MiB, set `maxMessageSize` both here and in `settings`.
   * @default none
   */
  readonly proxyProperties?: RocketMqProperties;
  /** Lines of a `broker.conf`, comments included. They count like `settings`. @default none */
  readonly extraLines?: readonly string[];
  /** @deprecated Use `extraLines`. */
  readonly extraBrokerLines?: readonly string[];
  /** Lines `name=value` that count like `proxyProperties`. @default none */
  readonly extraProxyLines?: readonly string[];
  /**
   * How the servers write their logs: as text into files on their data disks, or as JSON to the output of
   * their containers. A change restarts them one by one.
   * @default 'text'
   */
  readonly logFormat?: LogFormat;
  /** How long a deploy waits for all servers, 1 to 86,400. @default 300 */
  readonly readyTimeoutSeconds?: number;
}

/** All forms of the props that a cluster takes. */
export type GivenRocketMqProps = RocketMqClusterProps<string | ISecret, number | RocketMqMemory>;

/** Option names of `RocketMqClusterProps`, to refuse misspelt ones. */
export const ROCKETMQ_CLUSTER_PROPS: OptionNames<RocketMqClusterProps> = OPTIONS.RocketMqClusterProps;

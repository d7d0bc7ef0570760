import { ServerProperties } from '../core/config/given-properties';
import { LogFormat } from '../core/model/log-format';
import { ISecret } from '../core/model/secret';
import { ServerTlsOptions } from '../core/model/tls';
import { ServerGroupProps } from '../core/server-group';
import { KafkaQuota, KafkaUserOptions } from './declarations/user';
import { KafkaVersion } from './version';

/** Memory of each kind of server in MiB, at least 256, without the page cache. Java's heap takes half. */
export interface KafkaMemory {
  /** @default 1024 */
  readonly broker?: number;
  /** @default 512 */
  readonly controller?: number;
}

/** The TLS of brokers. The certificate names what they tell their clients. `plain: true` is refused. */
// eslint-disable-next-line @typescript-eslint/no-empty-object-type -- the brokers need no more options
export interface KafkaTls extends ServerTlsOptions {}

/**
 * How soon a cluster gives up a silent server. With `tolerant`, a server that pauses for 5 s keeps its work.
 * With `fast`, a lost broker is replaced after 2.5 s instead of 9 s, but a pause of 2 s counts as a loss.
 */
export type KafkaTimeouts = 'tolerant' | 'fast';

/** The user who may do everything. */
export interface KafkaAdministrator extends Pick<KafkaUserOptions, 'saslPlain'> {
  /**
   * Another name restarts all servers, and removes the former user.
   * @default 'administrator'
   */
  readonly name?: string;
  /** @default a generated password */
  readonly password?: ISecret;
}

/** Hosts that run only a controller. They are a group of their own, named `<cluster>-controller`. */
export interface KafkaDedicatedControllers {
  /** Number of hosts: 1, 3 or 5. @default 3 */
  readonly hosts?: number;
  /** One fixed address a host. @default chosen by the platform */
  readonly addresses?: readonly string[];
}

/**
 * Settings of a `KafkaCluster`.
 * @typeParam Memory an object by default, as released programs read it. A cluster also takes a number
 */
export interface KafkaClusterProps<
  Memory extends number | KafkaMemory = KafkaMemory,
> extends ServerGroupProps<KafkaVersion> {
  /** @default KafkaVersion.V4_4 */
  readonly version?: KafkaVersion;
  /**
   * Series whose metadata and features the cluster uses. Raise it to `version` to finish an upgrade.
   * No earlier series can run after that.
   * @default the cluster keeps what it has, and a new one starts with those of `version`
   */
  readonly metadataVersion?: KafkaVersion;
  /**
   * Number of hosts with a broker: 1, or 3 to 9. The first three also run a controller.
   * @default 3
   */
  readonly hosts?: number;
  /**
   * Runs the controllers on hosts of their own. Decide this before the first deploy.
   * @default the controllers share hosts with brokers
   */
  readonly dedicatedControllers?: KafkaDedicatedControllers;
  /**
   * Who makes topics. With `made-by-clients`, using a topic makes it, if the user has the right `Create`.
   * @default 'declared'
   */
  readonly topics?: 'declared' | 'made-by-clients';
  /**
   * Whether a deploy evens out the number of replicas on the brokers, and prints what it moves.
   * Otherwise a new broker gets only partitions that are made later.
   * @default false
   */
  readonly rebalance?: boolean;
  /** MiB a second that a broker sends or receives while a deploy moves replicas. @default 50 */
  readonly moveMiBPerSecond?: number;
  /**
   * Free disk space in MiB, at least 16, under which a broker stops all producers until there is room again.
   * @default a tenth of the disk, from 256 to 4096, and at most a third of it
   */
  readonly diskFreeLimitMiB?: number;
  /**
   * How soon the cluster gives up a silent server. A single host keeps Kafka's own timeouts.
   * @default 'tolerant'
   */
  readonly timeouts?: KafkaTimeouts;
  /** The user who may do everything. */
  readonly administrator?: KafkaAdministrator;
  /**
   * Password that the servers use with each other. Another one stops all servers together.
   * @default a generated one
   */
  readonly innerPassword?: ISecret;
  /** Makes clients speak TLS. @default clients log in over plain TCP */
  readonly tls?: KafkaTls;
  /** Limits of all users. A user's own `quota` replaces only the limits that it names. @default none */
  readonly defaultQuota?: KafkaQuota;
  /** Memory of each broker in MiB, or an object with that of each kind of server. @default 1024 */
  readonly memoryMiB?: Memory;
  /**
   * Limit of open files for each server, at least 1024. Kafka recommends 100,000 or more.
   * @default the hard limit, up to 1,048,576
   */
  readonly openFiles?: number;
  /**
   * Properties of every broker, e.g. `{ 'log.retention.hours': 72 }`.
   * Those that only controllers read, such as `delete.topic.enable`, also go to the controllers.
   * A property that contradicts an option or a fixed setting is refused.
   * @default none
   */
  readonly settings?: ServerProperties;
  /** @deprecated Use `settings`. */
  readonly brokerProperties?: ServerProperties;
  /**
   * Properties of every controller, e.g. `{ 'num.io.threads': 4 }`. Those that only brokers read go to them.
   * @default none
   */
  readonly controllerProperties?: ServerProperties;
  /** Lines of a `server.properties`, comments included. They count like `settings`. @default none */
  readonly extraLines?: readonly string[];
  /** How the servers write their logs. A change restarts them one by one. @default 'text' */
  readonly logFormat?: LogFormat;
  /** How long a deploy waits for all servers, 1 to 86,400. @default 300 */
  readonly readyTimeoutSeconds?: number;
}

/** All forms of the props that a cluster takes. */
export type GivenKafkaProps = KafkaClusterProps<number | KafkaMemory>;

import { HostGroupProps } from '../core/host-group';
import { having } from '../core/model/option-kinds';
import { OptionNames } from '../core/model/options';
import { ISecret } from '../core/model/secret';
import { RocketMqVersion } from './version';
import { OPTIONS } from './options.generated';

/**
 * Way in which the brokers of a group share its messages:
 * - `controllers`: a majority of three controllers makes another broker the master when one is gone. A message is confirmed once every
 *   copy has it that is in sync.
 * - `sync`: the master is fixed, and confirms a message once another broker has it as well.
 * - `async`: the master is fixed, and confirms a message by itself: what no other broker has yet is lost with its disk.
 */
export type RocketMqReplication = 'controllers' | 'sync' | 'async';

/** Memory of one server each, in MiB, from 128, the page cache apart. */
export interface RocketMqMemory {
  /** @default 256 */
  readonly nameServer?: number;
  /** @default 768 */
  readonly broker?: number;
  /** @default 512 */
  readonly proxy?: number;
}

/** Certificate by which clients know the proxies, and its key. */
export interface RocketMqTls {
  /** Certificate for the name or address that clients connect to, then those that signed it, as PEM. */
  readonly certificate: string;
  /** Private key of the certificate, as PEM. */
  readonly key: ISecret;
}

export const ROCKETMQ_TLS: OptionNames<RocketMqTls> = OPTIONS.RocketMqTls;

export const ROCKETMQ_MEMORY: OptionNames<RocketMqMemory> = OPTIONS.RocketMqMemory;

/** The user who may do everything. */
export interface RocketMqAdministrator {
  /** @default 'administrator' */
  readonly name?: string;
  /** @default a generated password */
  readonly password?: ISecret;
}

/** Settings of a `RocketMqCluster`. */
export interface RocketMqClusterProps extends HostGroupProps {
  /** @default RocketMqVersion.V5_5 */
  readonly version?: RocketMqVersion;
  /** Hosts, 1 to 9, at least 3 with controllers. Each has a name server, its share of the brokers, and a proxy. @default 3 */
  readonly hosts?: number;
  /**
   * Groups of brokers, called `broker-a`, `broker-b` and so on: 1 to 26. Topics are spread over all of them, so that one takes messages
   * while another one cannot. With fixed masters there are as many hosts or more.
   * @default 2, or 1 on a single host
   */
  readonly groups?: number;
  /** Brokers of a group, each on another host. @default 2, or 1 on a single host */
  readonly copies?: number;
  /** @default 'controllers' */
  readonly replication?: RocketMqReplication;
  /**
   * Whether a slave stands in for its fixed master while that is gone. Otherwise it hands out messages all the same, and notes of none who
   * has it, so that they come again; delayed ones wait for the master. Not for controllers, which make another broker the master.
   * @default true
   */
  readonly slaveActingMaster?: boolean;
  /** How long messages are kept, consumed or not, from 1 hour. @default 48 */
  readonly retentionHours?: number;
  /** The user who may do everything. */
  readonly administrator?: RocketMqAdministrator;
  /** @deprecated Use `administrator.password`. */
  readonly administratorPassword?: ISecret;
  /** Password of the servers among themselves. @default a generated one */
  readonly innerPassword?: ISecret;
  /** @default the proxies make certificates of their own, which tell clients nothing */
  readonly tls?: RocketMqTls;
  readonly memoryMiB?: RocketMqMemory;
  /**
   * Whether servers show their metrics to Prometheus, by HTTP on `/metrics`: proxies on port 5557, brokers of the first group on 10913, those of
   * the second one on 10923, and so on. Open these ports to it alone. @default false
   */
  readonly metrics?: boolean;
  /** Limit of open files of each server, from 1024: RocketMQ asks for 655,350 in production. @default the engine's own */
  readonly openFiles?: number;
  /** Properties of every broker's configuration, each `name=value`. @default none */
  readonly extraLines?: readonly string[];
  /** @deprecated Use `extraLines`. */
  readonly extraBrokerLines?: readonly string[];
  /**
   * Properties of every proxy's configuration, each `name=value`, e.g. `maxDelayTimeMills=259200000` for delays of up to three days, where
   * proxies take one. For messages of more than 4 MiB set `maxMessageSize` here and in `extraLines`. @default none
   */
  readonly extraProxyLines?: readonly string[];
  /** How long a deploy waits for all servers, 1 to 86,400. @default 300 */
  readonly readyTimeoutSeconds?: number;
}

export const ROCKETMQ_CLUSTER_PROPS: OptionNames<RocketMqClusterProps> = {
  ...OPTIONS.RocketMqClusterProps,
  version: having('isKnown', 'a RocketMqVersion, e.g. RocketMqVersion.V5_5', false),
};

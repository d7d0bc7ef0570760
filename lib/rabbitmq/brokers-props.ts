import { LogFormat } from '../core/model/log-format';
import { OptionNames } from '../core/model/options';
import { ISecret } from '../core/model/secret';
import { ServerGroupProps } from '../core/server-group';
import { CommunityPlugin } from './community/community-plugin';
import { AdvancedTerms } from './config/advanced-terms';
import { NodeSettings } from './config/rabbitmq-conf';
import { RabbitMqSettings } from './config/settings';
import { QueueType } from './declarations/vhost';
import { OPTIONS } from './options.generated';
import { RabbitMqPlugin } from './plugins';
import { RabbitMqTls } from './tls-options';
import { RabbitMqVersion } from './version';

/** The one user that may do everything. */
export interface RabbitMqAdministrator {
  /** Name of the user. `guest` is refused. @default 'administrator' */
  readonly name?: string;
  /** Password of the user. @default a generated one */
  readonly password?: ISecret;
}

/** @deprecated Use `RabbitMqAdministrator`. */
export type AdministratorProps = RabbitMqAdministrator;

export const ADMINISTRATOR_PROPS: OptionNames<RabbitMqAdministrator> = OPTIONS.RabbitMqAdministrator;

/** Settings that every group of brokers has. */
export interface RabbitMqBrokersOptions extends ServerGroupProps<RabbitMqVersion>, NodeSettings {
  /**
   * Release series or release of RabbitMQ. Without it, a deploy refuses to upgrade brokers of another series.
   * @default the newest series that this library knows
   */
  readonly version?: RabbitMqVersion;
  /**
   * Name of your own setting for `version`. Pass it when the user has left that setting out. A deploy then
   * refuses to upgrade brokers of another series, and prints the line that keeps their series.
   * @default brokers are upgraded to a given `version` where RabbitMQ supports it
   */
  readonly versionSetting?: string;
  /** Plugins to enable besides `defaultPlugins`. @default none */
  readonly plugins?: readonly (RabbitMqPlugin | CommunityPlugin)[];
  /** Plugins that `plugins` adds to. @default `rabbitmq_management` and `rabbitmq_prometheus` */
  readonly defaultPlugins?: readonly RabbitMqPlugin[];
  /** The user that may do everything. @default named `administrator`, with a generated password */
  readonly administrator?: RabbitMqAdministrator;
  /** The Erlang cookie, with which nodes and tools authenticate to each other. @default a generated one */
  readonly innerPassword?: ISecret;
  /** @deprecated Use `innerPassword`. */
  readonly erlangCookie?: ISecret;
  /**
   * Type of a queue that is declared without one, in every vhost without a default of its own.
   * @default quorum for `addQueue`, classic for clients
   */
  readonly defaultQueueType?: QueueType;
  /** Certificates for every protocol. Ports, firewalls, proxies and links follow. @default plain ports */
  readonly tls?: RabbitMqTls;
  /**
   * Settings of `rabbitmq.conf` by their keys, with the checks of `extraLines`. A value may be a secret, or a
   * function of the node. Ports follow settings such as `listeners.tcp.default`.
   * @default none
   */
  readonly settings?: RabbitMqSettings;
  /** Erlang terms of `advanced.config` by application. They override settings. @default none */
  readonly advanced?: AdvancedTerms;
  /** Hard memory limit of each container, from 64. @default none */
  readonly memoryMiB?: number;
  /**
   * Limit of open files, from 1024. RabbitMQ advises at least 50,000 in production.
   * @default the hard limit, up to 1,048,576
   */
  readonly openFiles?: number;
  /** How long a deploy waits for all brokers, 1 to 86,400. @default 180 */
  readonly readyTimeoutSeconds?: number;
  /** How the brokers write their logs. @default 'text' */
  readonly logFormat?: LogFormat;
}

export const RABBITMQ_BROKERS_PROPS: OptionNames<RabbitMqBrokersOptions> = OPTIONS.RabbitMqBrokersOptions;

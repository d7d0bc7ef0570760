import { HostGroupProps } from '../core/host-group';
import { having } from '../core/model/option-kinds';
import { OptionNames } from '../core/model/options';
import { ISecret } from '../core/model/secret';
import { NodeSettings } from './node-configuration';
import { RabbitMqPlugin } from './plugins';
import { RabbitMqVersion } from './version';
import { OPTIONS } from './options.generated';

/** The one user that may do everything. */
export interface AdministratorProps {
  /**
   * Not `guest`.
   * @default 'administrator'
   */
  readonly name?: string;
  /** @default a generated one */
  readonly password?: ISecret;
}

export const ADMINISTRATOR_PROPS: OptionNames<AdministratorProps> = OPTIONS.AdministratorProps;

/** Settings that every group of brokers has. */
export interface RabbitMqBrokersProps extends HostGroupProps, NodeSettings {
  /**
   * Release series or release of RabbitMQ. Without it, a deploy refuses to upgrade brokers of another series.
   * @default the newest series that this library knows
   */
  readonly version?: RabbitMqVersion;
  /**
   * Name of the setting that would choose `version`, where nobody has: a deploy over brokers of another series is refused then, with the
   * line that keeps it.
   * @default they are upgraded where RabbitMQ knows a way
   */
  readonly versionSetting?: string;
  /** Besides the default ones. @default none */
  readonly plugins?: readonly RabbitMqPlugin[];
  /** @default `rabbitmq_management` and `rabbitmq_prometheus` */
  readonly defaultPlugins?: readonly RabbitMqPlugin[];
  /** @default named `administrator`, with a generated password */
  readonly administrator?: AdministratorProps;
  /** @default a generated one */
  readonly erlangCookie?: ISecret;
  /** Hard memory limit of each container, from 64. @default none */
  readonly memoryMiB?: number;
  /** Limit of open files, from 1024: RabbitMQ wants at least 50,000 in production. @default the engine's own */
  readonly openFiles?: number;
  /** How long a deploy waits for all brokers, 1 to 86,400. @default 180 */
  readonly readyTimeoutSeconds?: number;
}

export const RABBITMQ_BROKERS_PROPS: OptionNames<RabbitMqBrokersProps> = {
  ...OPTIONS.RabbitMqBrokersProps,
  version: having('isAtLeast', 'a RabbitMqVersion, e.g. RabbitMqVersion.V4_3', false),
};

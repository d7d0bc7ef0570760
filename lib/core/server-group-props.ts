import { HostGroupProps } from './host-group';
import { LogFormat } from './model/hosts/log-format';
import { SoftwareVersion } from './model/product/software-version';
import { ISecret } from './model/secrets/secret';
import { ResolvedTls, ServerTlsOptions } from './model/tls/tls';

/** The user with all permissions. */
export interface Administrator {
  /** Name of the user. @default 'administrator' */
  readonly name?: string;
  /** Password of the user. @default a generated password */
  readonly password?: ISecret;
}

/** Options that every product has. */
export interface ServerGroupProps<Version extends SoftwareVersion = SoftwareVersion> extends HostGroupProps {
  /**
   * If unset, a deploy never changes the series of existing servers: it stops and prints the line to add.
   * @default the product's
   */
  readonly version?: Version;
  /** The user with all permissions. */
  readonly administrator?: Administrator;
  /**
   * The secret with which the servers authenticate to each other. Changing it stops all hosts at once, except
   * for RocketMQ, which restarts one host at a time and accepts both passwords meanwhile.
   * @default a generated one
   */
  readonly innerPassword?: ISecret;
  /** Enables TLS, with generated certificates unless you give your own. @default false */
  readonly tls?: boolean | ServerTlsOptions;
  /**
   * CPU limit of each server, in cores, from 0.1. A change restarts the hosts one at a time.
   * @default none
   */
  readonly cpus?: number;
  /**
   * Limit of open files for each server, at least 1024.
   *
   * It may be higher than the default. A deploy tries it in a test container before it restarts a service. A
   * new ECS machine is checked only once it has booted: if that fails, lower it and deploy again.
   * @default the hard limit, up to 1,048,576
   */
  readonly openFiles?: number;
  /**
   * How long a deploy waits for all servers to be healthy, 1 to 86,400, even if they make progress.
   *
   * If you set it, timeouts count from the start of the wait. A higher value also extends the limits of the
   * safety checks, and of single commands such as `docker start` and `docker exec`. Raise it for thousands of
   * RabbitMQ declarations.
   *
   * Without it, progress means that less is left than at any earlier time, or that more is done if the total
   * is unknown. A sync that keeps starting over, a crashing container and a replica that falls further behind
   * therefore time out.
   * @default the product's, counted from the last progress in loading or copying data
   */
  readonly readyTimeoutSeconds?: number;
  /** How the servers write their logs. @default 'text' */
  readonly logFormat?: LogFormat;
}

/** The checked values of `ServerGroupProps`, with their defaults. */
export interface CommonSettings<Version extends SoftwareVersion = SoftwareVersion> {
  readonly version: Version;
  readonly administratorName: string;
  readonly innerPassword: ISecret;
  readonly openFiles: number | undefined;
  readonly readyTimeoutSeconds: number;
  /** @default no TLS */
  readonly tls?: ResolvedTls | undefined;
  /** True unless the user has set `readyTimeoutSeconds`. */
  readonly waitsForProgress?: boolean;
  /** @default 'text' */
  readonly logFormat?: LogFormat;
}

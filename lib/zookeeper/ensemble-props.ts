import { ServerProperties } from '../core/config/given-properties';
import { LogFormat } from '../core/model/log-format';
import { ISecret } from '../core/model/secret';
import { ServerTlsOptions } from '../core/model/tls';
import { ServerGroupProps } from '../core/server-group';
import { ZooKeeperVersion } from './version';

/** The TLS of the members. With `plain`, the client port takes clients with and without TLS. */
export interface ZooKeeperTls extends ServerTlsOptions {
  /** @deprecated Use `plain`. */
  readonly allowPlaintext?: boolean;
}

/** The user whom no ACL restricts. */
export interface ZooKeeperAdministrator {
  /** @default 'administrator' */
  readonly name?: string;
  /** @default a generated password */
  readonly password?: ISecret;
}

/** Settings of a `ZooKeeperEnsemble`. */
export interface ZooKeeperEnsembleProps extends ServerGroupProps<ZooKeeperVersion> {
  /** @default ZooKeeperVersion.V3_9 */
  readonly version?: ZooKeeperVersion;
  /** Number of members: 3 or 5. Another number restarts no member. @default 3 */
  readonly hosts?: number;
  /** The user whom no ACL restricts. */
  readonly administrator?: ZooKeeperAdministrator;
  /**
   * Password that the members use with each other. Another one stops all members together.
   * @default a generated one
   */
  readonly innerPassword?: ISecret;
  /**
   * Whether clients are served without a SASL login. Clients that know only the scheme `digest` need this.
   * Only the ACLs of the znodes then keep others out.
   * @default false
   */
  readonly anonymousClients?: boolean;
  /** Makes clients speak TLS. @default clients log in over plain TCP */
  readonly tls?: ZooKeeperTls;
  /**
   * Memory of a member in MiB, at least 256. Java's heap takes half up to 1024, and three quarters from 2048.
   * It holds all znodes, and the last 500 writes twice. Synth warns if the largest writes would not fit.
   * @default 2048
   */
  readonly memoryMiB?: number;
  /** Limit of open files for each member, at least 1024. @default the hard limit, up to 1,048,576 */
  readonly openFiles?: number;
  /**
   * Properties of every member, e.g. `{ maxSessionTimeout: 180_000 }`.
   * A property that contradicts an option or a fixed setting is refused. Synth warns of an unknown name.
   * @default none
   */
  readonly settings?: ServerProperties;
  /** @deprecated Use `settings`. */
  readonly properties?: ServerProperties;
  /** Lines of a `zoo.cfg`, comments included. They count like `settings`. @default none */
  readonly extraLines?: readonly string[];
  /** How the servers write their logs. A change restarts them one by one. @default 'text' */
  readonly logFormat?: LogFormat;
  /** How long a deploy waits for all members, 1 to 86,400. @default 180 */
  readonly readyTimeoutSeconds?: number;
}

import { LogFormat } from '../core/model/log-format';
import { ISecret } from '../core/model/secret';
import { ServerTlsOptions } from '../core/model/tls';
import { ServerGroupProps } from '../core/server-group';
import { ValkeyVersion } from './version';

/**
 * The TLS of servers and sentinels. Servers take a new pair without a restart.
 * With `betweenNodes`, hosts also verify `certificate`, by `authority` or by that of `betweenNodes`.
 */
// eslint-disable-next-line @typescript-eslint/no-empty-object-type -- the servers need no more options
export interface ValkeyTls extends ServerTlsOptions {}

/** The user who may do everything, on servers and sentinels. */
export interface ValkeyAdministrator {
  /** With `default`, a password alone gives all rights, as `requirepass` does. @default 'administrator' */
  readonly name?: string;
  /** @default a generated password */
  readonly password?: ISecret;
}

/**
 * Directives of `valkey.conf` by name. A text is written as it is, so it may hold several arguments.
 * `true` and `false` become `yes` and `no`. A member that is `undefined` counts as left out.
 */
export type ValkeySettings = Readonly<Record<string, string | number | boolean | undefined>>;

/** Settings of a `ValkeyReplication`. */
export interface ValkeyReplicationProps extends ServerGroupProps<ValkeyVersion> {
  /** Chooses among images that are given by series. @default ValkeyVersion.V8_1 */
  readonly version?: ValkeyVersion;
  /** Number of hosts, 3 to 9. Each runs a server and a sentinel. @default 3 */
  readonly hosts?: number;
  /** The user who may do everything. */
  readonly administrator?: ValkeyAdministrator;
  /**
   * Password that servers and sentinels use with each other. Another one stops them all together.
   * @default a generated one
   */
  readonly innerPassword?: ISecret;
  /** Password with which proxies look for the primary. @default a generated one */
  readonly probePassword?: ISecret;
  /** Opens the ports 6380 and 26380 for clients with TLS. @default clients log in over plain TCP */
  readonly tls?: ValkeyTls;
  /**
   * Memory of each server in MiB, at least 64. Data may take half, as `maxmemory`.
   * The rest is for buffers, and for the copy that a rewrite of the append-only file needs.
   * A deploy refuses a value at which the data no longer fits.
   * @default 1024
   */
  readonly memoryMiB?: number;
  /**
   * How long the primary may be silent until sentinels replace it, 500 to 600,000.
   * It must exceed the slowest command and the longest stall of a disk.
   * @default 1500
   */
  readonly downAfterMilliseconds?: number;
  /** Limit of open files for each container, at least 1024. @default the hard limit, up to 1,048,576 */
  readonly openFiles?: number;
  /**
   * Directives of every server, e.g. `{ 'maxmemory-policy': 'allkeys-lru' }`. They replace the library's
   * defaults. A directive that the replication depends on is refused, unless it says what holds anyway.
   * A change restarts the servers in turn only if Valkey does not take it at run time.
   * @default none
   */
  readonly settings?: ValkeySettings;
  /** Lines of a `valkey.conf`, comments included. They count like `settings`. @default none */
  readonly extraLines?: readonly string[];
  /** How long a deploy waits for all hosts, 1 to 86,400. @default 300 */
  readonly readyTimeoutSeconds?: number;
  /** How servers and sentinels write their logs. `json` needs Valkey 9.0 or later. @default 'text' */
  readonly logFormat?: LogFormat;
}

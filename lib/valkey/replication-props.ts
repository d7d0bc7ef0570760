import { LogFormat } from '../core/model/hosts/log-format';
import { ISecret } from '../core/model/secrets/secret';
import { ServerTlsOptions } from '../core/model/tls/tls';
import { ServerGroupProps } from '../core/server-group';
import { ValkeyVersion } from './version';

/**
 * TLS for servers and sentinels. Servers reload a new certificate without a restart. A HAProxy pair passes
 * TLS through.
 *
 * Without `betweenNodes`, replication and the sentinels' votes stay on ports 6379 and 26379, which accept
 * every user. On Alibaba Cloud these are closed to clients unless `plain` is true. Docker has no firewall
 * inside its network. Clients of the sentinels must map the plain ports to the TLS ports, e.g. with
 * `nodeAddressMap` of node-redis.
 *
 * With `betweenNodes`, the hosts use the TLS ports, and the plain ones close unless `plain` is true. Hosts
 * then also verify `certificate`, so `authority` or the CA of `betweenNodes` must have signed it.
 *
 * Clients of a pair need its virtual IP or `serverName` in the certificate. Sentinels report IP addresses, so
 * their clients need every host's address in it.
 *
 * Turning TLS on restarts the hosts one at a time. To move clients over later, keep `primaryListener({ name:
 * 'plain', targetPort: 6379 })` beside the new listener.
 */
// eslint-disable-next-line @typescript-eslint/no-empty-object-type -- the servers need no more options
export interface ValkeyTls extends ServerTlsOptions {}

/** The user with all permissions, on servers and sentinels. */
export interface ValkeyAdministrator {
  /** With `default`, a password alone gives full access, like `requirepass`. @default 'administrator' */
  readonly name?: string;
  /** Password of the user. @default a generated password */
  readonly password?: ISecret;
}

/**
 * Directives of `valkey.conf` by name. A string is written as it is, so it may hold several arguments. `true`
 * and `false` become `yes` and `no`. A value of `undefined` is ignored.
 */
export type ValkeySettings = Readonly<Record<string, string | number | boolean | undefined>>;

/** Settings of a `ValkeyReplication`. */
export interface ValkeyReplicationProps extends ServerGroupProps<ValkeyVersion> {
  /**
   * Chooses among images that are given by series.
   *
   * An upgrade to 9.1 cannot be rolled back, because 8.1 cannot read its files.
   *
   * For an image of Redis, leave it out. Redis 8.0 can take over from Valkey 8.1, with `V8_1` set for that
   * deploy, but not from 9.1, and not the reverse. The modules of the official Redis 8 image are not loaded,
   * because its entry point does not run.
   * @default ValkeyVersion.V9_1
   */
  readonly version?: ValkeyVersion;
  /**
   * Number of hosts, 3 to 9. Each runs a server and a sentinel. A failover needs a majority of the sentinels.
   *
   * A change restarts only the sentinels. A primary on a removed host hands over first. If a growth is
   * interrupted, deploy either number again.
   *
   * One host of three takes no writes, even after `recover`: returning sentinels would be a majority, and
   * could overwrite those writes.
   * @default 3
   */
  readonly hosts?: number;
  /** The user with all permissions. */
  readonly administrator?: ValkeyAdministrator;
  /**
   * The inter-node password, of the user `inner`. Changing it stops all hosts together.
   * @default a generated one
   */
  readonly innerPassword?: ISecret;
  /**
   * Password of the user `probe`, with which proxies look for the primary. That user can neither read nor
   * change data.
   * @default a generated one
   */
  readonly probePassword?: ISecret;
  /** Moves clients to TLS on the ports 6380 and 26380. `true` generates the certificates. @default false */
  readonly tls?: boolean | ValkeyTls;
  /**
   * Memory of each server in MiB, at least 64. Data may take half, as `maxmemory`. The rest is for buffers,
   * and for the fork that rewrites the append-only file. A change needs no restart. A full primary still
   * answers reads and `DEL`, but `status` counts it as unhealthy.
   *
   * A deploy fails if the data would no longer fit. To shrink a cache by eviction, put both `maxmemory` and
   * `maxmemory-policy` in `settings`.
   *
   * Each disk needs about four times `maxmemory`: the append-only file grows to twice the data, and a replica
   * writes the data twice during a full sync.
   *
   * A server with a full disk exits before it acknowledges a write, with the default `appendfsync always`. It
   * resumes once 4 MiB are free.
   * @default 1024
   */
  readonly memoryMiB?: number;
  /**
   * Name under which clients ask the sentinels for the primary, e.g. `mymaster`. A deploy rejects a change
   * while a server runs, since clients would no longer find the primary.
   * @default the name of the group
   */
  readonly primaryName?: string;
  /**
   * How long the primary may be unresponsive before the sentinels replace it, 500 to 600,000. It must exceed
   * the slowest command or script, and the longest disk stall, because a primary is killed once the
   * sentinels give it up. A change needs no restart.
   *
   * After a crash, writes stop for 2 to 3 s longer than this. A primary that is stopped, as by `docker stop`
   * or a reboot, hands over first and does not wait for it.
   * @default 5000
   */
  readonly downAfterMilliseconds?: number;
  /**
   * Limit of open files for each container, at least 1024. It must exceed `maxclients`.
   * @default the hard limit, up to 1,048,576
   */
  readonly openFiles?: number;
  /**
   * Directives of every server, e.g. `{ 'maxmemory-policy': 'allkeys-lru' }`. A test server validates them on
   * each host before any server stops. Changing or removing one restarts the servers only if Valkey cannot
   * apply it at run time, as with `databases`, or `io-threads` in 8.1.
   *
   * They override these defaults, and synth warns about values that weaken durability:
   * - `appendfsync always`: the primary's disk has every acknowledged write.
   * - `aof-timestamp-enabled yes`: the timestamps show which disk is the newest.
   * - `client-output-buffer-limit replica`: half of the memory beyond `maxmemory`, so that a full sync ends.
   * - `maxmemory-clients 20%`, and `client-output-buffer-limit normal`: a client that stops reading is
   *   disconnected. Your own `maxmemory-clients` replaces both.
   * - `maxmemory-policy noeviction`: a full server rejects writes instead of dropping keys.
   * - `min-replicas-to-write`: 1 with three or four hosts, and one more for each two more hosts. A primary
   *   rejects writes within half a second if it is isolated from a majority of the hosts.
   * - `min-replicas-max-lag 2`: it rejects them within 4 s if their servers do not answer.
   * - `repl-diskless-sync-delay 0`: a new primary accepts no writes until a replica has its data.
   * - `save ""`: the append-only file replaces snapshots.
   *
   * Synth rejects directives with passwords, and different values for those that the replication depends on,
   * such as `port`, `replicaof`, `appendonly` and `replica-read-only`.
   *
   * By default, a client is disconnected when its unread replies exceed 20% of `maxmemory`, or 1/64 of it for
   * 60 s. Replicas and backups are exempt. `maxmemory-clients 0` removes both client limits. With data above
   * 80% of `maxmemory`, stalled clients can still block writes until they are disconnected, or evict up to a
   * fifth of a cache.
   *
   * `CONFIG SET` and `SENTINEL SET` change one process, until it restarts. A deploy or `repair` reverts the
   * declared settings, and any change that weakens failover or durability, for which `status` reports
   * `degraded`. A replica that you attach yourself is reported until you stop it.
   *
   * Two changes by hand are kept: a raised or removed `maxmemory`, and a changed `maxmemory-policy` unless
   * the code has `noeviction`. Until you declare or revert such a value, deploys and commands refuse to
   * restart that server, or to remove it while it is the primary. A primary also refuses to hand over while a
   * replica has a lower limit, or another evicting policy, that was set by hand.
   *
   * Put a `maxmemory` that you keep into the code together with a `memoryMiB` of twice that. A deploy rejects
   * a `maxmemory` or `databases` too low for the data, and any lower value while no server with all data
   * answers.
   *
   * These changes by hand weaken failover: a sentinel that lists undeclared hosts or monitors the wrong
   * primary or none, and another `quorum`, `down-after-milliseconds`, `replica-priority`, `masteruser` or
   * `masterauth`. So does a replica of your own, because the sentinels could promote it.
   *
   * These weaken durability: `appendonly no`, `replica-read-only no`, `replica-ignore-maxmemory no`,
   * `replica-ignore-disk-write-errors yes`, and a weaker `appendfsync`, `no-appendfsync-on-rewrite`,
   * `aof-timestamp-enabled`, `min-replicas-to-write`, `min-replicas-max-lag`, `shutdown-timeout` or
   * `shutdown-on-sigterm`. Both kinds are reverted without a restart, even if the code has the default.
   *
   * Your own `client-output-buffer-limit normal` replaces only the limit for a single client. `status` warns
   * when client buffers take a tenth of `maxmemory`, and says whether buffers or data have made a server
   * `FULL`.
   *
   * The default buffer for replicas is at most `maxmemory`, but never below Valkey's own 256 MiB, or 64 MiB
   * for 60 s. It must hold all writes of one full sync, or the sync starts again. As first aid, raise it on
   * the primary with `CONFIG SET`, which a deploy or `repair` reverts.
   * @default none
   */
  readonly settings?: ValkeySettings;
  /**
   * Lines of a `valkey.conf`, including comments. They are treated like `settings`. From Valkey's sample
   * file, only `bind` and `appendonly no` must be removed.
   * @default none
   */
  readonly extraLines?: readonly string[];
  /**
   * How long a deploy waits for all hosts, 1 to 86,400.
   *
   * A rolling restart takes the replicas first, and stops a server only if the primary keeps a replica
   * without it. The primary pauses writes until its replicas have them all, hands over, and closes its
   * clients' connections. Each restarted server checks and loads its own file, which it needs if the primary
   * fails meanwhile, and then copies all data.
   * @default 300, counted from the last progress
   */
  readonly readyTimeoutSeconds?: number;
  /** The log format. `json` writes one object per line, and needs Valkey 9.0 or later. @default 'text' */
  readonly logFormat?: LogFormat;
}

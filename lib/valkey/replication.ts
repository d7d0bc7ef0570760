import { Construct } from 'constructs';
import { Peer } from '../core/connections/peer';
import { Listener, ListenerTarget } from '../core/listener';
import { IListenerTarget } from '../core/listener-target';
import { GroupSpec, HostAlias } from '../core/model/hosts/host';
import { ITopologySource, Topology } from '../core/model/hosts/topology';
import { checkedProps, withDefaults } from '../core/model/options/options';
import { ProductMetrics } from '../core/model/product/metrics';
import { ISecret } from '../core/model/secrets/secret';
import { ClientAccess } from '../core/operator-spec';
import { Secret } from '../core/secret';
import { ServerGroup } from '../core/server-group';
import { WatchedGroup } from '../core/watching/watchable';
import { HaproxyListener } from '../proxy/haproxy-listener';
import { ListenerOptions } from '../proxy/listener-options';
import { ClientTarget, describeClientAccess } from './client-access';
import { linesForData } from './config/limits';
import { relianceWarnings } from './config/reliance';
import { renderSentinelConf } from './config/sentinel-conf';
import { renderValkeyConf } from './config/valkey-conf';
import { availableAfter } from '../core/terraform/expressions/client-values';
import { connectionUri } from './connection-uri';
import { METRICS_RULES, valkeyExporter } from './exporter';
import { valkeyMetrics } from './metrics';
import { OPTIONS } from './options.generated';
import { interNodePortOf, VALKEY_PORTS } from './ports';
import { assertProbeHolds, primaryCheck, PROBE_RULES } from './probe';
import { NODE, VALKEY } from './product';
import { ValkeyReplicationProps } from './replication-props';
import { ValkeyGroup, valkeyService } from './services';
import { minReplicasOf, ReplicationSettings, settingsOf } from './settings';
import {
  Account,
  accountOf,
  ADMINISTRATOR_RULES,
  METRICS_USER,
  PROBE_USER,
  rulesOf,
  ValkeyUser,
  ValkeyUserOptions,
} from './user';
import { ValkeyVersion } from './version';

/**
 * A Valkey primary with its replicas. Each host runs a server and a sentinel, and the sentinels replace a
 * primary that fails. Clients ask the sentinels for the primary, or reach it through `primaryListener`.
 *
 * ```ts
 * const valkey = new ValkeyReplication(stack, 'valkey', { platform });
 * valkey.addUser('shop', { keys: ['orders:*'] });
 * new HaproxyPair(stack, 'proxy', { platform, listeners: [valkey.primaryListener()] });
 * ```
 *
 * After an outage of all hosts, their clocks decide which replica has the newest data. If hosts fail one
 * after another and one disk is lost, a write that `WAIT 1` has confirmed survives, unless the last two hosts
 * failed within a second of each other.
 *
 * In a container, the data is in `/var/lib/valkey`, and the log is its output.
 *
 * `WAIT` covers only the writes of its own connection, so after a reconnect, repeat the write with it.
 *
 * A starting server removes an incomplete write at the end of its append-only file. After other damage, it
 * moves its files to `set-aside` beside its data, and `status` shows `NOT LOADED` until you delete them.
 *
 * A deploy that stops all servers first turns on any append-only file that was turned off by hand. After a
 * crash of all servers, a primary that ran without its file waits for the replicas, and the newest one is
 * promoted.
 */
export class ValkeyReplication
  extends ServerGroup<ValkeyVersion>
  implements IListenerTarget, ITopologySource
{
  /** The hosts in the order of their numbers. Any of them may be the primary. */
  public readonly nodes: readonly HostAlias[];
  /** Port of the servers for clients: 6379, or 6380 with `tls`. */
  public readonly port: number;
  /** Is `port`, under the name that all products have. */
  public readonly clientPort: number;
  /** Port of the sentinels for clients: 26379, or 26380 with `tls`. */
  public readonly sentinelPort: number;
  /** Name under which clients ask the sentinels for the primary. */
  public readonly primaryName: string;
  readonly #trialProps: object;
  readonly #settings: ReplicationSettings;
  readonly #probePassword: ISecret;
  readonly #accounts: Account[];
  #metricsAccount: Account | undefined;

  /** @throws ValidationError for bad input; each rule is named in the error */
  public constructor(scope: Construct, id: string, props: ValkeyReplicationProps) {
    super(
      scope,
      id,
      props,
      VALKEY,
      checkedProps(OPTIONS.ValkeyReplicationProps, new.target === ValkeyReplication),
    );
    const settings = settingsOf(this, props, this.commonSettings);
    this.#settings = settings;
    this.#trialProps = { memoryMiB: settings.memoryMiB, extraLines: linesForData(settings) };
    this.addWarnings(relianceWarnings(settings.directives, settings));
    const protocol = settings.tls === undefined ? 'plain' : 'tls';
    this.port = VALKEY_PORTS.server[protocol];
    this.clientPort = this.port;
    this.sentinelPort = VALKEY_PORTS.sentinel[protocol];
    this.primaryName = props.primaryName ?? this.hostGroupName;
    this.#probePassword = this.secretOrGenerated('probePassword', 'probe-password', props.probePassword);
    this.#accounts = [
      accountOf({ name: this.administratorName, password: this.administratorPassword }, ADMINISTRATOR_RULES),
      accountOf({ name: PROBE_USER, password: this.#probePassword }, PROBE_RULES),
    ];
    this.nodes = this.reserveHosts({ count: settings.hosts, kinds: [VALKEY.kind] });
    this.place();
  }

  /**
   * The sentinels as `address:port`, for clients that reach the hosts' own addresses.
   *
   * Open `port` and `sentinelPort` to these clients. With node-redis, give the credentials to both
   * `nodeClientOptions` and `sentinelClientOptions`, and add `pingInterval: 1000` and `socket: {
   * socketTimeout: 3000 }` to the first. After `NOREPLICAS`, reconnect through another sentinel.
   */
  public get sentinels(): readonly string[] {
    return this.endpoints;
  }

  /**
   * Declares a user of the servers and the sentinels. Removing the call removes the user. Clients that send
   * only a password authenticate as the user `default`.
   *
   * A user that you create by hand exists only on that server. Each deploy saves it for the next start.
   *
   * Changing users restarts nothing. A new password closes the user's connections. A user stays locked out
   * if you have disabled it, deleted it, changed its password or removed all its commands, until the code has
   * a new password. Other changes by hand are reverted, and so are all changes to the users `probe` and
   * `cdktf-brokers-metrics`.
   *
   * ACLs are not replicated, so such a change is only in one server's memory, and a crash loses it.
   * `restart`, and any deploy that changes the cluster, copy it to all servers and save it on their disks.
   * After that, undoing it on one server is not enough: use `rotate` or `repair --user`. A change on a
   * sentinel is copied to the other sentinels, and lasts until they all stop.
   *
   * A restore from a backup brings back all declared users. The disabled user `cdktf-brokers:applied` records
   * which passwords a server has applied.
   * @throws ValidationError for a bad name or rule, a plain-text password, or a repeated name
   */
  public addUser(name: string, options: ValkeyUserOptions = {}): ValkeyUser {
    const user = this.addLogin(name, options, OPTIONS.ValkeyUserOptions, (login) => {
      this.#accounts.push(accountOf(login, rulesOf(this, name, options)));
    });
    return {
      ...user,
      connectionUri: (front, uri) =>
        availableAfter(this.ready, connectionUri(this.#target, user, front, uri)),
    };
  }

  /** Lists the one listener, `primary`. Only a `HaproxyPair` can serve it; see `primaryListener`. */
  public override listeners(): readonly Listener[] {
    assertProbeHolds(this, this.#settings.directives);
    return super.listeners().map((listener) => ({ ...listener, target: this.#primary() }));
  }

  /**
   * Creates a `HaproxyPair` listener that forwards to the primary, for clients without Sentinel support. By
   * default it is named `primary`, listens on `port`, and passes TLS through.
   *
   * Twice a second, each proxy sends every server a write that changes nothing, and asks for its role. Only a
   * primary with a replica passes. After about 2 s of failed checks, the proxy closes that server's
   * connections. Idle connections, such as one in `BLPOP 0`, are closed after 3 hours unless you raise
   * `timeouts`.
   *
   * The listener is not `essential`, so that the virtual IP stays during a failover. A cloud load balancer
   * cannot identify the primary, but can be put in front of the proxies.
   *
   * The 2 s do not depend on `downAfterMilliseconds`. To let a slower command finish, raise `check.fall` by
   * one for each 0.75 s, but keep the total below that timeout. Give clients a short reconnect delay.
   * @throws ValidationError for a misspelt option, and if `min-replicas-to-write` or `min-replicas-max-lag`
   * is 0, which would let two servers pass the check
   */
  public primaryListener(options: ListenerOptions = {}): HaproxyListener {
    const own = withDefaults({ name: 'primary', targetPort: this.port, essential: false }, options);
    if (own.check?.probe === undefined) assertProbeHolds(this, this.#settings.directives);
    return HaproxyListener.tcp(
      this.#primary(),
      own.targetPort === VALKEY_PORTS.server.tls ? withDefaults({ serverTls: {} }, own) : own,
    );
  }

  /** Adds to the diagram that the primary, initially on the first host, feeds the replicas. */
  public describeTopology(): Partial<Topology> {
    const ports = [{ name: 'replication', port: interNodePortOf('server', this.#settings.tls) }];
    const [from, to] = [this.nodes.slice(0, 1), this.nodes.slice(1)];
    return { links: [{ kind: 'messages', name: 'replication', from, to, ports }] };
  }

  /**
   * Also declares the exporters' user `cdktf-brokers-metrics`, with a generated password. It may run `INFO`,
   * `SLOWLOG LEN` and the sentinels' list commands, and cannot read keys or settings. The exporter also tries
   * `SLOWLOG GET`, which would reveal data, so `ACL LOG` lists that denial.
   */
  public override exposeMetrics(scraper: Peer): readonly WatchedGroup[] {
    this.#metricsAccount ??= accountOf(
      { name: METRICS_USER, password: Secret.generate(this, 'metrics-password') },
      METRICS_RULES,
    );
    return super.exposeMetrics(scraper);
  }

  protected override trialProps(): object {
    return this.#trialProps;
  }

  protected override productMetrics(): ProductMetrics {
    return valkeyMetrics(this.nodes, minReplicasOf(this.#settings));
  }

  /** Describes the hosts, each with its sentinel and its server. */
  protected groupSpec(): GroupSpec {
    const { nodes: hosts, primaryName } = this;
    const settings = this.#settings;
    const measuring = this.#metricsAccount === undefined ? [] : [this.#metricsAccount];
    const group: ValkeyGroup = { primaryName, settings, hosts, accounts: [...this.#accounts, ...measuring] };
    return {
      name: this.hostGroupName,
      hosts: hosts.map((host) => ({
        ...host,
        aliases: [],
        services: [
          valkeyService(group, 'sentinel', host, renderSentinelConf(primaryName, settings, hosts, host)),
          valkeyService(group, 'server', host, renderValkeyConf(settings, host)),
          ...measuring.map((account) => valkeyExporter(account, settings)),
        ],
      })),
      readyTimeoutSeconds: settings.readyTimeoutSeconds,
      commandService: 'server',
      checkCommand: [NODE, 'fits', primaryName],
      joinedCommand: [NODE, 'joined'],
      driftCommand: [NODE, 'drift'],
      repairCommand: [NODE, 'repair'],
      joinsEachHost: true,
      leaveCommand: [NODE, 'leave'],
    };
  }

  /** Leads clients to a pair where there is one, and else to the sentinels. */
  protected override clientAccess(): ClientAccess {
    const tlsRoute = this.findTlsRoute(this.port, VALKEY_PORTS.server.plain);
    return describeClientAccess(this.#target, this.wayInTo(this.port), tlsRoute);
  }

  get #target(): ClientTarget {
    const { primaryName, sentinels } = this;
    return { primaryName, sentinels, tls: this.#settings.tls };
  }

  #primary(): ListenerTarget & IListenerTarget {
    const { nodes, ready, connections } = this;
    return { nodes, ready, connections, check: primaryCheck(this.#probePassword) };
  }
}

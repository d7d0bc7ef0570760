import { Annotations } from 'cdktf';
import { Construct } from 'constructs';
import { HostGroup } from '../core/host-group';
import { ValidationError } from '../core/model/errors';
import { GroupSpec, HostAlias } from '../core/model/host';
import { assertOptions, withDefaults } from '../core/model/options';
import { assertSecret, ISecret } from '../core/model/secret';
import { ITopologySource, Topology } from '../core/model/topology';
import { Secret } from '../core/secret';
import { HaproxyListener, ListenerOptions } from '../proxy/haproxy-listener';
import { IListenerTarget } from '../proxy/listener-target';
import { renderSentinelConf } from './config/sentinel-conf';
import { renderValkeyConf } from './config/valkey-conf';
import { OPTIONS } from './options.generated';
import { VALKEY_PORTS } from './ports';
import { assertProbeHolds, primaryCheck, PROBE_RULES } from './probe';
import { ValkeyReplicationProps } from './replication-props';
import { NODE, VALKEY_KIND, ValkeyGroup, valkeyService } from './services';
import { ReplicationSettings, settingsOf, VALKEY_REPLICATION_PROPS, warningsOf } from './settings';
import {
  Account,
  accountOf,
  ADMINISTRATOR_RULES,
  assertUserName,
  PROBE_USER,
  Rules,
  rulesOf,
  ValkeyUser,
  ValkeyUserOptions,
} from './user';
import { ValkeyVersion } from './version';

/**
 * A Valkey primary with its replicas. Each host runs a server and a sentinel, and the sentinels replace a
 * primary that fails. Clients ask the sentinels for the primary, or reach it through `primaryListener`.
 *
 * @example
 * const valkey = new ValkeyReplication(stack, 'valkey', { platform });
 * valkey.addUser('shop', { keys: ['orders:*'] });
 * new HaproxyPair(stack, 'proxy', { platform, listeners: [valkey.primaryListener()] });
 */
export class ValkeyReplication extends HostGroup implements IListenerTarget, ITopologySource {
  /** The release series that the hosts run. */
  public readonly version: ValkeyVersion;
  /** The hosts in the order of their numbers. Any of them may be the primary. */
  public readonly nodes: readonly HostAlias[];
  /** Port of the servers for clients: 6379, or 6380 with `tls`. */
  public readonly port: number;
  /** Port of the sentinels for clients: 26379, or 26380 with `tls`. */
  public readonly sentinelPort: number;
  /** Name under which clients ask the sentinels for the primary. It is the name of the group. */
  public readonly primaryName: string;
  /** Name of the user who may do everything. */
  public readonly administratorName: string;
  /** The administrator's password, given or generated. */
  public readonly administratorPassword: ISecret;
  readonly #settings: ReplicationSettings;
  readonly #innerPassword: ISecret;
  readonly #probePassword: ISecret;
  readonly #accounts = new Map<string, Account>();
  #userSeed: Secret | undefined;

  /** @throws ValidationError for bad input; each rule is named in the error */
  public constructor(scope: Construct, id: string, props: ValkeyReplicationProps) {
    super(scope, id, props, new.target === ValkeyReplication ? VALKEY_REPLICATION_PROPS : undefined);
    const settings = settingsOf(this, props);
    this.#settings = settings;
    for (const warning of warningsOf(settings)) Annotations.of(this).addWarning(warning);
    this.version = settings.version;
    const protocol = settings.tls === undefined ? 'plain' : 'tls';
    this.port = VALKEY_PORTS.server[protocol];
    this.sentinelPort = VALKEY_PORTS.sentinel[protocol];
    this.primaryName = this.hostGroupName;
    const { name = 'administrator', password } = props.administrator ?? {};
    assertUserName(this, name);
    this.administratorName = name;
    this.administratorPassword = this.secretOrGenerated(
      'administrator.password',
      'administrator-password',
      password,
    );
    this.#innerPassword = this.secretOrGenerated('innerPassword', 'inner-password', props.innerPassword);
    this.#probePassword = this.secretOrGenerated('probePassword', 'probe-password', props.probePassword);
    this.#addAccount({ name, password: this.administratorPassword }, ADMINISTRATOR_RULES);
    this.#addAccount({ name: PROBE_USER, password: this.#probePassword }, PROBE_RULES);
    this.nodes = this.reserveHosts({ count: settings.hosts, kinds: [VALKEY_KIND] });
    this.place();
  }

  /** The sentinels as `address:port`, for clients that reach the hosts' own addresses. */
  public get sentinels(): readonly string[] {
    return this.nodes.map(({ address }) => `${address}:${this.sentinelPort}`);
  }

  /**
   * Declares a user of the servers and the sentinels. Removing the call removes the user.
   * Clients that know only a password log in as the user `default`.
   * @throws ValidationError for a bad name or rule, a plain password, or a repeated name
   */
  public addUser(name: string, options: ValkeyUserOptions = {}): ValkeyUser {
    assertUserName(this, name);
    assertOptions(this, options, OPTIONS.ValkeyUserOptions);
    const rules = rulesOf(this, name, options);
    const { password = (this.#userSeed ??= Secret.generate(this, 'user-passwords')).derive(name) } = options;
    assertSecret(this, `password of user ${name}`, password);
    this.#addAccount({ name, password }, rules);
    return { name, password };
  }

  /**
   * Makes a listener of a `HaproxyPair` that leads to the primary, for clients that know no sentinel.
   * The proxies close the connections to a server that takes no more writes.
   * By default the listener is named `primary`, has `port`, and passes TLS through.
   * It is not `essential`, so that the floating address stays during a fail-over.
   * @throws ValidationError for a misspelt option, and for settings that would let two servers pass the probe
   */
  public primaryListener(options: ListenerOptions = {}): HaproxyListener {
    const { nodes, ready, connections } = this;
    const own = withDefaults({ name: 'primary', targetPort: this.port, essential: false }, options);
    if (own.check?.probe === undefined) assertProbeHolds(this, this.#settings.directives);
    return HaproxyListener.tcp(
      { nodes, ready, connections, check: primaryCheck(this.#probePassword) },
      own.targetPort === VALKEY_PORTS.server.tls ? withDefaults({ serverTls: {} }, own) : own,
    );
  }

  /** Describes for a picture that the primary, at first on the first host, feeds the replicas. */
  public describeTopology(): Partial<Topology> {
    const ports = [{ name: 'replication', port: VALKEY_PORTS.server.plain }];
    const [from, to] = [this.nodes.slice(0, 1), this.nodes.slice(1)];
    return { links: [{ kind: 'messages', name: 'replication', from, to, ports }] };
  }

  /** Describes the hosts, each with its sentinel and its server. */
  protected groupSpec(): GroupSpec {
    const { nodes: hosts, primaryName } = this;
    const settings = this.#settings;
    const accounts = [...this.#accounts.values()];
    const group: ValkeyGroup = { primaryName, settings, hosts, accounts, innerPassword: this.#innerPassword };
    return {
      name: this.hostGroupName,
      hosts: hosts.map((host) => ({
        ...host,
        aliases: [],
        services: [
          valkeyService(group, 'sentinel', host, renderSentinelConf(primaryName, settings, hosts, host)),
          valkeyService(group, 'server', host, renderValkeyConf(settings, host)),
        ],
      })),
      readyTimeoutSeconds: settings.readyTimeoutSeconds,
      commandService: 'server',
      checkCommand: [NODE, 'fits'],
      leaveCommand: [NODE, 'leave'],
    };
  }

  #addAccount(user: ValkeyUser, rules: Rules): void {
    if (this.#accounts.has(user.name))
      throw new ValidationError(this, `user "${user.name}" is declared twice: keep one`);
    this.#accounts.set(user.name, accountOf(user, rules));
    this.specChanged();
  }
}

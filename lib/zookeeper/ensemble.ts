import { Construct } from 'constructs';
import { Port } from '../core/connections/port';
import { IListenerTarget } from '../core/listener-target';
import { GroupSpec, HostAlias } from '../core/model/hosts/host';
import { NodePorts } from '../core/model/network/ports';
import { checkedProps, omitUndefined } from '../core/model/options/options';
import { Problems } from '../core/model/options/problem-collector';
import { ProductMetrics } from '../core/model/product/metrics';
import { ClientAccess } from '../core/operator-spec';
import { ServerGroup } from '../core/server-group';
import { CLIENT_TEXTS, writeTlsOutput } from './client-texts';
import { renderEnsembleJson } from './config/ensemble-json';
import { renderZooCfg } from './config/zoo-cfg';
import { ZooKeeperEnsembleProps } from './ensemble-props';
import { zooKeeperAlerts } from './metrics/alerts';
import { selectMetricNames } from './metrics/names';
import { zooKeeperPanels } from './metrics/panels';
import { endpointOf, renderProviderLines, withProvider } from './metrics/provider';
import { OPTIONS } from './options.generated';
import { ZOOKEEPER_PORTS } from './ports';
import { NODE, ZOOKEEPER } from './product';
import { memberService } from './service';
import { settingsOf, ZooKeeperSettings } from './settings';
import { warningsOf } from './warnings';
import { userHandle, ZooKeeperUser, ZooKeeperUserOptions } from './user';
import { ZooKeeperVersion } from './version';

/**
 * A ZooKeeper ensemble of three or five members, and its users. Host N has the server id N.
 * Clients authenticate with SASL DIGEST-MD5.
 *
 * ```ts
 * const ensemble = new ZooKeeperEnsemble(stack, 'zookeeper', { platform });
 * const hbase = ensemble.addUser('hbase');
 * ```
 *
 * Followers notice a killed leader at once, and a paused or isolated one after `tickTime` × `syncLimit`. The
 * Java client pauses up to 1 s before each connection attempt, and may try the lost member again, so it can
 * recover some seconds after the ensemble does.
 *
 * A rolling restart takes the leader last, and stops a member only if a majority stays healthy without it.
 *
 * Before a rolling restart, members that have lost their vote get it back. kazoo waits a whole session
 * timeout for a connection, so it can lose its session unless you shorten that wait.
 *
 * In a container, the data is in `/var/lib/zookeeper/data`, and the log is its output. A member with a full
 * disk acknowledges no writes. After a member has set damaged data aside, `status` shows `NOT LOADED` until
 * you delete `/var/lib/zookeeper/set-aside`.
 *
 * If `Monitoring` watches the ensemble, a deploy rejects an image without ZooKeeper's Prometheus provider.
 */
export class ZooKeeperEnsemble extends ServerGroup<ZooKeeperVersion> implements IListenerTarget {
  /** The hosts in the order of their server ids. */
  public readonly nodes: readonly HostAlias[];
  /** Port for clients, with or without TLS. */
  public readonly clientPort: number = ZOOKEEPER_PORTS.clients;
  /** Ports that belong to one member, which no listener may balance. @internal */
  public readonly nodePorts: readonly NodePorts[] = [
    { from: ZOOKEEPER_PORTS.quorum, to: ZOOKEEPER_PORTS.quorum, use: 'replication' },
    { from: ZOOKEEPER_PORTS.election, to: ZOOKEEPER_PORTS.founding, use: 'elections' },
  ];
  readonly #trialProps: object;
  readonly #settings: ZooKeeperSettings;
  readonly #zooCfg: string;

  /** @throws ValidationError for bad input; each rule is named in the error */
  public constructor(scope: Construct, id: string, props: ZooKeeperEnsembleProps) {
    super(
      scope,
      id,
      props,
      ZOOKEEPER,
      checkedProps(OPTIONS.ZooKeeperEnsembleProps, new.target === ZooKeeperEnsemble),
    );
    const { settings, zooCfg } = Problems.gather(this, (problems) => {
      const read = settingsOf(problems, props, this.commonSettings);
      return { settings: read, zooCfg: renderZooCfg(problems, read) };
    });
    this.#settings = settings;
    const buffer = /^jute\.maxbuffer=(.*)/m.exec(zooCfg)?.[1];
    this.#trialProps = omitUndefined({
      memoryMiB: props.memoryMiB,
      settings: omitUndefined({ 'jute.maxbuffer': buffer }),
    });
    this.#zooCfg = zooCfg;
    this.nodes = this.reserveHosts({ count: settings.hosts, kinds: [ZOOKEEPER.kind] });
    this.place();
    this.connections.allowInternally(Port.tcp(this.clientPort), 'members ask each other who serves');
    this.addWarnings(warningsOf(settings));
  }

  /** The connect string for clients: `address:port` of each member, separated by commas. */
  public get connectString(): string {
    return this.endpoints.join(',');
  }

  /**
   * Declares a user. The ACLs of the znodes decide what it may do. Removing the call removes the user. Any
   * change of the users restarts the members one at a time.
   *
   * Users cannot be changed at run time, and deploys never change the ACLs of znodes.
   * @throws ValidationError for a bad name, a plain-text password, or a repeated name
   */
  public addUser(name: string, options: ZooKeeperUserOptions = {}): ZooKeeperUser {
    return userHandle(
      this.addLogin(name, options, OPTIONS.ZooKeeperUserOptions),
      this.connectString,
      this.ready,
    );
  }

  protected override trialProps(): object {
    return this.#trialProps;
  }

  protected override clientAccess(): ClientAccess {
    const route = this.findTlsRoute(this.clientPort);
    const tls = route && { ...route, ...writeTlsOutput(route.certificate) };
    return { ...this.wayInTo(this.clientPort), texts: CLIENT_TEXTS, ...omitUndefined({ tls }) };
  }

  protected override productMetrics(): ProductMetrics {
    const names = selectMetricNames(this.version);
    return {
      product: ZOOKEEPER.kind,
      endpoints: this.nodes.map(endpointOf),
      alerts: (series) => zooKeeperAlerts(series, names, this.nodes.length),
      panels: (series) => zooKeeperPanels(series, names),
    };
  }

  /** Describes the hosts and their servers. */
  protected groupSpec(): GroupSpec {
    const servers = {
      settings: this.#settings,
      users: this.logins,
      zooCfg:
        this.#zooCfg +
        (this.hasWatcher ? renderProviderLines(this, this.version, this.#settings.properties) : ''),
      ensembleJson: renderEnsembleJson(this.nodes, this.#settings.properties),
    };
    return {
      name: this.hostGroupName,
      hosts: this.nodes.map((host, index) => {
        const member = memberService(servers, index + 1, host.address);
        return { ...host, aliases: [], services: [this.hasWatcher ? withProvider(member) : member] };
      }),
      readyTimeoutSeconds: this.#settings.readyTimeoutSeconds,
      checkCommand: [NODE, 'check-omissions'],
      joinedCommand: [NODE, 'joined'],
      degradedCommand: [NODE, 'degraded'],
      driftCommand: [NODE, 'drift'],
      leaveCommand: [NODE, 'leave'],
    };
  }
}

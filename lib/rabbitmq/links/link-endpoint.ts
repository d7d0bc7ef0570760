import { isIPv6 } from 'node:net';
import { AmqpUriTls, renderAmqpUri, renderLocalUri } from '../config/amqp-uri';
import { IConnectable } from '../../core/connections/connections';
import { Peer } from '../../core/connections/peer';
import { Port } from '../../core/connections/port';
import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { assertOptions, defined, withDefaults } from '../../core/model/options';
import { assertNoPlaceholder, assertSecret, ISecret } from '../../core/model/secret';
import { TopologyEnd } from '../../core/model/topology';
import { Declarations } from '../declarations/declarations';
import { assertEntityName } from '../declarations/entity-name';
import { LinkedBrokers, LinkGraph } from './link-graph';
import { assertCount } from '../numbers';
import { RabbitMqPlugin } from '../plugins';
import { DEFAULT_VHOST } from '../declarations/vhost';
import { RabbitMqVersion } from '../version';
import { isUnresolved } from '../../core/model/unresolved';
import { RABBITMQ_PORTS } from '../ports';
import { OPTIONS } from '../options.generated';

/** RabbitMQ closes a connection after two silent heartbeats, so a dead link is noticed in 5 to 10 s. */
const LINK_HEARTBEAT_SECONDS = 5;
const CONNECT_TIMEOUT_SECONDS = 5;
/** Letters, digits, hyphens and dots; RabbitMQ's parser takes underscores as well. */
const HOST = /^[A-Za-z0-9_](?:[A-Za-z0-9_.-]*[A-Za-z0-9_])?$/;

/** A cluster as the other end of a link. */
export interface ILinkedCluster extends IConnectable {
  readonly node: { readonly path: string };
  readonly version: RabbitMqVersion;
  /** Name by which federation recognises the cluster. */
  readonly clusterName: string;
  readonly nodes: readonly { readonly name: string; readonly address: string }[];
  readonly amqpPort: number;
  readonly administratorName: string;
  readonly administratorPassword: ISecret;
  /** Declarations that links are checked against. */
  readonly declarations: Declarations;
  readonly linkGraph: LinkGraph;
  /** Whether each node has its own messages. It then matters which node a link reaches. @default false */
  readonly independentStores?: boolean;
  /** Whether every AMQP connection must begin with the PROXY protocol, which no link sends. @default false */
  readonly proxyProtocol?: boolean;
  addPlugin(plugin: RabbitMqPlugin): void;
}

/** A pair of proxies, or whatever else has an address for a named listener. */
export interface ILinkGateway extends IConnectable {
  /** `address:port` of a listener. */
  endpoint(listenerName: string): string;
}

/** How a link logs in, and when it gives up a connection. */
export interface LinkOptions {
  /** User that the link logs in as. Give the link its own user with the least permissions. */
  readonly user: string;
  /** @default '/' */
  readonly vhost?: string;
  /** Heartbeat, 1 to 60. The connection counts as dead after two heartbeats without a byte. @default 5 */
  readonly heartbeatSeconds?: number;
  /** Time for a connection to be opened, 1 to 60. @default 5 */
  readonly connectTimeoutSeconds?: number;
}

/** A link to a cluster of the same app. */
export interface ClusterLinkOptions extends LinkOptions {
  /** Password of the user. @default the password that the cluster declares */
  readonly password?: ISecret;
}

/** How a link verifies the broker and encrypts its connection. */
export interface LinkTls {
  /** PEM certificates of the authorities that may sign the broker's certificate. */
  readonly certificateAuthority: string;
  /** Subject alternative name that the broker's certificate must have. @default the host of the address */
  readonly serverName?: string;
}

/** A link to a broker that this app does not know. */
export interface AddressLinkOptions extends LinkOptions {
  readonly password: ISecret;
  /** Port of AMQP. @default 5672, or 5671 with `tls` */
  readonly port?: number;
  /** Encryption of the link. @default none: messages and the password can be read on the way */
  readonly tls?: LinkTls;
}

/** Host and port of a broker. */
export interface LinkTarget {
  readonly host: string;
  readonly port: number;
}

interface EndpointProps {
  readonly subject: ErrorSubject;
  readonly vhost: string;
  readonly targets: readonly LinkTarget[];
  readonly login?: ClusterLinkOptions;
  readonly cluster?: ILinkedCluster;
  /** Construct that lets the other end's nodes in. */
  readonly gate?: IConnectable;
  readonly tls?: LinkTls;
}

/** One end of a shovel, or the upstream of a federation: brokers, a vhost, and a login. */
export class LinkEndpoint {
  /** Points at the cluster that has the link. This needs no network and no login. */
  public static local(vhost: string = DEFAULT_VHOST): LinkEndpoint {
    assertEncodable('LinkEndpoint.local', 'vhost', vhost);
    return new LinkEndpoint({ subject: 'LinkEndpoint.local', vhost, targets: [] });
  }

  /**
   * Points at the nodes of another cluster. Each attempt to connect picks one at random. The link opens that
   * cluster's port to its own nodes by address, since rules cannot name another region's security group.
   * @throws ValidationError for a bad option, or a `Warren` with independent stores
   * @throws ValidationError at synth for a user or vhost that the cluster does not declare
   */
  public static cluster(cluster: ILinkedCluster, options: ClusterLinkOptions): LinkEndpoint {
    assertOptions('LinkEndpoint.cluster', options, OPTIONS.ClusterLinkOptions);
    if (cluster.independentStores === true) {
      throw new ValidationError(
        'LinkEndpoint.cluster',
        `nodes must have the same messages, got ${cluster.clusterName}, of which a link would also reach the standby: put a ` +
          'HaproxyPair in front and use LinkEndpoint.pair',
      );
    }
    return LinkEndpoint.of('LinkEndpoint.cluster', options, {
      cluster,
      gate: cluster,
      targets: cluster.nodes.map(({ address }) => ({ host: address, port: cluster.amqpPort })),
    });
  }

  /**
   * Points at another cluster behind a pair of proxies:
   * `LinkEndpoint.pair(pair, 'amqp', cluster, { user: 'link' })`.
   * @throws ValidationError for a bad option or listener; at synth for a user or vhost that the cluster does
   *   not declare
   */
  public static pair(
    pair: ILinkGateway,
    listenerName: string,
    cluster: ILinkedCluster,
    options: ClusterLinkOptions,
  ): LinkEndpoint {
    assertOptions('LinkEndpoint.pair', options, OPTIONS.ClusterLinkOptions);
    const endpoint = pair.endpoint(listenerName);
    const colon = endpoint.lastIndexOf(':');
    const target = { host: endpoint.slice(0, colon), port: Number(endpoint.slice(colon + 1)) };
    return LinkEndpoint.of('LinkEndpoint.pair', options, { cluster, gate: pair, targets: [target] });
  }

  /**
   * Points at a broker by its name or address, e.g. in another region, network, app or company. Its operator
   * must let the nodes of this cluster in.
   * @throws ValidationError for a bad option, or a password that is no secret
   */
  public static address(host: string, options: AddressLinkOptions): LinkEndpoint {
    const subject = `LinkEndpoint.address ${host}`;
    // `isIPv6` takes a zone as well, which no URI of RabbitMQ has.
    if (!isUnresolved(host) && !HOST.test(host) && !(isIPv6(host) && !host.includes('%'))) {
      throw new ValidationError(
        subject,
        `host must be a name or an address, got "${host}": write e.g. mq.example.com and pass port on its own`,
      );
    }
    assertOptions(subject, options, OPTIONS.AddressLinkOptions);
    assertOptions(subject, options.tls, OPTIONS.LinkTls, 'tls');
    assertSecret(subject, 'password', options.password);
    const { tls, port = tls === undefined ? RABBITMQ_PORTS.amqp : RABBITMQ_PORTS.amqps } = options;
    assertCount(subject, 'port', port, 1, 65_535);
    if (tls !== undefined) assertTls(subject, tls);
    return LinkEndpoint.of(subject, options, {
      targets: [{ host, port }],
      ...(tls === undefined ? {} : { tls: withDefaults({ serverName: host }, tls) }),
    });
  }

  private static of(
    subject: ErrorSubject,
    login: ClusterLinkOptions,
    props: Omit<EndpointProps, 'subject' | 'vhost' | 'login'>,
  ): LinkEndpoint {
    const { vhost = DEFAULT_VHOST, user, password } = login;
    assertEncodable(subject, 'vhost', vhost);
    assertEncodable(subject, 'user', user);
    if (user === 'guest') {
      throw new ValidationError(
        subject,
        'user must not be "guest", which only logs in from its own host: declare a user for the link',
      );
    }
    if (password !== undefined) assertSecret(subject, 'password', password);
    assertCount(subject, 'heartbeatSeconds', login.heartbeatSeconds ?? LINK_HEARTBEAT_SECONDS, 1, 60);
    assertCount(
      subject,
      'connectTimeoutSeconds',
      login.connectTimeoutSeconds ?? CONNECT_TIMEOUT_SECONDS,
      1,
      60,
    );
    return new LinkEndpoint({ ...props, subject, vhost, login });
  }

  private constructor(private readonly props: EndpointProps) {}

  public get vhost(): string {
    return this.props.vhost;
  }

  /** The cluster at this end. Undefined for an address and for a local end. */
  public get cluster(): ILinkedCluster | undefined {
    return this.props.cluster;
  }

  /** Host and port of every broker; none for the cluster that has the link. */
  public get targets(): readonly LinkTarget[] {
    return [...this.props.targets];
  }

  /** Returns the brokers at this end, for a link of the cluster `own`. */
  public brokers(own: ILinkedCluster): LinkedBrokers {
    const cluster = this.remote ? this.cluster : own;
    // Nodes know each other by their names as well.
    const nodes = cluster?.nodes.flatMap(({ name, address }) => [address, name]) ?? [];
    const sockets = nodes.map((node) => `${node}:${cluster?.amqpPort ?? RABBITMQ_PORTS.amqp}`);
    return {
      ...defined({ graph: cluster?.linkGraph }),
      sockets: [...sockets, ...this.targets.map(({ host, port }) => `${host}:${port}`)],
    };
  }

  /** Hosts or addresses that a picture shows at this end. */
  public get ends(): readonly TopologyEnd[] {
    const { cluster, gate, targets } = this.props;
    if (cluster !== undefined && gate === cluster) return [...cluster.nodes];
    return targets.map(({ host }) => ({ name: host, address: host }));
  }

  /** PEM certificates of the trusted authorities. Undefined without TLS. */
  public get certificateAuthority(): string | undefined {
    return this.props.tls?.certificateAuthority;
  }

  /** Name of the user. Undefined without a login. */
  public get user(): string | undefined {
    return this.props.login?.user;
  }

  /** Whether there is a network between the link and this end. */
  public get remote(): boolean {
    return this.props.login !== undefined;
  }

  /** Lets the nodes at the other end of the link in. */
  public openTo(from: { readonly nodes: readonly { readonly address: string }[] } & IConnectable): void {
    const { gate, targets } = this.props;
    if (gate === undefined) return;
    for (const port of new Set(targets.map((target) => target.port))) {
      for (const { address } of from.nodes) {
        gate.connections.allowFrom(
          isUnresolved(address) ? from : Peer.ipv4(address),
          Port.tcp(port),
          'link of brokers',
        );
      }
    }
  }

  /**
   * Returns the password, or undefined without a login.
   * @throws ValidationError when the cluster declares no such user or vhost, or the user may do nothing there
   */
  public password(): ISecret | undefined {
    const { subject, cluster, login, vhost } = this.props;
    if (login === undefined || cluster === undefined) return login?.password;
    const { user } = login;
    const owner = `cluster ${cluster.clusterName}`;
    if (!cluster.declarations.hasVhost(vhost)) {
      throw new ValidationError(subject, `vhost "${vhost}" is not declared in ${owner}: call addVhost there`);
    }
    if (user === cluster.administratorName) return login.password ?? cluster.administratorPassword;
    const declared = cluster.declarations.userPassword(user);
    if (declared === undefined && login.password === undefined) {
      throw new ValidationError(
        subject,
        `user "${user}" is not declared in ${owner}: call addUser there, or pass the password`,
      );
    }
    if (declared !== undefined && !cluster.declarations.hasPermissions(user, vhost)) {
      throw new ValidationError(
        subject,
        `user "${user}" may do nothing in vhost "${vhost}" of ${owner}: pass permissions to addUser`,
      );
    }
    return login.password ?? declared;
  }

  /**
   * Renders one URI for each broker.
   * @throws ValidationError when the brokers expect the PROXY protocol and no proxy is in front of them
   * @param passwordSecretName name under which the node knows the password
   * @param certificateAuthorityPath file on the node; needed with TLS
   */
  public uris(passwordSecretName: string, certificateAuthorityPath: string): readonly string[] {
    const { login, targets, vhost, tls, cluster, gate } = this.props;
    if (login === undefined) return [renderLocalUri(vhost)];
    if (cluster?.proxyProtocol === true && gate === cluster) {
      throw new ValidationError(
        this.props.subject,
        `cluster ${cluster.clusterName} expects the PROXY protocol, which a link does not send: use LinkEndpoint.pair with the ` +
          'pair that asked for it',
      );
    }
    const check: AmqpUriTls | undefined =
      tls === undefined ? undefined : { certificateAuthorityPath, serverName: tls.serverName ?? '' };
    return targets.map((target) =>
      renderAmqpUri({
        ...target,
        vhost,
        user: login.user,
        passwordSecretName,
        heartbeatSeconds: login.heartbeatSeconds ?? LINK_HEARTBEAT_SECONDS,
        connectTimeoutSeconds: login.connectTimeoutSeconds ?? CONNECT_TIMEOUT_SECONDS,
        ...defined({ tls: check }),
      }),
    );
  }
}

function assertEncodable(subject: ErrorSubject, what: string, name: string): void {
  assertEntityName(subject, what, name);
  if (isUnresolved(name)) {
    throw new ValidationError(subject, `${what} must be known at synth: it is encoded in a URI`);
  }
}

function assertTls(subject: ErrorSubject, { certificateAuthority, serverName }: LinkTls): void {
  assertNoPlaceholder(subject, certificateAuthority);
  if (!certificateAuthority.includes('-----BEGIN CERTIFICATE-----')) {
    throw new ValidationError(
      subject,
      'tls.certificateAuthority must be PEM certificates, got no BEGIN CERTIFICATE: pass the text of the file',
    );
  }
  if (serverName !== undefined && !isUnresolved(serverName) && !/^[A-Za-z0-9*_.-]+$/.test(serverName)) {
    throw new ValidationError(subject, `tls.serverName must be a host name, got "${serverName}"`);
  }
}

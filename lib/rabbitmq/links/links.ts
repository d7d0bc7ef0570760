import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { TopologyEnd, TopologyLink } from '../../core/model/hosts/topology';
import { withTokenFlag } from '../../core/model/options/option-tokens';
import { assertOptions } from '../../core/model/options/options';
import { secretNameOf } from '../../core/model/secrets/secret-name';
import { PolicyDefinition } from '../config/definitions';
import { DEFAULT_VHOST, IVhost } from '../declarations/vhost';
import { OPTIONS } from '../options.generated';
import { NodeAdditions } from '../service/node-configuration';
import { RabbitMqPlugin } from '../service/plugins';
import { assertFetched, Federation, federatedSources } from './federated';
import {
  assertFederated,
  resolveUpstream,
  resolveUpstreamSet,
  Upstream,
  upstreamParameter,
  UpstreamOptions,
  UpstreamSet,
  upstreamSetParameter,
  upstreamsOf,
} from './federation';
import { ILinkedCluster, LinkEndpoint } from './link-endpoint';
import { cycleCheckOf, LinkGraph, Route, Source } from './link-graph';
import { tlsFiles, tlsSecrets } from './link-tls';
import {
  assertShovelDeclared,
  declareSourceQueue,
  resolveShovel,
  Shovel,
  ShovelOptions,
  shovelParameter,
  shovelRoute,
  ShovelUris,
  StaticShovelOptions,
} from './shovel';
import { resolveStaticShovel, staticShovelConfig } from './static-shovel';

/** A declared shovel, upstream or set of upstreams. */
export interface Link {
  readonly name: string;
  /** Name of its vhost. */
  readonly vhost: string;
}

/** A place where a link connects to: the kind and name of the link, and its endpoint. */
interface Connection {
  readonly secretName: string;
  readonly endpoint: LinkEndpoint;
}

/**
 * The shovels, upstreams and sets of upstreams of one cluster. Adding a link enables its plugins and opens
 * the port of its other end. Rendering checks that every name in a link is declared.
 */
export class ClusterLinks implements LinkGraph {
  private readonly shovels = new Map<string, Shovel>();
  private readonly staticShovels = new Map<string, Shovel>();
  private readonly upstreams = new Map<string, Upstream>();
  private readonly sets = new Map<string, UpstreamSet>();

  /** @param hasManagement tells whether `cluster` has the management plugin by now */
  public constructor(
    private readonly cluster: ILinkedCluster,
    private readonly hasManagement: () => boolean,
  ) {}

  public get clusterName(): string {
    return this.cluster.clusterName;
  }

  /** Whether the cluster fetches from upstreams. */
  public get federates(): boolean {
    const policies = this.cluster.declarations.policyList();
    return this.upstreams.size > 0 || policies.some((policy) => this.usesImportedUpstream(policy));
  }

  public get routes(): readonly Route[] {
    return this.allShovels().map((shovel) => shovelRoute(this.cluster, shovel));
  }

  public sourcesOf(vhost: string, exchange: string): readonly Source[] {
    return federatedSources(this.federation(), vhost, exchange);
  }

  public addShovel(name: string, options: ShovelOptions): Link {
    const subject = this.subject('shovel', name);
    assertOptions(subject, options, OPTIONS.ShovelOptions);
    const shovel = resolveShovel(subject, this.cluster, name, options);
    add(subject, this.shovels, linkName(shovel.vhost, name), shovel);
    declareSourceQueue(this.cluster, shovel);
    this.enable('rabbitmq_shovel', 'rabbitmq_shovel_management');
    this.open(shovel.source.endpoint, shovel.destination.endpoint);
    return { name, vhost: shovel.vhost };
  }

  public addStaticShovel(name: string, options: StaticShovelOptions): Link {
    const subject = this.subject('static shovel', name);
    assertOptions(subject, options, withTokenFlag(OPTIONS.StaticShovelOptions, 'addForwardHeaders'));
    const shovel = resolveStaticShovel(subject, this.cluster, name, options);
    add(subject, this.staticShovels, name, shovel);
    declareSourceQueue(this.cluster, shovel);
    this.enable('rabbitmq_shovel', 'rabbitmq_shovel_management');
    this.open(shovel.source.endpoint, shovel.destination.endpoint);
    return { name, vhost: shovel.vhost };
  }

  public addUpstream(name: string, options: UpstreamOptions): Link {
    const subject = this.subject('upstream', name);
    const upstream = resolveUpstream(subject, this.cluster, name, options);
    add(subject, this.upstreams, linkName(upstream.vhost, name), upstream);
    this.enable('rabbitmq_federation', 'rabbitmq_federation_management');
    // Without the plugin the upstream has no exchange that counts hops, and messages go round.
    upstream.endpoint.cluster?.addPlugin('rabbitmq_federation');
    this.open(upstream.endpoint);
    return { name, vhost: upstream.vhost };
  }

  public addUpstreamSet(name: string, upstreams: readonly string[], vhost?: IVhost | string): Link {
    const subject = this.subject('upstream set', name);
    const set = resolveUpstreamSet(subject, name, upstreams, vhost);
    add(subject, this.sets, linkName(set.vhost, name), set);
    return { name, vhost: set.vhost };
  }

  /**
   * Renders the parameters, files and secrets of all links.
   * @throws ValidationError for an undeclared part of a link, or an upstream that no policy uses
   * @throws ValidationError when messages would loop or arrive twice
   */
  public render(): NodeAdditions {
    const { cluster } = this;
    const assertNoCycle = cycleCheckOf(cluster.linkGraph);
    for (const shovel of this.allShovels()) {
      assertShovelDeclared(cluster, shovel);
      assertNoCycle(shovel.subject, shovelRoute(cluster, shovel));
    }
    for (const { subject, vhost } of [...this.upstreams.values(), ...this.sets.values()]) {
      if (cluster.declarations.hasVhost(vhost)) continue;
      throw new ValidationError(subject, `vhost "${vhost}" is not declared: call addVhost first`);
    }
    const subjectOf = ({ name }: PolicyDefinition): ErrorSubject => this.subject('policy', name);
    const federation = this.federation();
    const { upstreams, sets } = federation;
    const policies = cluster.declarations
      .policyList()
      .filter(
        (policy) => upstreamsOf(policy, upstreams, sets).length > 0 || !this.usesImportedUpstream(policy),
      );
    assertFederated(upstreams, sets, policies, subjectOf);
    assertFetched(federation, subjectOf);
    const connections = this.connections().filter(({ endpoint }) => endpoint.remote);
    return {
      parameters: [
        ...[...this.shovels.values()].map((shovel) =>
          shovelParameter(cluster, shovel, urisOf('shovel', shovel)),
        ),
        ...[...this.upstreams.values()].map((upstream) =>
          upstreamParameter(upstream, urisAt(upstreamConnection(upstream))),
        ),
        ...[...this.sets.values()].map(upstreamSetParameter),
      ],
      staticShovels: [...this.staticShovels.values()].map((shovel) =>
        staticShovelConfig(shovel, urisOf('static-shovel', shovel)),
      ),
      files: connections.flatMap(({ secretName, endpoint: { tls } }) =>
        tls ? tlsFiles(secretName, tls) : [],
      ),
      secrets: connections.flatMap(({ secretName, endpoint }) => {
        const secret = endpoint.password();
        return [
          ...(secret === undefined ? [] : [{ name: secretName, secret }]),
          ...(endpoint.tls === undefined ? [] : tlsSecrets(secretName, endpoint.tls)),
        ];
      }),
    };
  }

  /** Describes the links for a diagram. */
  public topology(): readonly TopologyLink[] {
    const { nodes, amqpPort } = this.cluster;
    const ends = (end: LinkEndpoint): readonly TopologyEnd[] => (end.remote ? end.ends : nodes);
    const link = (name: string, from: LinkEndpoint, to: LinkEndpoint): TopologyLink => ({
      kind: 'messages',
      name,
      from: ends(from),
      to: ends(to),
      ports: [{ name: 'amqp', port: (to.targets[0] ?? from.targets[0])?.port ?? amqpPort }],
    });
    return [
      ...this.allShovels().map(({ name, source, destination }) =>
        link(`shovel ${name}`, source.endpoint, destination.endpoint),
      ),
      ...[...this.upstreams.values()].map(({ name, endpoint }) =>
        link(`federation ${name}`, endpoint, LinkEndpoint.local()),
      ),
    ];
  }

  private usesImportedUpstream(policy: PolicyDefinition): boolean {
    return this.cluster.declarations.usesImportedUpstream?.(policy) === true;
  }

  private allShovels(): readonly Shovel[] {
    return [...this.shovels.values(), ...this.staticShovels.values()];
  }

  private federation(): Federation {
    const { cluster } = this;
    const policies = cluster.declarations.policyIndex();
    return { cluster, upstreams: [...this.upstreams.values()], sets: [...this.sets.values()], policies };
  }

  private connections(): readonly Connection[] {
    return [
      ...[...this.shovels.values()].flatMap((shovel) => shovelConnections('shovel', shovel)),
      ...[...this.staticShovels.values()].flatMap((shovel) => shovelConnections('static-shovel', shovel)),
      ...[...this.upstreams.values()].map(upstreamConnection),
    ];
  }

  private subject(kind: string, name: string): string {
    return `${this.cluster.node.path}: ${kind} ${JSON.stringify(name)}`;
  }

  /**
   * Enables a plugin of links. Its management UI extension is a separate plugin, which would enable the
   * management plugin.
   */
  private enable(plugin: RabbitMqPlugin, pages: RabbitMqPlugin): void {
    this.cluster.addPlugin(plugin);
    if (this.hasManagement()) this.cluster.addPlugin(pages);
  }

  private open(...endpoints: readonly LinkEndpoint[]): void {
    for (const endpoint of endpoints) endpoint.openTo(this.cluster);
  }
}

/** Creates a name that no link in another vhost has. */
function linkName(vhost: string, name: string): string {
  return vhost === DEFAULT_VHOST ? name : JSON.stringify([vhost, name]);
}

function shovelConnections(
  kind: string,
  { vhost, name, source, destination }: Shovel,
): readonly Connection[] {
  const owner = linkName(vhost, name);
  return [
    { secretName: secretNameOf(`${kind}-source`, owner), endpoint: source.endpoint },
    { secretName: secretNameOf(`${kind}-destination`, owner), endpoint: destination.endpoint },
  ];
}

function upstreamConnection({ vhost, name, endpoint }: Upstream): Connection {
  return { secretName: secretNameOf('upstream', linkName(vhost, name)), endpoint };
}

function urisOf(kind: string, shovel: Shovel): ShovelUris {
  const [source, destination] = shovelConnections(kind, shovel).map(urisAt);
  return { source: source ?? [], destination: destination ?? [] };
}

function urisAt({ secretName, endpoint }: Connection): readonly string[] {
  return endpoint.uris(secretName);
}

function add<T>(subject: ErrorSubject, links: Map<string, T>, id: string, link: T): void {
  if (links.has(id)) {
    throw new ValidationError(subject, 'is already declared: remove one of the two or choose another name');
  }
  links.set(id, link);
}

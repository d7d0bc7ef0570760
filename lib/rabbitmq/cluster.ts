import { Construct } from 'constructs';
import { Returned } from '../compatibility/returned';
import { ErrorSubject, ValidationError } from '../core/model/errors';
import { GroupSpec } from '../core/model/host';
import { assertOptions, defined } from '../core/model/options';
import { renamedOption } from '../core/model/renamed-option';
import { SCRIPTS_DIRECTORY, ServiceSpec } from '../core/model/service';
import { ITopologySource, Topology } from '../core/model/topology';
import { describeValue, isUnresolved } from '../core/model/unresolved';
import { RabbitMqBrokers } from './brokers';
import { CLUSTER_PROPS, RabbitMqClusterOptions } from './cluster-props';
import { RabbitMqClusterAttributes } from './existing/cluster-attributes';
import { ExistingRabbitMqCluster } from './existing/existing-cluster';
import { UpstreamOptions } from './links/federation';
import { LinkGraph } from './links/link-graph';
import { ClusterLinks, Link } from './links/links';
import { ShovelOptions, StaticShovelOptions } from './links/shovel';
import { nodeCommand, scriptWithModule } from './node-scripts';
import { RABBITMQ } from './product';
import { assertRamNodes } from './ram-nodes';

/** Odd sizes leave a majority in every split in two. More than seven copies only cost throughput. */
const SIZES: readonly number[] = [1, 3, 5, 7];

/* eslint-disable @typescript-eslint/unified-signatures -- see Returned */

/**
 * A RabbitMQ cluster of one, three, five or seven nodes, with an Erlang cookie and an administrator. Add
 * vhosts, users, policies, exchanges, queues and bindings to it.
 *
 * With a roll-out, a deploy succeeds only when every node sees all others and none has an alarm.
 */
export class RabbitMqCluster extends RabbitMqBrokers implements ITopologySource {
  /**
   * Describes a cluster that runs already, as the target of proxies, load balancers and links. With
   * `management`, a deploy also declares vhosts, users, queues and so on there.
   * @throws ValidationError for a bad attribute
   */
  public static fromAttributes(
    scope: Construct,
    id: string,
    attributes: RabbitMqClusterAttributes,
  ): ExistingRabbitMqCluster {
    return new ExistingRabbitMqCluster(scope, id, attributes);
  }

  private readonly ramNodes: readonly string[];
  private readonly links: ClusterLinks;

  /** Places the cluster on its platform. @throws ValidationError for bad input, naming the rule */
  public constructor(scope: Construct, id: string, props: RabbitMqClusterOptions) {
    super(scope, id, props, (subject) => {
      if (new.target === RabbitMqCluster) assertOptions(subject, props, CLUSTER_PROPS);
      const hosts = sizeOf(subject, props);
      return { hosts, copies: hosts, ...defined({ metadataStore: props.metadataStore }) };
    });
    const { ramNodes = [] } = props;
    assertRamNodes(this, this.metadataStore, ramNodes);
    this.ramNodes = this.nodes.map(({ name }) => name).filter((_, index) => ramNodes.includes(index + 1));
    this.links = new ClusterLinks(this, () => this.hasPlugin('rabbitmq_management'));
    this.place();
  }

  public override get linkGraph(): LinkGraph {
    return this.links;
  }

  /**
   * Adds a dynamic shovel and enables its plugins. A shovel moves messages from one queue or exchange to
   * another, in this cluster or elsewhere. Removing the call ends it.
   * @throws ValidationError for a bad option, or a shovel from and to the same place
   * @throws ValidationError at synth for a queue, exchange or user that a cluster of this app does not
   *   declare
   * @throws ValidationError at synth for shovels in a circle
   */
  public addShovel<Wanted = Link>(name: string, options: ShovelOptions): Returned<Link, Wanted>;
  public addShovel<Wanted = Link>(name: string, options: ShovelOptions): Returned<Link, Wanted>;
  public addShovel(name: string, options: ShovelOptions): Link {
    const link = this.links.addShovel(name, options);
    this.specChanged();
    return link;
  }

  /**
   * Adds a shovel to the configuration of the nodes. Changing it restarts the nodes.
   * @throws ValidationError as `addShovel` does
   */
  public addStaticShovel<Wanted = Link>(name: string, options: StaticShovelOptions): Returned<Link, Wanted>;
  public addStaticShovel<Wanted = Link>(name: string, options: StaticShovelOptions): Returned<Link, Wanted>;
  public addStaticShovel(name: string, options: StaticShovelOptions): Link {
    const link = this.links.addStaticShovel(name, options);
    this.specChanged();
    return link;
  }

  /**
   * Adds an upstream from which exchanges and queues fetch messages. A policy with `federation-upstream` or
   * `federation-upstream-set` chooses them. Enables the plugins here, and at an upstream of this app.
   * Removing the call ends the link.
   * @throws ValidationError for a bad option, or the cluster itself; at synth for an upstream that no policy
   *   uses
   */
  public addUpstream<Wanted = Link>(name: string, options: UpstreamOptions): Returned<Link, Wanted>;
  public addUpstream<Wanted = Link>(name: string, options: UpstreamOptions): Returned<Link, Wanted>;
  public addUpstream(name: string, options: UpstreamOptions): Link {
    const link = this.links.addUpstream(name, options);
    this.specChanged();
    return link;
  }

  /**
   * Groups upstreams under one name for policies. The set `all` always exists and has every upstream.
   * @param vhost default `/`
   * @throws ValidationError for a bad name or an empty list; at synth for an upstream that is not declared
   */
  public addUpstreamSet<Wanted = Link>(
    name: string,
    upstreams: readonly string[],
    vhost?: string,
  ): Returned<Link, Wanted>;
  public addUpstreamSet<Wanted = Link>(
    name: string,
    upstreams: readonly string[],
    vhost?: string,
  ): Returned<Link, Wanted>;
  public addUpstreamSet(name: string, upstreams: readonly string[], vhost?: string): Link {
    const link = this.links.addUpstreamSet(name, upstreams, vhost);
    this.specChanged();
    return link;
  }

  public describeTopology(): Partial<Topology> {
    return { links: this.links.topology() };
  }

  protected groupSpec(): GroupSpec {
    const members = this.nodes.map(({ name }) => name);
    const links = this.links.render();
    const disc = this.files(members, links, this.ramNodes);
    const ram = this.ramNodes.length === 0 ? disc : this.files(members, links, this.ramNodes, 'ram');
    return {
      name: this.name,
      hosts: this.nodes.map((broker) => {
        const files = this.ramNodes.includes(broker.name) ? ram : disc;
        const service = this.service(broker, files, links);
        return this.host(broker, this.links.federates ? federated(service) : service);
      }),
      readyTimeoutSeconds: this.readyTimeoutSeconds,
      joinedCommand: nodeCommand('joined'),
      driftCommand: nodeCommand('drift'),
      repairCommand: nodeCommand('repair'),
      leaveCommand: nodeCommand('leave'),
      settleCommand: nodeCommand('settle'),
      commandService: RABBITMQ.kind,
      // Somewhat more than the limits within the commands.
      limitSeconds: { joined: 2400, settle: 1200, leave: 3600 },
    };
  }
}

/** Tells why a cluster cannot have this size, and the way out. The text follows the option's name. */
export function sizeProblem(nodes: number): string | undefined {
  if (SIZES.includes(nodes)) return undefined;
  const below = Math.max(...SIZES.filter((size) => size < nodes), 1);
  const above = Math.min(...SIZES.filter((size) => size > nodes), 7);
  const choice = below === above ? `use ${below}` : `use ${below} or ${above}`;
  const way = !isUnresolved(nodes) ? choice : 'write the number';
  if (Number.isInteger(nodes) && nodes > 0 && nodes % 2 === 0)
    return `must be odd for quorum queues, got ${nodes}: ${way}`;
  return `must be 1, 3, 5 or 7, got ${describeValue(nodes)}: ${way}`;
}

function sizeOf(subject: ErrorSubject, props: RabbitMqClusterOptions): number {
  const hosts = renamedOption(subject, props, 'hosts', 'nodes') ?? 3;
  const problem = sizeProblem(hosts);
  if (problem === undefined) return hosts;
  throw new ValidationError(subject, `${props.hosts === undefined ? 'nodes' : 'hosts'} ${problem}`);
}

/** Makes the broker restart federation links that have ended. */
function federated(service: ServiceSpec): ServiceSpec {
  const first = 'rabbitmq-federated';
  return {
    ...service,
    command: [`${SCRIPTS_DIRECTORY}/${first}`],
    scripts: [...service.scripts, ...scriptWithModule(first, 'rabbitmq_federation')],
  };
}

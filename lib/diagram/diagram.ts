import { PortSpec, SoftwareSpec } from '../core/model/hosts/service';
import {
  Topology,
  TopologyArea,
  TopologyHost,
  TopologyLink,
  topologyPorts,
} from '../core/model/hosts/topology';
import { displayNameOf, distinctPorts } from '../core/model/network/ports';
import { omitUndefined } from '../core/model/options/options';
import { LinkEndResolver, ExternalParty, DiagramNode } from './ends';
import { Group, groupBy } from './groups';
import { PortUse, Users } from './users';

/** The meaning of a line in a diagram. `pair` joins the hosts of a group of two. */
export type EdgeKind =
  | 'uses'
  | 'holds'
  | 'serves'
  | 'standby'
  | 'registers'
  | 'members'
  | 'pair'
  | 'messages';

/** Titles of the boxes of links without a name. */
const TITLES: Readonly<Partial<Record<EdgeKind, string>>> = {
  standby: 'while the others are down',
  registers: 'brokers register',
};

/** A line between two boxes. */
export interface DiagramEdge {
  readonly kind: EdgeKind;
  /** Ids of boxes. */
  readonly from: string;
  readonly to: string;
  /** Whether the line may end beside its beginning, instead of further away from the clients. */
  readonly beside: boolean;
}

/** A box that lists ports, and replaces the lines from each box on one side to each box on the other. */
export interface Junction {
  readonly id: string;
  readonly kind: 'junction';
  readonly edges: EdgeKind;
  readonly title: string;
  readonly lines: readonly string[];
  /** Name of the group whose members reach each other through the junction. */
  readonly group?: string;
  /** Look of the hosts that connect through the junction. */
  readonly look: SoftwareSpec['look'];
  readonly area?: string;
}

/** The boxes, frames and lines to draw, without their positions. */
export interface Diagram {
  readonly title: string;
  readonly areas: readonly TopologyArea[];
  readonly nodes: readonly (DiagramNode | Junction)[];
  readonly edges: readonly DiagramEdge[];
}

/** Computes the diagram of `topology`. The result is deterministic. */
export function diagramOf(title: string, topology: Topology): Diagram {
  return new DiagramBuilder(title, topology).build();
}

class DiagramBuilder {
  private readonly ends: LinkEndResolver;
  private readonly junctions: Junction[] = [];
  private readonly edges: DiagramEdge[] = [];
  /** Id of the box that stands for all hosts of a group. */
  private readonly groups = new Map<string, string>();

  public constructor(
    private readonly title: string,
    private readonly topology: Topology,
  ) {
    this.ends = new LinkEndResolver(topology);
  }

  public build(): Diagram {
    const { ends, topology } = this;
    this.addUsers(new Users(topology, ends).uses);
    const links = groupBy(topology.links, bundleKey);
    for (const bundle of links) if (bundle[0].kind !== 'messages') this.addLinks(bundle);
    const groups = new Map(topology.hosts.map(({ group }) => [group.id, group]));
    for (const group of groups.values()) this.addMembers(group);
    for (const bundle of links) if (bundle[0].kind === 'messages') this.addLinks(bundle);
    return {
      title: this.title,
      areas: this.areas(),
      nodes: [...ends.nodes, ...this.junctions],
      edges: this.edges,
    };
  }

  /** Lists the areas that are not empty. */
  private areas(): readonly TopologyArea[] {
    const { areas, peerings } = this.topology;
    return areas
      .filter(({ id }) => this.ends.nodes.some((node) => this.ends.pathOf(node.area).includes(id)))
      .map((area) => {
        const peers = peerings
          .filter((peering) => peering.areas.includes(area.id))
          .map(({ name, areas: [one, other] }) => {
            const peer = areas.find(({ id }) => id === (one === area.id ? other : one));
            return `${name} with ${peer?.name ?? 'another network'}`;
          });
        return { ...area, details: [...area.details, ...peers] };
      });
  }

  private addUsers(uses: readonly PortUse[]): void {
    const known = new Set(this.ends.nodes.map(({ id }) => id));
    for (const { user, target } of uses) if (known.has(user)) this.add('uses', user, target.id);
    for (const { users, uses: own } of groupUsersByTargets(uses.filter(({ user }) => !known.has(user)))) {
      const { id } = this.ends.addOutside([...users, own[0]?.near].join(' '), outsideOf(users, own));
      for (const { target } of own) this.add('uses', id, target.id);
    }
  }

  private addLinks(links: Group<TopologyLink>): void {
    const [first] = links;
    const kind: EdgeKind = first.kind === 'serves' && first.standby === true ? 'standby' : first.kind;
    const from = first.from.map((end) => this.ends.find(end));
    const to = [...new Set(links.flatMap((link) => link.to.map((end) => this.ends.find(end))))];
    if (kind !== 'messages' && (kind === 'holds' || from.length < 2)) {
      for (const source of from) for (const target of to) this.add(kind, source.id, target.id);
      return;
    }
    const title = first.name ?? TITLES[kind] ?? 'forwards';
    const junction = this.addJunction(
      { title, edges: kind, lines: portLines(links) },
      kind === 'messages' ? [...from, ...to] : from,
    );
    // Sites stand one above the other, with their message links at the side.
    const beside = kind === 'messages' && [...from, ...to].every((node) => node.kind !== 'outside');
    for (const id of this.ids(kind, from)) this.add(kind, id, junction);
    // Hosts that register among each other have one line, not one there and one back.
    if (kind === 'registers' && to.length === from.length && to.every((node) => from.includes(node))) return;
    for (const link of links) {
      const targets = link.to.map((end) => this.ends.find(end));
      for (const id of this.ids(kind, targets)) this.add(kind, junction, id, beside);
    }
  }

  /** Adds the lines by which the hosts of a group reach each other. */
  private addMembers(group: TopologyHost['group']): void {
    const members = this.ends.nodes.filter((node) => node.kind === 'host' && node.host.group.id === group.id);
    const [first, second] = members;
    const hosts = members.flatMap((member) => (member.kind === 'host' ? [member.host] : []));
    const ports = distinctPorts(hosts.flatMap(topologyPorts)).filter(({ audience }) => audience === 'group');
    if (first === undefined || second === undefined || ports.length === 0) return;
    if (members.length === 2) {
      this.add('pair', first.id, second.id);
      return;
    }
    const title = 'inter-node';
    const junction = this.addJunction(
      { title, edges: 'members', lines: ports.map(portText), group: group.name },
      members,
    );
    this.groups.set(group.id, junction);
    for (const { id } of members) this.add('members', id, junction);
  }

  /** Returns the ids of `nodes`. For messages, the box of a group stands for all its hosts. */
  private ids(kind: EdgeKind, nodes: readonly DiagramNode[]): readonly string[] {
    const [first] = nodes;
    const id = first?.kind === 'host' ? first.host.group.id : '';
    const junction = this.groups.get(id);
    const all = this.topology.hosts.filter(({ group }) => group.id === id);
    const same = nodes.every((node) => node.kind === 'host' && node.host.group.id === id);
    return kind === 'messages' && junction !== undefined && same && nodes.length === all.length
      ? [junction]
      : nodes.map((node) => node.id);
  }

  private addJunction(
    texts: Pick<Junction, 'title' | 'edges' | 'lines' | 'group'>,
    around: readonly DiagramNode[],
  ): string {
    const { title, group } = texts;
    const id = this.ends.idFor(group === undefined ? title : `${group} ${title}`);
    const [first] = around;
    const look = (first?.kind === 'host' ? first.host.services[0]?.software.look : undefined) ?? 'broker';
    const area = this.ends.areaAround(around);
    this.junctions.push({ id, kind: 'junction', ...texts, look, ...omitUndefined({ area }) });
    return id;
  }

  private add(kind: EdgeKind, from: string, to: string, beside = kind === 'pair'): void {
    const known = this.edges.some((edge) => edge.kind === kind && edge.from === from && edge.to === to);
    if (!known) this.edges.push({ kind, from, to, beside });
  }
}

/** Groups links by kind and ends. Links that move messages are grouped by name and source. */
function bundleKey({ kind, from, to, name = '', standby = false }: TopologyLink): string {
  const names = (ends: TopologyLink['from']): string => ends.map((end) => end.name).join(' ');
  return [kind, names(from), ...(kind === 'messages' ? [name] : [names(to), standby])].join('\n');
}

/** Lists ports, e.g. `5672 amqp`. Ports that are used only for health checks come last. */
function portLines(links: readonly TopologyLink[]): readonly string[] {
  const ports = links.flatMap((link) => link.ports);
  const serving = ports.filter(({ listensOn }) => listensOn !== undefined);
  const others = ports.filter(
    ({ listensOn, port }) => listensOn === undefined && !serving.some((each) => each.port === port),
  );
  return [
    ...new Set(
      [...serving, ...others].map(({ name, port, listensOn = port }) =>
        listensOn === port ? `${port} ${name}` : `${listensOn} → ${port} ${name}`,
      ),
    ),
  ];
}

/** Describes a port, e.g. `5672 amqp`, `35672–35682 tools`, `53/udp dns`, `VRRP`. */
export function portText({ name, protocol, from, to }: PortSpec): string {
  if (protocol === 'vrrp') return 'VRRP';
  const range = `${from}${to === from ? '' : `–${to}`}${protocol === 'udp' ? '/udp' : ''}`;
  return `${range}${name === String(from) ? '' : ` ${displayNameOf({ name })}`}`;
}

/** Groups users who use the same ports of the same targets. Sorts the groups by title. */
function groupUsersByTargets(
  uses: readonly PortUse[],
): readonly { readonly users: readonly string[]; readonly uses: readonly PortUse[] }[] {
  const byUser = groupBy(uses, ({ user, near = '' }) => `${user} ${near}`);
  const alike = groupBy(byUser, (own) =>
    own.map(({ target, port }) => `${target.id} ${portText(port)}`).join('\n'),
  );
  const groups = alike.map((group) => ({ users: group.map(([{ user }]) => user), uses: group[0] }));
  const title = ({ users, uses: own }: { users: readonly string[]; uses: readonly PortUse[] }): string =>
    outsideOf(users, own).title;
  return groups.sort((a, b) => title(a).localeCompare(title(b), 'en'));
}

function outsideOf(users: readonly string[], uses: readonly PortUse[]): ExternalParty {
  const audiences = [...new Set(uses.map(({ port }) => port.audience))].filter((each) => each !== 'group');
  const title = audiences.sort().join(' and ');
  return {
    title,
    details: users.filter((user) => user !== title),
    ports: [...new Set(uses.map(({ port }) => portText(port)))],
  };
}

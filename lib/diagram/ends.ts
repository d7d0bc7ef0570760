import { Topology, TopologyEnd, TopologyFrontEnd, TopologyHost } from '../core/model/hosts/topology';
import { omitUndefined } from '../core/model/options/options';
import { hasExpression } from '../core/model/options/unresolved';

/** A client or a server outside the stack. */
export interface ExternalParty {
  /** e.g. `clients`. */
  readonly title: string;
  /** Networks or addresses. */
  readonly details: readonly string[];
  /** Ports of the stack that are used, e.g. `5672 amqp`. */
  readonly ports: readonly string[];
}

/** A box of a diagram at which lines begin or end. */
export type DiagramNode = { readonly id: string; readonly area?: string } & (
  | { readonly kind: 'host'; readonly host: TopologyHost; readonly paired: boolean }
  | { readonly kind: 'front-end'; readonly frontEnd: TopologyFrontEnd; readonly names: readonly string[] }
  | { readonly kind: 'outside'; readonly outside: ExternalParty }
);

/** Holds the boxes of a diagram, and finds the box for each end of a link. */
export class LinkEndResolver {
  private readonly boxes = new Map<string, DiagramNode>();
  private readonly ids = new Set<string>();
  private readonly byAddress = new Map<string, DiagramNode[]>();
  /** The area around each area, by id. */
  private readonly within: ReadonlyMap<string, string | undefined>;

  public constructor(topology: Topology) {
    this.within = new Map(topology.areas.map(({ id, within }) => [id, within]));
    for (const host of topology.hosts) {
      const paired = topology.hosts.filter(({ group }) => group.id === host.group.id).length === 2;
      this.add(host.address, { kind: 'host', id: this.idFor(host.name), area: host.area, host, paired });
    }
    for (const frontEnd of topology.frontEnds) {
      const area = frontEnd.area ?? this.areaAround(this.listBackendNodes(frontEnd, topology));
      const names = topology.names
        .filter(({ target }) => target === frontEnd.address)
        .map(({ name }) => name);
      this.add(frontEnd.address, {
        kind: 'front-end',
        id: this.idFor(`${frontEnd.title} ${frontEnd.name}`),
        frontEnd,
        names,
        ...omitUndefined({ area }),
      });
    }
  }

  /** All boxes, in the order in which they were added. */
  public get nodes(): readonly DiagramNode[] {
    return [...this.boxes.values()];
  }

  /** Finds the box of an end. An end that the topology does not know gets a box outside the stack. */
  public find({ name, address }: TopologyEnd): DiagramNode {
    const known = this.byAddress.get(address) ?? [];
    const named = known.find((node) => node.kind === 'host' && node.host.name === name);
    // An address that the cloud chooses is not known yet.
    const details = hasExpression(address) ? [] : [address];
    return named ?? this.addOutside(address, { title: name, details, ports: [] });
  }

  /** Adds a box outside the stack. The same key gives the same box. */
  public addOutside(key: string, outside: ExternalParty): DiagramNode {
    const known = this.byAddress.get(key)?.[0];
    return known ?? this.add(key, { kind: 'outside', id: this.idFor(outside.title), outside });
  }

  private add(address: string, { area, ...box }: DiagramNode): DiagramNode {
    const node = area === undefined || !this.within.has(area) ? box : { ...box, area };
    this.boxes.set(node.id, node);
    this.byAddress.getOrInsert(address, []).push(node);
    return node;
  }

  /** Reserves a unique id: `name`, with a number after it if needed. */
  public idFor(name: string): string {
    let id = name;
    for (let number = 2; this.ids.has(id); number += 1) id = `${name} ${number}`;
    this.ids.add(id);
    return id;
  }

  /** Finds the innermost area that has all `nodes`. */
  public areaAround(nodes: readonly DiagramNode[]): string | undefined {
    const paths = nodes.map(({ area }) => this.pathOf(area));
    return paths[0]?.find((area) => paths.every((path) => path.includes(area)));
  }

  /** Lists `area` and the areas around it, innermost first. */
  public pathOf(area: string | undefined): readonly string[] {
    return area === undefined ? [] : [area, ...this.pathOf(this.within.get(area))];
  }

  private listBackendNodes(frontEnd: TopologyFrontEnd, { links }: Topology): readonly DiagramNode[] {
    return links
      .filter(({ from }) => from.some(({ address }) => address === frontEnd.address))
      .flatMap(({ to }) => to.map((end) => this.find(end)));
  }
}

import { ErrorSubject, ValidationError } from '../../core/model/errors';

/** Brokers at one end of a link. */
export interface LinkedBrokers {
  /** Graph of the cluster there; absent for one that this app does not know. */
  readonly graph?: LinkGraph;
  /** `host:port` of every broker there that is known. */
  readonly sockets: readonly string[];
}

/** A queue or an exchange at one end of a link. */
export interface Place extends LinkedBrokers {
  readonly vhost: string;
  readonly kind: 'queue' | 'exchange';
  readonly name: string;
}

/** The source and the destination of a shovel. */
export interface Route {
  readonly from: Place;
  readonly to: Place;
}

/** Another cluster of this app, or another vhost, from which a federated exchange has its messages. */
export interface Source {
  /** The upstream. */
  readonly subject: ErrorSubject;
  readonly graph: LinkGraph;
  readonly vhost: string;
  readonly exchange: string;
  readonly maxHops: number;
}

/**
 * The routes by which messages enter and leave a cluster. Clusters are compared by this object's identity.
 */
export interface LinkGraph {
  readonly clusterName: string;
  readonly routes: readonly Route[];
  /** Lists the sources that policies give an exchange. */
  sourcesOf(vhost: string, exchange: string): readonly Source[];
}

/** Creates the graph of brokers without links. */
export function withoutLinks(clusterName: string): LinkGraph {
  return { clusterName, routes: [], sourcesOf: () => [] };
}

/** Returns whether both are known to be the same cluster. */
export function sameBrokers(one: LinkedBrokers, other: LinkedBrokers): boolean {
  if (one.graph !== undefined && other.graph !== undefined) return one.graph === other.graph;
  return one.sockets.some((socket) => other.sockets.includes(socket));
}

/** Returns whether both are known to be the same queue or exchange. */
export function samePlace(one: Place, other: Place): boolean {
  if (one.kind !== other.kind || one.name !== other.name || one.vhost !== other.vhost) return false;
  return sameBrokers(one, other);
}

/**
 * Indexes the routes of `graph`, and returns a function that rejects a cycle. That throws a ValidationError
 * when shovels of this app lead back to the start of `route`.
 */
export function cycleCheckOf(graph: LinkGraph): (subject: ErrorSubject, route: Route) => void {
  const bySource = Map.groupBy(routesAround(graph), ({ from }) => keyOf(from));
  return (subject, route) => {
    assertNoCycle(subject, route, bySource);
  };
}

function keyOf({ vhost, name }: Place): string {
  return JSON.stringify([vhost, name]);
}

function assertNoCycle(subject: ErrorSubject, route: Route, bySource: ReadonlyMap<string, Route[]>): void {
  const seen = new Set<Route>();
  const ways: (readonly Place[])[] = [[route.from, route.to]];
  for (const way of ways) {
    const end = way.at(-1) ?? route.to;
    for (const next of bySource.get(keyOf(end)) ?? []) {
      if (seen.has(next) || !samePlace(next.from, end)) continue;
      seen.add(next);
      const longer = [...way, next.to];
      if (!samePlace(next.to, route.from)) {
        ways.push(longer);
        continue;
      }
      throw new ValidationError(
        subject,
        `messages would loop forever, got shovels ${longer.map(nameOf).join(' -> ')}: remove one of them`,
      );
    }
  }
}

/**
 * Rejects duplicates, since no cluster drops a message that it already got from another side.
 * @throws ValidationError when messages of one cluster reach an exchange by two routes
 */
export function assertComesOnce(graph: LinkGraph, vhost: string, exchange: string): void {
  const found: (readonly Source[])[] = [];
  const ways: (readonly Source[])[] = graph.sourcesOf(vhost, exchange).map((source) => [source]);
  for (const way of ways) {
    const [last] = way;
    const origin = way.at(-1);
    if (last === undefined || origin === undefined) continue;
    const other = found.find((each) => sameOrigin(each.at(-1), origin));
    if (other !== undefined) {
      throw new ValidationError(
        last.subject,
        `messages of ${origin.graph.clusterName} would reach exchange ${JSON.stringify(exchange)} twice, by the routes ` +
          `${[other, way].map((each) => describeRoute(each, graph)).join(' and ')}: lower maxHops, or remove an upstream`,
      );
    }
    found.push(way);
    for (const next of origin.graph.sourcesOf(origin.vhost, origin.exchange)) {
      const seen =
        (next.graph === graph && next.vhost === vhost) || way.some((each) => sameOrigin(each, next));
      const longer = [...way, next];
      // The link nearest to the exchange is the last hop.
      if (!seen && longer.every(({ maxHops }, index) => maxHops >= longer.length - index)) ways.push(longer);
    }
  }
}

function sameOrigin(one: Source | undefined, other: Source): boolean {
  return one?.graph === other.graph && one.vhost === other.vhost && one.exchange === other.exchange;
}

function describeRoute(way: readonly Source[], end: LinkGraph): string {
  return [...way.map(({ graph }) => graph).reverse(), end].map(({ clusterName }) => clusterName).join(' -> ');
}

function nameOf({ graph, kind, name, sockets }: Place): string {
  return `${kind} ${JSON.stringify(name)} of ${graph?.clusterName ?? sockets[0] ?? 'an unknown broker'}`;
}

/** Lists the routes of the cluster, and of all clusters that shovels connect it to. */
function routesAround(graph: LinkGraph): readonly Route[] {
  const graphs = new Set([graph]);
  // The loop also visits graphs that are added to the set meanwhile.
  for (const { routes } of graphs) {
    for (const { from, to } of routes) {
      for (const end of [from.graph, to.graph]) if (end !== undefined) graphs.add(end);
    }
  }
  return [...graphs].flatMap(({ routes }) => routes);
}

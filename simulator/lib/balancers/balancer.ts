/** Where connections of some networks end: the first admission that has a client's address counts. */
export interface Admission {
  /** Networks and addresses; none stands for everybody. */
  readonly sources: readonly string[];
  readonly admits: boolean;
}

/** A machine behind a listener. */
export interface Server {
  /** Id of the instance. */
  readonly id: string;
  readonly address: string;
  readonly port: number;
  /** Share of new connections, 0 to 100. */
  readonly weight: number;
}

/** How a load balancer finds out whether a server gets connections. */
export interface HealthCheck {
  /** Asks by HTTP, and takes a status 2xx for health. @default a connection is enough */
  readonly http?: { readonly method: string; readonly path: string };
  /** @default the server's own port */
  readonly port?: number;
  readonly intervalSeconds: number;
  readonly timeoutSeconds: number;
  /** Checks in a row that make a server healthy. */
  readonly rise: number;
  /** Checks in a row that make it unhealthy. */
  readonly fall: number;
}

/** A port of a load balancer that passes TCP through. */
export interface Listener {
  readonly port: number;
  readonly algorithm: 'roundrobin' | 'leastconn' | 'source';
  readonly idleSeconds: number;
  readonly admissions: readonly Admission[];
  readonly servers: readonly Server[];
  /** @default none, all servers get connections */
  readonly healthCheck?: HealthCheck;
}

/** A load balancer of either kind, as its listeners, groups, servers and access lists make it. */
export interface Balancer {
  readonly id: string;
  /** Its addresses, one a zone. */
  readonly addresses: readonly string[];
  readonly listeners: readonly Listener[];
}

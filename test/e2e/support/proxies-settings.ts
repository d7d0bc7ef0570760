/** Settings that the proxy test varies; see `test/e2e/apps/proxies.ts`. */
export interface ProxiesSettings {
  readonly prefix: string;
  readonly image: string;
  /** Certificate of the listeners that terminate TLS. */
  readonly certificate: string;
  readonly clientAuthority: string;
  readonly serverAuthority: string;
  readonly readyTimeoutSeconds?: number;
}

export const SUBNET = '172.27.40.0/24';
/** The network's first address, which belongs to the test machine. The servers listen there. */
export const MACHINE = '172.27.40.1';
export const FLOATING = '172.27.40.10';
export const PROXY_NAME = 'front.example.com';
export const SERVER_NAME = 'mq.example.com';
/** Ports of the servers. `strict` requires client certificates. */
export const SERVERS = { plain: 25_101, tls: 25_102, strict: 25_103, https: 25_104 } as const;
/** Ports of the proxies by the names of their listeners. */
export const LISTENERS = {
  amqp: SERVERS.strict,
  management: SERVERS.https,
  amqps: SERVERS.tls,
  ended: 5671,
  verified: 5681,
  pages: 15_671,
} as const;

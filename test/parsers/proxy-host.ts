import { renderKeepalived } from '../../lib/proxy/config/keepalived';
import { nodeScript } from '../../lib/core/node/script';
import { ProxyContainer } from './proxy-container';

export const HAPROXY = '/etc/haproxy/haproxy.cfg';
export const KEEPALIVED = '/etc/keepalived/keepalived.conf';

const CAPABILITIES = ['KILL', 'NET_ADMIN', 'NET_RAW', 'SETGID', 'SETUID'];
const SCRIPTS = [
  'install-files',
  'proxy-check',
  'proxy-entrypoint',
  'proxy-get',
  'proxy-interface',
  'proxy-leads',
  'proxy-ready',
  'proxy-reload',
  'proxy-secrets',
];

/** The network and the addresses of a proxy. */
export interface ProxyPlace {
  /** Name of a Docker network. */
  readonly network: string;
  /** The proxy's own address in that network. */
  readonly own: string;
  readonly floating: string;
  /** Address of the other proxy, which does not exist. */
  readonly other: string;
}

/** keepalived.conf of the proxy that is at `place`. */
export function keepalivedText({ own, floating, other }: ProxyPlace): string {
  return renderKeepalived({
    host: 'proxy-1',
    group: 'proxy',
    address: own,
    peers: [other],
    floatingAddress: floating,
    prefixLength: 24,
    virtualRouterId: 51,
    priority: 250,
    healthPort: 8405,
  });
}

/** Starts a proxy as a platform does, but without its peer. */
export function startProxy(
  place: ProxyPlace,
  haproxy: string,
  secrets: Readonly<Record<string, string>>,
  createOptions: readonly string[] = [],
): Promise<ProxyContainer> {
  const options = [
    ...createOptions,
    ...['--network', place.network, '--ip', place.own, '--cap-drop', 'ALL'],
    ...CAPABILITIES.flatMap((name) => ['--cap-add', name]),
    ...['--env', 'HEALTH_PORT=8405', '--env', `FLOATING_ADDRESS=${place.floating}`],
  ];
  return ProxyContainer.start(options, ['/opt/brokers/bin/proxy-entrypoint'], {
    '/etc/brokers/manifest': [
      ...[HAPROXY, KEEPALIVED].map((path) => `0644 root reload ${path}\n`),
      ...Object.keys(secrets).map((name) => `0400 root reload /etc/brokers/secrets/${name}\n`),
    ].join(''),
    ...Object.fromEntries(
      Object.entries(secrets).map(([name, value]) => [`/etc/brokers/secrets/${name}`, value]),
    ),
    [`/etc/brokers/delivered${HAPROXY}`]: haproxy,
    [`/etc/brokers/delivered${KEEPALIVED}`]: keepalivedText(place),
    ...Object.fromEntries(
      SCRIPTS.map(nodeScript).map(({ name, text }) => [`/opt/brokers/bin/${name}`, text]),
    ),
  });
}

import { parseSetting, RabbitMqSetting } from './config/extra-conf';
import { PortSpec } from '../core/model/service';
import { NodePorts, tcpPort } from '../core/model/ports';
import { RabbitMqPlugin } from './plugins';

/** Ports that belong to one node of RabbitMQ each; see "Port Access" in its networking guide. */
export const NODE_PORTS: Readonly<Record<'epmd' | 'clustering' | 'tools', NodePorts>> = {
  epmd: { from: 4369, to: 4369, use: 'the Erlang port mapper' },
  clustering: { from: 25_672, to: 25_672, use: 'traffic between RabbitMQ nodes' },
  tools: { from: 35_672, to: 35_682, use: 'command line tools of RabbitMQ' },
};

/** Ports of a RabbitMQ node; see "Port Access" in RabbitMQ's networking guide. */
export const RABBITMQ_PORTS = {
  amqp: 5672,
  amqps: 5671,
  management: 15_672,
  prometheus: 15_692,
  streamsFrom: 6000,
  streamsTo: 6500,
} as const;

/** A protocol that a node offers to clients and operators. */
interface Protocol {
  readonly name: string;
  /** Plugin that adds the protocol. Absent if every broker has it. */
  readonly plugin?: RabbitMqPlugin;
  readonly audience: 'clients' | 'operators';
  /** Default port. A setting may name another port, or `none`. */
  readonly port: number;
  /** Settings that name a port. */
  readonly keys: RegExp;
  /** Separate setting for the address to listen on, if the protocol has one. */
  readonly ip?: string;
  /** Settings that turn on TLS. */
  readonly tls?: {
    readonly name: string;
    readonly keys: RegExp;
    readonly ip?: string;
    /** Default port of TLS, which any setting that matches `by` opens. */
    readonly implied?: { readonly by: RegExp; readonly port: number };
  };
}

/**
 * Sources:
 * - the listeners of running brokers of 3.10.8 and 4.0.5 with all these plugins
 * - the schemas of their settings, and the start of each plugin in rabbitmq-server
 */
const PROTOCOLS: readonly Protocol[] = [
  {
    name: 'amqp',
    audience: 'clients',
    port: RABBITMQ_PORTS.amqp,
    keys: /^listeners\.tcp\./,
    tls: { name: 'amqps', keys: /^listeners\.ssl\./ },
  },
  {
    name: 'management',
    plugin: 'rabbitmq_management',
    audience: 'operators',
    port: RABBITMQ_PORTS.management,
    keys: /^management\.tcp\.port$/,
    ip: 'management.tcp.ip',
    tls: {
      name: 'management-tls',
      keys: /^management\.ssl\.port$/,
      ip: 'management.ssl.ip',
      implied: { by: /^management\.ssl\./, port: 15_671 },
    },
  },
  {
    name: 'prometheus',
    plugin: 'rabbitmq_prometheus',
    audience: 'operators',
    port: RABBITMQ_PORTS.prometheus,
    keys: /^prometheus\.tcp\.port$/,
    ip: 'prometheus.tcp.ip',
    tls: {
      name: 'prometheus-tls',
      keys: /^prometheus\.ssl\.port$/,
      ip: 'prometheus.ssl.ip',
      implied: { by: /^prometheus\.ssl\./, port: 15_691 },
    },
  },
  {
    name: 'stream',
    plugin: 'rabbitmq_stream',
    audience: 'clients',
    port: 5552,
    keys: /^stream\.listeners\.tcp(?:\.|$)/,
    tls: { name: 'stream-tls', keys: /^stream\.listeners\.ssl\./ },
  },
  {
    name: 'mqtt',
    plugin: 'rabbitmq_mqtt',
    audience: 'clients',
    port: 1883,
    keys: /^mqtt\.listeners\.tcp(?:\.|$)/,
    tls: { name: 'mqtts', keys: /^mqtt\.listeners\.ssl\./ },
  },
  {
    name: 'stomp',
    plugin: 'rabbitmq_stomp',
    audience: 'clients',
    port: 61_613,
    keys: /^stomp\.listeners\.tcp(?:\.|$)/,
    tls: { name: 'stomp-tls', keys: /^stomp\.listeners\.ssl\./ },
  },
  {
    name: 'web-mqtt',
    plugin: 'rabbitmq_web_mqtt',
    audience: 'clients',
    port: 15_675,
    keys: /^web_mqtt\.tcp\.(?:port|listener)$/,
    ip: 'web_mqtt.tcp.ip',
    tls: { name: 'web-mqtt-tls', keys: /^web_mqtt\.ssl\.port$/, ip: 'web_mqtt.ssl.ip' },
  },
  {
    name: 'web-stomp',
    plugin: 'rabbitmq_web_stomp',
    audience: 'clients',
    port: 15_674,
    keys: /^web_stomp\.(?:port|tcp\.port|tcp\.listener)$/,
    ip: 'web_stomp.tcp.ip',
    tls: { name: 'web-stomp-tls', keys: /^web_stomp\.ssl\.port$/, ip: 'web_stomp.ssl.ip' },
  },
  { name: 'examples', plugin: 'rabbitmq_web_mqtt_examples', audience: 'operators', port: 15_670, keys: /^$/ },
  {
    name: 'examples',
    plugin: 'rabbitmq_web_stomp_examples',
    audience: 'operators',
    port: 15_670,
    keys: /^$/,
  },
];

/**
 * Lists the ports of a node, and who needs them. Only other nodes need epmd, clustering, the tools and the
 * replication of streams. Every broker replicates streams, even without the plugin of the stream protocol.
 * Nodes also probe each other's AMQP port, which opens last in a boot; see `rabbitmq-node ready`.
 * @param plugins the enabled plugins with their dependencies
 * @param extraLines lines of `rabbitmq.conf`, which may move and add ports
 */
export function rabbitMqPorts(
  plugins: readonly RabbitMqPlugin[],
  extraLines: readonly string[] = [],
): PortSpec[] {
  const settings = extraLines.map(parseSetting).filter((setting) => setting !== undefined);
  const spoken = PROTOCOLS.filter(({ plugin }) => plugin === undefined || plugins.includes(plugin));
  const open = spoken.flatMap((protocol) => portsOf(protocol, settings));
  return [
    ...open.filter(({ from }, index) => open.findIndex((port) => port.from === from) === index),
    tcpPort('amqp', RABBITMQ_PORTS.amqp, 'group'),
    tcpPort('epmd', NODE_PORTS.epmd.from, 'group'),
    tcpRange(
      'clustering',
      valueOf(settings, 'distribution.listener.port_range.min') ?? NODE_PORTS.clustering.from,
      valueOf(settings, 'distribution.listener.port_range.max') ?? NODE_PORTS.clustering.from,
    ),
    tcpRange('tools', NODE_PORTS.tools.from, NODE_PORTS.tools.to),
    tcpRange(
      'streams',
      valueOf(settings, 'stream.replication.port_range.min') ?? RABBITMQ_PORTS.streamsFrom,
      valueOf(settings, 'stream.replication.port_range.max') ?? RABBITMQ_PORTS.streamsTo,
    ),
  ];
}

function portsOf(
  { name, audience, port, keys, ip, tls }: Protocol,
  settings: readonly RabbitMqSetting[],
): PortSpec[] {
  const named = settings.filter(({ key }) => keys.test(key));
  // A computed line sets the AMQP port, so extra lines can only add to it.
  const plain = named.length === 0 || name === 'amqp' ? [port, ...reachable(named)] : reachable(named);
  const namedTls = settings.filter(({ key }) => tls?.keys.test(key));
  const { implied } = tls ?? {};
  const secure =
    namedTls.length === 0 && implied !== undefined && settings.some(({ key }) => implied.by.test(key))
      ? [implied.port]
      : reachable(namedTls);
  const specs = (called: string, address: string | undefined, ports: readonly number[]): PortSpec[] =>
    settings.some(({ key, value }) => key === address && isLocal(value))
      ? []
      : ports.map((each, index) => tcpPort(index === 0 ? called : `${called}-${each}`, each, audience));
  return [...specs(name, ip, plain), ...specs(tls?.name ?? name, tls?.ip, secure)];
}

/** Reads the ports of `5671`, `10.0.0.5:5671` or `[::]:5671`. Skips `none` and loopback addresses. */
function reachable(settings: readonly RabbitMqSetting[]): number[] {
  return settings.flatMap(({ value }) => {
    const [, host = '', port] = /^(?:(.*):)?(\d{1,5})$/.exec(value) ?? [];
    return port === undefined || isLocal(host) ? [] : [Number(port)];
  });
}

function isLocal(host: string): boolean {
  return /^(?:127\.|localhost$|\[?::1\]?$)/.test(host);
}

function valueOf(settings: readonly RabbitMqSetting[], key: string): number | undefined {
  const value = settings.find((setting) => setting.key === key)?.value;
  return value !== undefined && /^[1-9]\d{0,4}$/.test(value) ? Number(value) : undefined;
}

function tcpRange(name: string, from: number, to: number): PortSpec {
  return { name, protocol: 'tcp', from, to, audience: 'group' };
}

import { RabbitMqPlugin } from '../service/plugins';

/** A listener of a protocol, and its settings in `rabbitmq.conf`. */
export interface Listener {
  /** Name of its port. */
  readonly name: string;
  /** Default port. A setting may name another port, or `none`. */
  readonly port: number;
  /** Settings that name a port. */
  readonly keys: RegExp;
  /** Separate setting for the address to listen on, if the protocol has one. */
  readonly ip?: string;
}

/** The listener of a protocol over TLS. */
export interface TlsListener extends Listener {
  /** The usual setting among `keys`. */
  readonly key: string;
  /** Prefix of its own settings for certificates. @default it shares `ssl_options` with AMQP */
  readonly own?: string;
  /** Whether any setting of `own` opens the default port. @default false */
  readonly implied?: boolean;
  /** Setting that lets a client log in by its certificate. */
  readonly certificateLogin?: string;
}

/** A protocol that a node offers to clients or operators. */
export interface Protocol extends Listener {
  /** Plugin that adds the protocol. Absent if every broker has it. */
  readonly plugin?: RabbitMqPlugin;
  readonly audience: 'clients' | 'operators';
  /** Setting by which every node names the plain port. @default the broker's own default opens it */
  readonly key?: string;
  /** Setting that closes the plain port when it is `none`. @default the port closes without `key` */
  readonly closedBy?: string;
  readonly tls?: TlsListener;
}

/** AMQP, which every broker supports. */
export const AMQP = {
  name: 'amqp',
  audience: 'clients',
  port: 5672,
  keys: /^listeners\.tcp(?:\.|$)/,
  key: 'listeners.tcp.default',
  closedBy: 'listeners.tcp',
  tls: { name: 'amqps', port: 5671, keys: /^listeners\.ssl\./, key: 'listeners.ssl.default' },
} as const satisfies Protocol;

/** The management UI and API. */
export const MANAGEMENT = {
  name: 'management',
  plugin: 'rabbitmq_management',
  audience: 'operators',
  port: 15_672,
  keys: /^management\.tcp\.port$/,
  key: 'management.tcp.port',
  ip: 'management.tcp.ip',
  tls: { ...httpsOf('management', 'management', 15_671), implied: true },
} as const satisfies Protocol;

/**
 * Sources:
 * - the listeners of running brokers of 3.10.8, 4.0.5 and 4.3.6 with all these plugins
 * - the schemas of their settings, and the start of each plugin in rabbitmq-server
 */
const PROTOCOLS: readonly Protocol[] = [
  AMQP,
  MANAGEMENT,
  {
    name: 'prometheus',
    plugin: 'rabbitmq_prometheus',
    audience: 'operators',
    port: 15_692,
    keys: /^prometheus\.tcp\.(?:port|listener)$/,
    key: 'prometheus.tcp.port',
    ip: 'prometheus.tcp.ip',
    closedBy: 'prometheus.tcp.listener',
    tls: { ...httpsOf('prometheus', 'prometheus', 15_691), implied: true },
  },
  defineMessagingProtocol('stream', 5552, 'stream-tls', 5551),
  defineMessagingProtocol('mqtt', 1883, 'mqtts', 8883),
  defineMessagingProtocol('stomp', 61_613, 'stomp-tls', 61_614),
  {
    name: 'web-mqtt',
    plugin: 'rabbitmq_web_mqtt',
    audience: 'clients',
    port: 15_675,
    keys: /^web_mqtt\.tcp\.(?:port|listener)$/,
    ip: 'web_mqtt.tcp.ip',
    closedBy: 'web_mqtt.tcp.listener',
    tls: httpsOf('web-mqtt', 'web_mqtt', 15_676),
  },
  {
    name: 'web-stomp',
    plugin: 'rabbitmq_web_stomp',
    audience: 'clients',
    port: 15_674,
    keys: /^web_stomp\.(?:port|tcp\.port|tcp\.listener)$/,
    ip: 'web_stomp.tcp.ip',
    closedBy: 'web_stomp.tcp.listener',
    tls: httpsOf('web-stomp', 'web_stomp', 15_673),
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
 * Lists the protocols that a node offers.
 * @param plugins the enabled plugins with their dependencies
 */
export function protocolsOf(plugins: readonly RabbitMqPlugin[]): readonly Protocol[] {
  return PROTOCOLS.filter(({ plugin }) => plugin === undefined || plugins.includes(plugin));
}

/** Names the setting that makes the listeners of a protocol expect the PROXY protocol. */
export function proxyProtocolKeyOf({ name }: Protocol): string {
  return name === AMQP.name ? 'proxy_protocol' : `${name.replace('-', '_')}.proxy_protocol`;
}

/** Describes a protocol whose settings are those of AMQP, prefixed with its name. */
function defineMessagingProtocol(
  name: 'stream' | 'mqtt' | 'stomp',
  port: number,
  tlsName: string,
  tlsPort: number,
): Protocol {
  return {
    name,
    plugin: `rabbitmq_${name}`,
    audience: 'clients',
    port,
    keys: new RegExp(String.raw`^${name}\.listeners\.tcp(?:\.|$)`),
    closedBy: `${name}.listeners.tcp`,
    tls: {
      name: tlsName,
      port: tlsPort,
      keys: new RegExp(String.raw`^${name}\.listeners\.ssl\.`),
      key: `${name}.listeners.ssl.default`,
      // Stream clients ask for the mechanism EXTERNAL, as AMQP clients do.
      ...(name === 'stream' ? {} : { certificateLogin: `${name}.ssl_cert_login` }),
    },
  };
}

function httpsOf(name: string, prefix: string, port: number): TlsListener {
  const own = `${prefix}.ssl`;
  const keys = new RegExp(String.raw`^${prefix}\.ssl\.port$`);
  return { name: `${name}-tls`, port, keys, key: `${own}.port`, ip: `${own}.ip`, own };
}

import { ITerraformDependable } from 'cdktf';
import {
  HaproxyBalance,
  HaproxyCheck,
  HaproxyListenerConfig,
  HaproxyTimeouts,
} from './config/haproxy-config';
import { HaproxyProbe } from './config/haproxy-probe';
import { Connections } from '../core/connections/connections';
import { Port } from '../core/connections/port';
import { ValidationError } from '../core/model/errors';
import { PortSpec } from '../core/model/service';
import { having } from '../core/model/option-kinds';
import { assertKind, assertOptions, defined, withDefaults } from '../core/model/options';
import { TopologyEnd, TopologyLink } from '../core/model/topology';
import {
  amqpPortOf,
  heartbeatOf,
  IListenerTarget,
  IRabbitMqTarget,
  managementPortOf,
} from './listener-target';
import { OPTIONS } from './options.generated';

/** Servers that a proxy reaches behind a listener. */
export interface ListenerServers {
  readonly connections: Connections;
  readonly ports: readonly Port[];
}

/** Options of any listener. Defaults are those of `HaproxyListenerConfig` unless said otherwise. */
export interface ListenerOptions {
  /** @default 'amqp' or 'management' */
  readonly name?: string;
  /**
   * Port of the proxy.
   * @default the port of the brokers
   */
  readonly port?: number;
  /**
   * Port of the brokers.
   * @default what the target says
   */
  readonly targetPort?: number;
  readonly balance?: HaproxyBalance;
  /**
   * Names of nodes that get connections only while no other node lives.
   * @default what the target says
   */
  readonly backup?: readonly string[];
  readonly check?: HaproxyCheck;
  readonly timeouts?: HaproxyTimeouts;
  readonly maxConnections?: number;
  readonly essential?: boolean;
  readonly extraLines?: readonly string[];
}

/** Options of an AMQP listener. */
export interface AmqpListenerOptions extends ListenerOptions {
  /**
   * Heartbeat that brokers and clients agree on; 0 where they use none.
   * @default what the target says
   */
  readonly heartbeatSeconds?: number;
  /** @default false */
  readonly cutsIdleConnections?: boolean;
  /**
   * Tells the brokers the addresses of their clients, by version 2 of the PROXY protocol. A `RabbitMqCluster` then expects it on
   * every AMQP connection and closes all others, so clients, shovels and federation must go through a proxy that sends it;
   * changing it restarts the brokers. Others that `target` describes must be told by whoever runs them.
   * @default what the target says
   */
  readonly proxyProtocol?: boolean;
}

/** Options of a listener for any protocol on TCP. */
export interface TcpListenerOptions extends ListenerOptions {
  readonly name: string;
  /** Port of the target. */
  readonly targetPort: number;
}

const SERVERS = having('nodes', 'what has nodes, e.g. a RabbitMqCluster', true);

/** A port of a `HaproxyPair` and the brokers behind it. Brokers that are added later are balanced as well. */
export class HaproxyListener {
  /**
   * AMQP, passed through as TCP. Named `amqp`, balanced to the node with the fewest connections unless told otherwise.
   *
   * By default a node lives while it accepts AMQP connections and, where the target has management pages, also answers
   * there: a frozen node does not.
   */
  public static amqp(target: IRabbitMqTarget, options: AmqpListenerOptions = {}): HaproxyListener {
    assertOptions(`listener ${options.name ?? 'amqp'}`, options, OPTIONS.AmqpListenerOptions);
    assertKind('HaproxyListener.amqp', 'the target', SERVERS, target);
    const { heartbeatSeconds = heartbeatOf(target), cutsIdleConnections, proxyProtocol, ...common } = options;
    const name = common.name ?? 'amqp';
    const targetPort = common.targetPort ?? amqpPortOf(target);
    const probed = target.managementPort === undefined ? [] : [target.managementPort];
    return new HaproxyListener(
      name,
      common.port ?? targetPort,
      'clients',
      target.ready,
      servers(target, [targetPort, ...probed]),
      (port) => ({
        ...shared(name, port, targetPort, target, common),
        mode: 'tcp',
        check: checkOf(amqpProbe(target), target, common),
        ...(heartbeatSeconds === 0 ? {} : { heartbeatSeconds }),
        ...defined({ cutsIdleConnections }),
        ...(sendsProxyProtocol(name, target, targetPort, proxyProtocol) ? { proxyProtocol: true } : {}),
      }),
      () => {
        if (proxyProtocol === true) target.expectProxyProtocol?.();
      },
    );
  }

  /**
   * The management pages and their HTTP API. Named `management`. By default it is not essential: the floating address
   * stays where it is when no node answers here, since AMQP may well work.
   */
  public static management(target: IRabbitMqTarget, options: ListenerOptions = {}): HaproxyListener {
    const name = options.name ?? 'management';
    assertOptions(`listener ${name}`, options, OPTIONS.ListenerOptions);
    assertKind('HaproxyListener.management', 'the target', SERVERS, target);
    const targetPort = options.targetPort ?? managementPortOf(target);
    return new HaproxyListener(
      name,
      options.port ?? targetPort,
      'operators',
      target.ready,
      servers(target, [targetPort]),
      (port) => ({
        essential: false,
        ...shared(name, port, targetPort, target, options),
        mode: 'http',
        // A node lives while its management pages answer.
        check: checkOf({ kind: 'http', path: target.managementPath ?? '/' }, target, options),
      }),
    );
  }

  /**
   * Any protocol on TCP, e.g. gRPC to the proxies of a `RocketMqCluster`. A node lives while it accepts connections, unless the target
   * says otherwise.
   */
  public static tcp(target: IListenerTarget, options: TcpListenerOptions): HaproxyListener {
    assertOptions('HaproxyListener.tcp', options, OPTIONS.TcpListenerOptions);
    const { name, targetPort } = options;
    assertKind('HaproxyListener.tcp', 'the target', SERVERS, target);
    return new HaproxyListener(
      name,
      options.port ?? targetPort,
      'clients',
      target.ready,
      servers(target, [targetPort]),
      (port) => ({
        ...shared(name, port, targetPort, target, options),
        mode: 'tcp',
        check: checkOf({ kind: 'tcp' }, target, options),
      }),
    );
  }

  /** Any other listener, with servers that do not change. */
  public static of(config: HaproxyListenerConfig): HaproxyListener {
    return new HaproxyListener(config.name, config.port, 'clients', undefined, undefined, () => config);
  }

  private constructor(
    public readonly name: string,
    /** Port of the proxy. */
    public readonly port: number,
    /** Who needs to reach that port. */
    public readonly audience: PortSpec['audience'],
    /** Resource that must serve before the proxy is placed. */
    public readonly after: ITerraformDependable | undefined,
    /** Servers that the proxy reaches behind it, where these can be opened. */
    public readonly servers: ListenerServers | undefined,
    private readonly produce: (port: number) => HaproxyListenerConfig,
    private readonly prepare: () => void = () => undefined,
  ) {}

  /**
   * Tells the brokers what a proxy will send them; to be called by whoever places one.
   * @throws ValidationError where the brokers cannot take it
   */
  public prepareTarget(): void {
    this.prepare();
  }

  /**
   * The listener with the brokers of now.
   * @throws ValidationError when a backup node is none of the target's nodes
   */
  public config(): HaproxyListenerConfig {
    return this.produce(this.port);
  }

  /** Connections of `proxies` for this listener; those to backup servers apart. */
  public links(proxies: readonly TopologyEnd[]): readonly TopologyLink[] {
    const { servers, check } = this.config();
    const probed = check?.probe !== undefined && 'port' in check.probe ? check.probe.port : undefined;
    return [false, true].flatMap((standby) => {
      const to = servers.filter(({ backup = false }) => backup === standby);
      const [first] = to;
      if (first === undefined) return [];
      return {
        kind: 'serves',
        from: proxies,
        to,
        ports: [
          { name: this.name, port: first.port, listensOn: this.port },
          ...(probed === undefined ? [] : [{ name: 'health check', port: probed }]),
        ],
        standby,
      };
    });
  }
}

function servers({ connections }: IListenerTarget, ports: readonly number[]): ListenerServers | undefined {
  if (connections === undefined) return undefined;
  return { connections, ports: ports.map((port) => Port.tcp(port)) };
}

function shared(
  name: string,
  port: number,
  targetPort: number,
  target: IListenerTarget,
  options: ListenerOptions,
): Omit<HaproxyListenerConfig, 'mode'> {
  const { balance, backup = target.backup ?? [], timeouts, maxConnections, essential, extraLines } = options;
  const unknown = backup.find((node) => !target.nodes.some((candidate) => candidate.name === node));
  if (unknown !== undefined) {
    throw new ValidationError(
      `listener ${name}`,
      `backup must name nodes of the target, got "${unknown}": use ${target.nodes.map((node) => node.name).join(', ')}`,
    );
  }
  return {
    name,
    port,
    servers: target.nodes.map((node) => ({
      name: node.name,
      address: node.address,
      port: targetPort,
      ...(backup.includes(node.name) ? { backup: true } : {}),
      ...(target.reclaims === true && !backup.includes(node.name) ? { reclaims: true } : {}),
    })),
    ...defined({
      balance,
      timeouts,
      maxConnections,
      essential,
      nodePorts: target.nodePorts,
      extraLines,
    }),
  };
}

/** Connections to other ports, e.g. of MQTT, have a setting of their own in the broker. */
function sendsProxyProtocol(
  name: string,
  target: IRabbitMqTarget,
  targetPort: number,
  asked: boolean | undefined,
): boolean {
  const expected = target.proxyProtocol ?? false;
  if (expected && asked === false && targetPort === amqpPortOf(target)) {
    throw new ValidationError(
      `listener ${name}`,
      'proxyProtocol must be true, got false: the brokers close connections without it, since another listener asked for it',
    );
  }
  return asked ?? expected;
}

/** Check of the listener, filled up by that of the target. */
function checkOf(probe: HaproxyProbe, target: IListenerTarget, { check }: ListenerOptions): HaproxyCheck {
  return withDefaults(withDefaults({ probe }, target.check), check);
}

function amqpProbe({ managementPort, managementPath = '/' }: IRabbitMqTarget): HaproxyProbe {
  return managementPort === undefined
    ? { kind: 'tcp' }
    : { kind: 'tcp-and-http', port: managementPort, path: managementPath };
}

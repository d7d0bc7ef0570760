import { ITerraformDependable } from 'cdktf';
import { Connections } from '../core/connections/connections';
import { Port } from '../core/connections/port';
import { Listener } from '../core/listener';
import { ValidationError } from '../core/model/errors';
import { having } from '../core/model/option-kinds';
import { assertKind, assertOptions, defined, withDefaults } from '../core/model/options';
import { PortSpec } from '../core/model/service';
import { TopologyEnd, TopologyLink } from '../core/model/topology';
import { HaproxyCheck, HaproxyListenerConfig, MODE_DEFAULTS } from './config/haproxy-config';
import { HaproxyProbe } from './config/haproxy-probe';
import { ServerTls } from './config/haproxy-tls';
import { AmqpListenerOptions, ListenerOptions, TcpListenerOptions } from './listener-options';
import {
  amqpPortOf,
  heartbeatOf,
  IListenerTarget,
  IRabbitMqTarget,
  managementPortOf,
  TLS_PORTS,
} from '../core/listener-target';
import { OPTIONS } from './options.generated';

/** Servers that a proxy reaches behind a listener. */
export interface ListenerServers {
  readonly connections: Connections;
  readonly ports: readonly Port[];
}

const SERVERS = having('nodes', 'what has nodes, e.g. a RabbitMqCluster', true);

/** A port of a `HaproxyPair` and the servers behind it. Servers that are added later are balanced too. */
export class HaproxyListener {
  /**
   * Passes AMQP through as TCP.
   * By default the listener is named `amqp` and picks the node with the fewest connections.
   * By default a node lives while it accepts AMQP connections.
   * If the target has management pages, those must answer too, which finds a frozen node.
   * Clients speak TLS to the listener if the target has `tls.only`.
   */
  public static amqp(target: IRabbitMqTarget, options: AmqpListenerOptions = {}): HaproxyListener {
    assertOptions(`listener ${options.name ?? 'amqp'}`, options, OPTIONS.AmqpListenerOptions);
    assertKind('HaproxyListener.amqp', 'the target', SERVERS, target);
    const { heartbeatSeconds = heartbeatOf(target), cutsIdleConnections, proxyProtocol, ...common } = options;
    const name = common.name ?? 'amqp';
    const targetPort = common.targetPort ?? amqpPortOf(target);
    const probed = target.managementPort === undefined ? [] : [target.managementPort];
    const isAmqp = isAmqpPort(target, targetPort);
    const serverTls = serverTlsOf(name, targetPort === target.tls?.amqpPort ? target.tls : undefined, common);
    return new HaproxyListener(
      name,
      { named: common.port, byDefault: isAmqp && common.tls !== undefined ? TLS_PORTS.amqp : targetPort },
      'clients',
      target.ready,
      servers(target, [targetPort, ...probed]),
      (port) => ({
        ...shared(name, port, targetPort, target, { ...common, ...defined({ serverTls }) }),
        mode: 'tcp',
        check: withHttps(checkOf(amqpProbe(target), target, common), target),
        ...(heartbeatSeconds === 0 ? {} : { heartbeatSeconds }),
        ...defined({ cutsIdleConnections }),
        ...(sendsProxyProtocol(name, target, isAmqp, proxyProtocol) ? { proxyProtocol: true } : {}),
      }),
      () => {
        if (proxyProtocol === true) target.expectProxyProtocol?.();
      },
    );
  }

  /**
   * Serves AMQP over TLS, by default under the name `amqps` on port 5671. Is otherwise like `amqp`.
   * TLS passes through to the brokers, so they see the certificates of clients. With `tls`, it ends here.
   * @throws ValidationError when neither the target nor the listener has `tls`
   */
  public static amqps(target: IRabbitMqTarget, options: AmqpListenerOptions = {}): HaproxyListener {
    const name = options.name ?? 'amqps';
    assertOptions(`listener ${name}`, options, OPTIONS.AmqpListenerOptions);
    assertKind('HaproxyListener.amqps', 'the target', SERVERS, target);
    const targetPort =
      options.targetPort ??
      target.tls?.amqpPort ??
      (options.serverTls === undefined ? amqpPortOf(target) : TLS_PORTS.amqp);
    if (targetPort !== target.tls?.amqpPort && (options.tls ?? options.serverTls) === undefined) {
      throw new ValidationError(
        `listener ${name}`,
        `the brokers or the listener must speak TLS, got plain port ${targetPort}: give one of them the option tls`,
      );
    }
    return HaproxyListener.amqp(target, { ...options, name, targetPort });
  }

  /**
   * Serves the management pages and their HTTP API, under the name `management`.
   * By default the listener is not essential, since AMQP may work without the pages.
   * The floating address then stays even when no node answers here.
   * HTTPS of a target with `tls` passes through as TCP, unless the listener has `tls`.
   */
  public static management(target: IRabbitMqTarget, options: ListenerOptions = {}): HaproxyListener {
    const name = options.name ?? 'management';
    assertOptions(`listener ${name}`, options, OPTIONS.ListenerOptions);
    assertKind('HaproxyListener.management', 'the target', SERVERS, target);
    const targetPort = options.targetPort ?? managementPortOf(target);
    const served = speaksHttps(target, targetPort) ? target.tls : undefined;
    // The management port never asks for a client's certificate.
    const serverTls = serverTlsOf(name, served && { ...served, clientCertificates: 'none' }, options);
    const passes = serverTls !== undefined && options.tls === undefined;
    const settings = { ...(passes ? likeHttp(options) : options), ...defined({ serverTls }) };
    return new HaproxyListener(
      name,
      { named: options.port, byDefault: options.tls === undefined ? targetPort : TLS_PORTS.management },
      'operators',
      target.ready,
      servers(target, [targetPort]),
      (port) => ({
        essential: false,
        ...shared(name, port, targetPort, target, settings),
        mode: passes ? 'tcp' : 'http',
        // A node lives while its management pages answer.
        check: withHttps(
          checkOf({ kind: 'http', path: target.managementPath ?? '/' }, target, options),
          target,
        ),
      }),
    );
  }

  /**
   * Passes any protocol on TCP through, e.g. gRPC to the proxies of a `RocketMqCluster`.
   * A node lives while it accepts connections, unless the target or `options` have another check.
   */
  public static tcp(target: IListenerTarget, options: TcpListenerOptions): HaproxyListener {
    assertOptions('HaproxyListener.tcp', options, OPTIONS.TcpListenerOptions);
    const { name, targetPort } = options;
    assertKind('HaproxyListener.tcp', 'the target', SERVERS, target);
    // Proxies without a server for an essential listener do not serve, so they cannot come first.
    const comeAfter = options.essential === true ? undefined : target.comeAfter;
    return new HaproxyListener(
      name,
      { named: options.port, byDefault: targetPort },
      'clients',
      comeAfter === undefined ? target.ready : undefined,
      servers(target, [targetPort]),
      (port) => ({
        ...(comeAfter === undefined ? {} : { essential: false, opensFirst: true }),
        ...shared(name, port, targetPort, target, options),
        mode: 'tcp',
        check: withHttps(checkOf({ kind: 'tcp' }, target, options), target),
      }),
      undefined,
      comeAfter,
    );
  }

  /**
   * Serves one of a cluster's `listeners()` with options of your own. A pair also takes those as they are.
   * A listener to a leader is not essential, so that the floating address stays during a fail-over.
   * @throws ValidationError for another port where the servers advertise theirs
   */
  public static from(listener: Listener, options: ListenerOptions = {}): HaproxyListener {
    assertKind(
      'HaproxyListener.from',
      'the listener',
      having('reach', "one of a cluster's listeners()", true),
      listener,
    );
    const { name, port: targetPort, target, reach } = listener;
    assertOptions(`listener ${name}`, options, OPTIONS.ListenerOptions);
    if (reach === 'each' && (options.port ?? targetPort) !== targetPort) {
      throw new ValidationError(
        `listener ${name}`,
        `port must be ${targetPort}, which its server tells clients, got ${options.port}: leave it out`,
      );
    }
    const defaults = {
      name,
      targetPort,
      ...(reach === 'first' ? { balance: 'first' as const } : {}),
      ...(reach === 'leader' ? { essential: false } : {}),
      ...(listener.isTlsPort ? { serverTls: {} } : {}),
    };
    const all = withDefaults(defaults, options);
    const made =
      listener.protocol === 'amqp' ? HaproxyListener.amqp(target, all) : HaproxyListener.tcp(target, all);
    if (made.port === targetPort) made.#source = listener;
    return made;
  }

  /** Makes a listener from a full configuration, with fixed servers. */
  public static of(config: HaproxyListenerConfig): HaproxyListener {
    const ports = { named: config.port, byDefault: config.port };
    return new HaproxyListener(config.name, ports, 'clients', undefined, undefined, () => config);
  }

  /** Port of the proxy. A pair on shared machines may take another; see `HaproxyPair.endpoint`. */
  public readonly port: number;
  #source: Listener | undefined;

  private constructor(
    public readonly name: string,
    private readonly ports: { readonly named: number | undefined; readonly byDefault: number },
    /** Who needs to reach that port. */
    public readonly audience: PortSpec['audience'],
    /** Resource that must serve before the proxy is placed. */
    public readonly after: ITerraformDependable | undefined,
    /** The servers' firewall and the ports to open in it, if the target has connections. */
    public readonly servers: ListenerServers | undefined,
    private readonly produce: (port: number) => HaproxyListenerConfig,
    private readonly prepare: () => void = () => undefined,
    /** Makes the servers wait for the proxies, if they advertise this listener. */
    public readonly precede?: IListenerTarget['comeAfter'],
  ) {
    this.port = ports.named ?? ports.byDefault;
  }

  /** Returns a copy that listens on `port`, unless the options have named a port. */
  public withDefaultPort(port: number): HaproxyListener {
    const { name, audience, after, produce, prepare, precede } = this;
    const ports = { ...this.ports, byDefault: port };
    const copy = new HaproxyListener(name, ports, audience, after, this.servers, produce, prepare, precede);
    copy.#source = this.#source;
    return copy;
  }

  /**
   * Tells the brokers which protocol the proxy will send. Call it when placing a proxy.
   * @throws ValidationError when the brokers cannot take that protocol
   */
  public prepareTarget(): void {
    this.prepare();
  }

  /** Tells servers that advertise this listener the `address` of the proxies. */
  public advertise(address: string): void {
    this.#source?.advertise(address, this.port);
  }

  /**
   * Returns the configuration of the listener, with the target's current nodes.
   * @throws ValidationError when a backup node is none of the target's nodes
   */
  public config(): HaproxyListenerConfig {
    return this.produce(this.port);
  }

  /** Describes the links from `proxies` to the servers. Backup servers get a link of their own. */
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
  const { tls, serverTls } = options;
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
    ...defined({ balance, timeouts, maxConnections, essential, nodePorts: target.nodePorts, extraLines }),
    ...defined({ tls, serverTls }),
  };
}

/** Merges what is known of the servers' TLS: the listener's settings win over the target's. */
function serverTlsOf(
  name: string,
  served: ServerTls | undefined,
  options: ListenerOptions,
): ServerTls | undefined {
  assertOptions(`listener ${name}`, options.serverTls, OPTIONS.ServerTls, 'serverTls');
  if (served === undefined) return options.serverTls;
  const { authority, serverName, clientCertificates } = served;
  return withDefaults(defined({ authority, serverName, clientCertificates }), options.serverTls);
}

/** Gives a listener that passes HTTPS through as TCP the defaults of one for HTTP. */
function likeHttp(options: ListenerOptions): ListenerOptions {
  const { balance, maxConnections, idleSeconds } = MODE_DEFAULTS.http;
  const timeouts = withDefaults({ clientSeconds: idleSeconds, serverSeconds: idleSeconds }, options.timeouts);
  return { ...withDefaults({ balance, maxConnections }, options), timeouts };
}

function isAmqpPort(target: IRabbitMqTarget, port: number): boolean {
  return port === amqpPortOf(target) || port === target.tls?.amqpPort;
}

function speaksHttps(target: IRabbitMqTarget, port: number | undefined): boolean {
  const { tls } = target;
  if (tls === undefined) return false;
  return port === (tls.only ? managementPortOf(target) : (tls.managementPort ?? TLS_PORTS.management));
}

/** Makes a probe of the management port speak HTTPS where that port does. */
function withHttps(check: HaproxyCheck, target: IRabbitMqTarget): HaproxyCheck {
  const { probe } = check;
  if (probe?.kind !== 'http' && probe?.kind !== 'tcp-and-http') return check;
  return speaksHttps(target, probe.port) ? { ...check, probe: { ...probe, tls: probe.tls ?? true } } : check;
}

/** Decides whether to send the PROXY protocol. Other ports, e.g. MQTT's, have their own broker setting. */
function sendsProxyProtocol(
  name: string,
  target: IRabbitMqTarget,
  isAmqp: boolean,
  asked: boolean | undefined,
): boolean {
  const expected = target.proxyProtocol ?? false;
  if (expected && asked === false && isAmqp) {
    throw new ValidationError(
      `listener ${name}`,
      'proxyProtocol must be true, got false: the brokers close connections without it, since another listener asked for it',
    );
  }
  return asked ?? expected;
}

/** Merges the checks: the listener's settings win over the target's, and those over `probe`. */
function checkOf(probe: HaproxyProbe, target: IListenerTarget, { check }: ListenerOptions): HaproxyCheck {
  return withDefaults(withDefaults({ probe }, target.check), check);
}

function amqpProbe({ managementPort, managementPath = '/' }: IRabbitMqTarget): HaproxyProbe {
  return managementPort === undefined
    ? { kind: 'tcp' }
    : { kind: 'tcp-and-http', port: managementPort, path: managementPath };
}

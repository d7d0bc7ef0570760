import { ITerraformDependable } from 'cdktf';
import { Connections } from '../core/connections/connections';
import { Port } from '../core/connections/port';
import { Listener } from '../core/listener';
import {
  amqpPortOf,
  heartbeatOf,
  IListenerTarget,
  IRabbitMqTarget,
  managementPortOf,
  TLS_PORTS,
} from '../core/listener-target';
import { ValidationError } from '../core/model/errors';
import { PortSpec } from '../core/model/hosts/service';
import { TopologyEnd, TopologyLink } from '../core/model/hosts/topology';
import { HaproxyCheck, HaproxyProbe } from '../core/model/network/health-check';
import { defineKindByMember } from '../core/model/options/option-kinds';
import { assertKind, assertOptions, omitUndefined, withDefaults } from '../core/model/options/options';
import { HaproxyListenerConfig, MODE_DEFAULTS } from './config/haproxy-config';
import { ServerTls } from './config/haproxy-tls';
import { AmqpListenerOptions, ListenerOptions, TcpListenerOptions } from './listener-options';
import { OPTIONS } from './options.generated';

/** Servers that a proxy reaches behind a listener. */
export interface ListenerServers {
  readonly connections: Connections;
  readonly ports: readonly Port[];
}

const SERVERS = defineKindByMember('nodes', 'an object with nodes, e.g. a RabbitMqCluster', true);

/** A port of a `HaproxyPair` and the servers behind it. Servers that are added later are balanced too. */
export class HaproxyListener {
  /**
   * Forwards AMQP as TCP. By default the listener is named `amqp` and picks the node with the fewest
   * connections.
   *
   * A node is healthy while it accepts AMQP connections. If the target has a management UI, that must respond
   * too, which detects a frozen node. If the target has `tls.only`, clients must use TLS.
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
        ...buildCommonListenerConfig(name, port, targetPort, target, {
          ...common,
          ...omitUndefined({ serverTls }),
        }),
        mode: 'tcp',
        check: withHttps(checkOf(amqpProbe(target), target, common), target),
        ...(heartbeatSeconds === 0 ? {} : { heartbeatSeconds }),
        ...omitUndefined({ cutsIdleConnections }),
        ...(sendsProxyProtocol(name, target, targetPort, proxyProtocol) ? { proxyProtocol: true } : {}),
      }),
      () => {
        if (proxyProtocol === true) target.expectProxyProtocol?.();
      },
    );
  }

  /**
   * Like `amqp`, but over TLS, by default with the name `amqps` on port 5671. TLS passes through to the
   * brokers, so they see client certificates and EXTERNAL authentication works. With `tls`, the proxy
   * terminates it.
   *
   * If the brokers have no plain port, `amqp` uses TLS on port 5671 too, so use only one of the two.
   * @throws ValidationError if neither the target nor the listener has `tls`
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
        `the brokers or the listener must use TLS, got plain port ${targetPort}: ` +
          'set the option tls on one of them',
      );
    }
    return HaproxyListener.amqp(target, { ...options, name, targetPort });
  }

  /**
   * Forwards the management UI and HTTP API, with the name `management`. A node is healthy while its UI
   * responds. By default the listener is not essential, so the VIP stays even if no node responds here.
   *
   * HTTPS from a target with `tls` passes through as TCP, unless the listener has `tls`. While the brokers'
   * plain ports are open, set `targetPort: 15671` to forward HTTPS.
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
    const settings = { ...(passes ? likeHttp(options) : options), ...omitUndefined({ serverTls }) };
    return new HaproxyListener(
      name,
      { named: options.port, byDefault: options.tls === undefined ? targetPort : TLS_PORTS.management },
      'operators',
      target.ready,
      servers(target, [targetPort]),
      (port) => ({
        essential: false,
        ...buildCommonListenerConfig(name, port, targetPort, target, settings),
        mode: passes ? 'tcp' : 'http',
        // A node is healthy while its management UI responds.
        check: withHttps(
          checkOf({ kind: 'http', path: target.managementPath ?? '/' }, target, options),
          target,
        ),
      }),
    );
  }

  /**
   * Forwards any TCP protocol, e.g. gRPC to the proxies of a `RocketMqCluster`. A node is healthy while it
   * accepts connections, unless the target or `options` have another check.
   */
  public static tcp(target: IListenerTarget, options: TcpListenerOptions): HaproxyListener {
    assertOptions('HaproxyListener.tcp', options, OPTIONS.TcpListenerOptions);
    const { name, targetPort } = options;
    assertKind('HaproxyListener.tcp', 'the target', SERVERS, target);
    // Proxies are unhealthy while an essential listener has no server, so they cannot be deployed first.
    const comeAfter = options.essential === true ? undefined : target.comeAfter;
    return new HaproxyListener(
      name,
      { named: options.port, byDefault: targetPort },
      'clients',
      comeAfter === undefined ? target.ready : undefined,
      servers(target, [targetPort]),
      (port) => ({
        ...(comeAfter === undefined ? {} : { essential: false, opensFirst: true }),
        ...buildCommonListenerConfig(name, port, targetPort, target, options),
        mode: 'tcp',
        check: withHttps(checkOf({ kind: 'tcp' }, target, options), target),
      }),
      undefined,
      comeAfter,
    );
  }

  /**
   * Wraps one of a cluster's `listeners()` with your own options. A pair also accepts those listeners
   * directly. A listener for a leader is not essential, so that the VIP stays during a failover.
   * @throws ValidationError if the port differs from the one that the servers advertise
   */
  public static from(listener: Listener, options: ListenerOptions = {}): HaproxyListener {
    assertKind(
      'HaproxyListener.from',
      'the listener',
      defineKindByMember('reach', "one of a cluster's listeners()", true),
      listener,
    );
    const { name, port: targetPort, target, reach } = listener;
    assertOptions(`listener ${name}`, options, OPTIONS.ListenerOptions);
    if (reach === 'each' && (options.port ?? targetPort) !== targetPort) {
      throw new ValidationError(
        `listener ${name}`,
        `port must be ${targetPort}, which its server advertises to clients, got ${options.port}: ` +
          'remove the option',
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

  /** Creates a listener from a full configuration, with a fixed list of servers. */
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
    /** Who needs to reach that port. @internal */
    public readonly audience: PortSpec['audience'],
    /** The resource that must be ready before the proxies are deployed. @internal */
    public readonly after: ITerraformDependable | undefined,
    /** The servers' firewall and the ports to open in it, if the target has connections. @internal */
    public readonly servers: ListenerServers | undefined,
    private readonly produce: (port: number) => HaproxyListenerConfig,
    private readonly prepare: () => void = () => undefined,
    /** Makes the servers wait for the proxies, if they advertise this listener. @internal */
    public readonly precede?: IListenerTarget['comeAfter'],
  ) {
    this.port = ports.named ?? ports.byDefault;
  }

  /** Returns a copy that listens on `port`, unless the options have named a port. @internal */
  public withDefaultPort(port: number): HaproxyListener {
    const { name, audience, after, produce, prepare, precede } = this;
    const ports = { ...this.ports, byDefault: port };
    const copy = new HaproxyListener(name, ports, audience, after, this.servers, produce, prepare, precede);
    copy.#source = this.#source;
    return copy;
  }

  /**
   * Configures the brokers for the protocol that the proxy will send. Call it when placing a proxy.
   * @throws ValidationError if the brokers cannot accept that protocol
   * @internal
   */
  public prepareTarget(): void {
    this.prepare();
  }

  /** Makes the servers that advertise this listener use the proxies' `address`. @internal */
  public advertise(address: string): void {
    this.#source?.advertise(address, this.port);
  }

  /**
   * Returns the listener's configuration, with the target's current nodes.
   * @throws ValidationError if a backup node is not one of the target's nodes
   * @internal
   */
  public config(): HaproxyListenerConfig {
    return this.produce(this.port);
  }

  /** Describes the links from `proxies` to the servers. Backup servers get a link of their own. @internal */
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

function buildCommonListenerConfig(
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
    ...omitUndefined({
      balance,
      timeouts,
      maxConnections,
      essential,
      nodePorts: target.nodePorts,
      extraLines,
    }),
    ...omitUndefined({ tls, serverTls }),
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
  return withDefaults(omitUndefined({ authority, serverName, clientCertificates }), options.serverTls);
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
  port: number,
  asked: boolean | undefined,
): boolean {
  // An image of the user's own may have the plugin's setting.
  if (target.rejectsProxyProtocolOn?.(port) === true) return asked === true;
  const expected = target.proxyProtocol ?? false;
  if (expected && asked === false && isAmqpPort(target, port)) {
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

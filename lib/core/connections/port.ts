import { ErrorSubject, ValidationError } from '../model/errors';
import { PortSpec } from '../model/hosts/service';
import { assertInteger } from '../model/options/values';

/**
 * A port, a range of ports, or a protocol without ports.
 *
 * The named ports are the defaults. A cluster exposes the ports that it actually uses, e.g.
 * `cluster.clientPort`.
 */
export class Port {
  /** AMQP 0-9-1 and 1.0: 5672. */
  public static readonly amqp = Port.tcp(5672);
  /** AMQP over TLS: 5671. */
  public static readonly amqps = Port.tcp(5671);
  /** RabbitMQ's stream protocol: 5552. */
  public static readonly stream = Port.tcp(5552);
  /** RabbitMQ's stream protocol over TLS: 5551. */
  public static readonly streamTls = Port.tcp(5551);
  /** MQTT: 1883. */
  public static readonly mqtt = Port.tcp(1883);
  /** MQTT over TLS: 8883. */
  public static readonly mqtts = Port.tcp(8883);
  /** STOMP: 61613. */
  public static readonly stomp = Port.tcp(61_613);
  /** MQTT over WebSockets: 15675. */
  public static readonly webMqtt = Port.tcp(15_675);
  /** STOMP over WebSockets: 15674. */
  public static readonly webStomp = Port.tcp(15_674);
  /** Management UI and HTTP API: 15672. */
  public static readonly management = Port.tcp(15_672);
  /** Metrics for Prometheus: 15692. */
  public static readonly prometheus = Port.tcp(15_692);
  /** Kafka's listener for clients: 9092. */
  public static readonly kafka = Port.tcp(9092);
  /** RocketMQ's proxy, for gRPC clients: 8081. */
  public static readonly rocketMqGrpc = Port.tcp(8081);
  /** RocketMQ's proxy, for remoting clients: 8080. */
  public static readonly rocketMqRemoting = Port.tcp(8080);
  /** RocketMQ's name server: 9876. */
  public static readonly rocketMqNameServer = Port.tcp(9876);
  /** Valkey: 6379. */
  public static readonly valkey = Port.tcp(6379);
  /** Valkey over TLS: 6380. */
  public static readonly valkeyTls = Port.tcp(6380);
  /** Valkey's sentinel: 26379. */
  public static readonly sentinel = Port.tcp(26_379);
  /** Valkey's sentinel over TLS: 26380. */
  public static readonly sentinelTls = Port.tcp(26_380);
  /** ZooKeeper's port for clients: 2181. */
  public static readonly zooKeeper = Port.tcp(2181);
  /** Remote shell: 22. */
  public static readonly ssh = Port.tcp(22);
  /** VRRP, which is IP protocol 112 and has no port numbers. */
  public static readonly vrrp = new Port('vrrp', 0, 0);

  /** @throws ValidationError unless `port` is 1 to 65535 */
  public static tcp(port: number): Port {
    return Port.tcpRange(port, port);
  }

  /**
   * The TCP ports `from` to `to`, both inclusive.
   * @throws ValidationError unless 1 <= from <= to <= 65535
   */
  public static tcpRange(from: number, to: number): Port {
    return Port.createValidated('tcp', from, to);
  }

  /** @throws ValidationError unless `port` is 1 to 65535 */
  public static udp(port: number): Port {
    return Port.createValidated('udp', port, port);
  }

  /** Converts a port that a service declares. */
  public static of(spec: PortSpec): Port {
    return spec.protocol === 'vrrp' ? Port.vrrp : Port.createValidated(spec.protocol, spec.from, spec.to);
  }

  private static createValidated(protocol: 'tcp' | 'udp', from: number, to: number): Port {
    const subject: ErrorSubject = 'Port';
    for (const port of [from, to]) assertInteger(subject, 'port', port, 1, 65_535);
    if (from > to) {
      throw new ValidationError(subject, `a port range must be ascending, got ${from} to ${to}: swap them`);
    }
    return new Port(protocol, from, to);
  }

  private constructor(
    public readonly protocol: 'tcp' | 'udp' | 'vrrp',
    /** First port; 0 for VRRP. */
    public readonly from: number,
    /** Last port, inclusive; 0 for VRRP. */
    public readonly to: number,
  ) {}

  /** Returns a short, unique string for construct ids, e.g. `tcp-5672`, `tcp-35672-35682` or `vrrp`. */
  public toString(): string {
    if (this.protocol === 'vrrp') return 'vrrp';
    return `${this.protocol}-${this.from}${this.to === this.from ? '' : `-${this.to}`}`;
  }
}

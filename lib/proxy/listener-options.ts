import { HaproxyBalance, HaproxyCheck, HaproxyTimeouts } from './config/haproxy-config';
import { ListenerTls, ServerTls } from './config/haproxy-tls';

/** Options of any listener. Defaults are those of `HaproxyListenerConfig` unless said otherwise. */
export interface ListenerOptions {
  /** @default 'amqp', 'amqps' or 'management' */
  readonly name?: string;
  /**
   * Port of the proxy.
   * @default the port of the brokers; with `tls`, 5671 for their AMQP and 15671 for their management pages.
   *   Where groups share machines, 1000 above the port of the brokers.
   */
  readonly port?: number;
  /** Port of the brokers. @default the target's port for this protocol */
  readonly targetPort?: number;
  readonly balance?: HaproxyBalance;
  /** Names of nodes that get connections only while no other node lives. @default `backup` of the target */
  readonly backup?: readonly string[];
  readonly check?: HaproxyCheck;
  /** Ends the TLS of clients on the proxy. @default bytes pass through as they are, with TLS or without */
  readonly tls?: ListenerTls;
  /** Says that `targetPort` speaks TLS. @default as the target's `tls` says for AMQP and management */
  readonly serverTls?: ServerTls;
  readonly timeouts?: HaproxyTimeouts;
  readonly maxConnections?: number;
  readonly essential?: boolean;
  readonly extraLines?: readonly string[];
}

/** Options of an AMQP listener. */
export interface AmqpListenerOptions extends ListenerOptions {
  /**
   * Heartbeat that brokers and clients agree on; 0 where they use none.
   * @default `heartbeatSeconds` of the target
   */
  readonly heartbeatSeconds?: number;
  /** Allows a time-out that cuts idle connections. @default false */
  readonly cutsIdleConnections?: boolean;
  /**
   * Tells the brokers the addresses of their clients, by version 2 of the PROXY protocol.
   * A `RabbitMqCluster` then closes every AMQP connection without the protocol.
   * Clients, shovels and federation must therefore go through a proxy that sends it.
   * A change restarts the brokers. Configure brokers that run elsewhere yourself.
   * @default `proxyProtocol` of the target
   */
  readonly proxyProtocol?: boolean;
}

/** Options of a listener for any protocol on TCP. */
export interface TcpListenerOptions extends ListenerOptions {
  readonly name: string;
  /** Port of the target. */
  readonly targetPort: number;
}

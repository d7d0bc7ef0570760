import { IConnectable } from '../../core/connections/connections';
import { ISecret } from '../../core/model/secrets/secret';
import { ServedTls } from '../../core/model/tls/tls';
import { BindingOptions } from '../declarations/binding';
import { Declarations } from '../declarations/declarations';
import { RabbitMqPlugin } from '../service/plugins';
import { RabbitMqVersion } from '../versions/version';
import { LinkGraph } from './link-graph';
import { OfferedTls } from './link-tls';

/** Brokers that a link can connect to. */
export interface IReachableCluster extends IConnectable {
  /** Name by which federation recognises the cluster. */
  readonly clusterName: string;
  readonly nodes: readonly { readonly name: string; readonly address: string }[];
  readonly amqpPort: number;
  /** TLS of the brokers, which links follow. @default none */
  readonly tls?: ServedTls | undefined;
  /** Whether every AMQP connection must begin with the PROXY protocol, which no link sends. @default false */
  readonly proxyProtocol?: boolean;
}

/** A cluster of this app as the other end of a link. */
export interface ILinkedCluster extends IReachableCluster {
  readonly node: { readonly path: string };
  readonly version: RabbitMqVersion;
  readonly administratorName: string;
  readonly administratorPassword: ISecret;
  /** Declarations that links are checked against. */
  readonly declarations: Declarations;
  /** @internal */
  readonly linkGraph: LinkGraph;
  /** Whether each node has its own messages. It then matters which node a link reaches. @default false */
  readonly independentStores?: boolean;
  addPlugin(plugin: RabbitMqPlugin): void;
  /** Declares the destination of `binding` as a queue, binds it, and lets `reader` consume. @internal */
  declareShovelQueue(binding: BindingOptions & { readonly vhost: string }, reader: string | undefined): void;
}

/** A cluster that this library does not run, as the other end of a link. Synth cannot check what it has. */
export interface IExistingCluster extends IReachableCluster {
  /** Returns the password of `user`, or undefined if this app does not know it. */
  passwordOf(user: string): ISecret | undefined;
  /** Returns whether the brokers are known to have `plugin` enabled. */
  hasPlugin(plugin: RabbitMqPlugin): boolean;
}

/** A HAProxy pair, or anything else that has an address for a named listener. */
export interface ILinkGateway extends IConnectable {
  /** `address:port` of a listener. */
  endpoint(listenerName: string): string;
  /** All such endpoints, where there are several. A link picks one at each attempt. */
  endpoints?(listenerName: string): readonly string[];
  /**
   * Returns the TLS settings of a listener, or undefined for a plain listener. Without this method,
   * the listener passes the brokers' `amqpPort` through.
   */
  listenerTls?(listenerName: string): OfferedTls | undefined;
}

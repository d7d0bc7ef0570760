import { ITerraformDependable } from 'cdktf';
import { Connections } from './connections/connections';
import { ErrorSubject, ValidationError } from './model/errors';
import { HostAlias } from './model/host';
import { has, kindOf } from './model/option-kinds';
import { ClientPort } from './model/product';
import { isUnresolved } from './model/unresolved';

/** The servers behind a listener. */
export interface ListenerTarget {
  readonly nodes: readonly HostAlias[];
  readonly ready: ITerraformDependable;
  readonly connections: Connections;
  /** Makes the servers wait for their front end. @default the front end waits for `ready` */
  readonly comeAfter?: (frontEnd: ITerraformDependable) => void;
}

/** A port of a cluster as every front end takes it. By default the front end listens on the same number. */
export interface Listener extends Pick<ClientPort, 'name' | 'port' | 'reach' | 'protocol'> {
  readonly target: ListenerTarget;
  /** Whether this is the servers' own port for TLS. */
  readonly isTlsPort: boolean;
  /**
   * Tells the servers the front end's address, if they pass it on. An address in the code wins.
   * @param port port of the front end; by default that of the servers
   */
  advertise(address: string, port?: number): void;
}

/** Takes the connections of clients in the place of servers, e.g. a `HaproxyPair` or a load balancer. */
export interface IFrontEnd {
  /** Returns `address:port` of a listener. */
  endpoint(listenerName: string): string;
  /** Tells whether clients of a listener must speak TLS. @default as the servers do */
  usesTls?(listenerName: string): boolean;
}

const HOST_AND_PORT = /^(?:[\w.-]+|\[[\da-f:]+\]):\d{1,5}$/i;

/** Tells a listener of a cluster from one that a kind of front end has made. */
export function isListener(value: unknown): value is Listener {
  return has(value, 'reach');
}

/**
 * Returns the `address:port` at which clients reach the listener `name`.
 * @throws ValidationError for anything but a front end or `host:port`
 */
export function endpointAt(subject: ErrorSubject, front: IFrontEnd | string, name: string): string {
  if (typeof front === 'object' && has(front, 'endpoint') && typeof front.endpoint === 'function')
    return front.endpoint(name);
  if (typeof front === 'string' && (HOST_AND_PORT.test(front) || isUnresolved(front))) return front;
  throw new ValidationError(
    subject,
    `the front end must be a pair of proxies, a load balancer or host:port, got ${kindOf(front)} that is none: ` +
      'leave it out to reach the hosts themselves',
  );
}

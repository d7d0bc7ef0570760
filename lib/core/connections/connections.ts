import { ValidationError } from '../model/errors';
import { Peer } from './peer';
import { Port } from './port';

/** A firewall around hosts. */
export interface ISecurityGroup {
  readonly securityGroupId: string;
  /** Allows `peer` to reach `port` on the members. Duplicate rules are merged. */
  addIngress(peer: Peer, port: Port, description?: string): void;
}

/** Anything with firewall rules, such as a cluster, a HAProxy pair or a security group. */
export interface IConnectable {
  readonly connections: Connections;
}

/**
 * Controls network access, e.g. `cluster.connections.allowFrom(app, Port.amqp)`.
 *
 * A platform without firewalls, such as Docker, has no security groups. Everything on its network is
 * reachable, and these methods have no effect.
 */
export class Connections implements IConnectable {
  /**
   * @param defaultPorts returns the ports that clients use; omit it if there are none
   */
  public constructor(
    private readonly groups: readonly ISecurityGroup[],
    private readonly defaultPorts?: () => readonly Port[],
  ) {}

  /** Returns itself, so that `Connections` can be passed as an `IConnectable`. */
  public get connections(): this {
    return this;
  }

  /** The firewalls around the hosts. Empty on a platform without firewalls. */
  public get securityGroups(): readonly ISecurityGroup[] {
    return [...this.groups];
  }

  /** Lets `other` reach `port`. */
  public allowFrom(other: IConnectable | Peer, port: Port, description?: string): void {
    const peers =
      other instanceof Peer
        ? [other]
        : other.connections.securityGroups.map(({ securityGroupId }) => Peer.securityGroup(securityGroupId));
    for (const group of this.groups) {
      for (const peer of peers) group.addIngress(peer, port, description);
    }
  }

  /**
   * Allows `other` to reach every client port that the hosts have at the time of the call.
   * @throws ValidationError if the firewall does not belong to a cluster or HAProxy pair
   */
  public allowDefaultPortFrom(other: IConnectable | Peer, description?: string): void {
    if (this.defaultPorts === undefined)
      throw new ValidationError(
        'allowDefaultPortFrom',
        'these connections have no default port: use allowFrom',
      );
    for (const port of this.defaultPorts()) this.allowFrom(other, port, description);
  }

  /** Lets the hosts reach each other's `port`. */
  public allowInternally(port: Port, description?: string): void {
    this.allowFrom(this, port, description);
  }
}

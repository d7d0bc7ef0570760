import { ITerraformDependable } from 'cdktf';

/** A part of a network in one zone. */
export interface IVswitch {
  readonly vswitchId: string;
  /** e.g. `cn-hangzhou-h`. */
  readonly zone: string;
  /** IPv4 network, e.g. `10.0.1.0/24`. */
  readonly cidr: string;
  /**
   * The resource that provides internet access. Hosts that need the internet at boot depend on it.
   * @default none is created here
   */
  readonly egress?: ITerraformDependable;
}

/** A VPC and its vSwitches. */
export interface INetwork {
  readonly vpcId: string;
  /** IPv4 network, e.g. `10.0.0.0/16`. */
  readonly cidr: string;
  readonly vswitches: readonly IVswitch[];
  /** The table for routes to other networks. Only a `NetworkPeering` needs it. @default not known */
  readonly routeTableId?: string;
}

import { Construct } from 'constructs';
import { LoadBalancer, LoadBalancerProps } from '../../alicloud/load-balancer/load-balancer';
import {
  NetworkLoadBalancer,
  NetworkLoadBalancerProps,
} from '../../alicloud/load-balancer/network-load-balancer';
import { HaproxyPair } from '../../proxy/haproxy-pair';
import { HaproxyPairProps } from '../../proxy/haproxy-pair-props';

/** Creates the front end of a cluster, for each value of the setting `frontEnd`. */
export interface FrontEnds {
  readonly slb: (scope: Construct, props: LoadBalancerProps) => LoadBalancer;
  readonly nlb: (scope: Construct, props: NetworkLoadBalancerProps) => NetworkLoadBalancer;
  readonly 'haproxy-keepalived': (scope: Construct, props: HaproxyPairProps) => HaproxyPair;
}

/** The default front ends, which take all their props from the settings. */
export const PLAIN_FRONT_ENDS: FrontEnds = {
  slb: (scope, props) => new LoadBalancer(scope, 'load-balancer', props),
  nlb: (scope, props) => new NetworkLoadBalancer(scope, 'load-balancer', props),
  'haproxy-keepalived': (scope, props) => new HaproxyPair(scope, 'proxy', props),
};

import { Construct } from 'constructs';
import { EcsPlatform } from '../alicloud/ecs-platform';
import { LoadBalancer, LoadBalancerProps } from '../alicloud/load-balancer';
import { LoadBalancerListener } from '../alicloud/load-balancer-listener';
import { Network } from '../alicloud/network';
import { NetworkLoadBalancer, NetworkLoadBalancerProps } from '../alicloud/network-load-balancer';
import { PrivateDns } from '../alicloud/private-dns';
import { Peer } from '../core/connections/peer';
import { Listener } from '../core/listener';
import { ValidationError } from '../core/model/errors';
import { kindOf } from './settings';
import { EnvironmentSettings } from './settings-schema';
import { FrontEnd, Site, SiteListeners, SiteNames } from './site';
import { SiteMachines } from './site-machines';

type BalancerProps = LoadBalancerProps<LoadBalancerListener | Listener> &
  NetworkLoadBalancerProps<LoadBalancerListener | Listener>;

type Target = { readonly address: string } | { readonly name: string };

/** The place of one cluster on Alibaba Cloud. */
export class EcsSite extends Site<EcsPlatform> {
  public readonly network: Network;

  public constructor(
    scope: Construct,
    private readonly machines: SiteMachines,
    settings: EnvironmentSettings,
    names: SiteNames,
  ) {
    super(scope, machines.platform, settings, names);
    this.network = machines.network;
  }

  /** Creates a network and machines for the one cluster that `settings` describe. */
  public static alone(scope: Construct, settings: EnvironmentSettings, name: string, idPrefix = ''): EcsSite {
    const kind = kindOf(settings.architecture);
    const machines = new SiteMachines(scope, settings, { name, idPrefix, brokers: { [kind]: settings } });
    return new EcsSite(scope, machines, settings, { name, brokersName: `${name}-${kind}`, idPrefix });
  }

  public override another(scope: Construct, settings: EnvironmentSettings, names: SiteNames): Site {
    return new EcsSite(scope, this.machines, settings, names);
  }

  public override createFrontEnd(listeners: SiteListeners): FrontEnd {
    const host = this.createNames(listeners, this.createBalancer(listeners));
    return { host, endpoint: (port) => `${host}:${port}` };
  }

  public override nameHosts(nodes: SiteListeners['nodes']): PrivateDns | undefined {
    const dns = this.machines.names();
    dns?.addHosts(nodes);
    return dns;
  }

  /** Creates the front end, and returns its address or its name in the cloud. */
  private createBalancer(listeners: SiteListeners): Target {
    switch (this.settings.frontEnd) {
      case 'slb': {
        const [address = ''] = Object.values(this.balancerAddresses());
        const props = { ...this.balancerProps(listeners), address };
        return { address: new LoadBalancer(this.scope, 'load-balancer', props).address };
      }
      case 'nlb': {
        const props = { ...this.balancerProps(listeners), addresses: this.balancerAddresses() };
        return { name: new NetworkLoadBalancer(this.scope, 'load-balancer', props).dnsName };
      }
      case 'haproxy-keepalived':
        return { address: this.createPair(listeners).host };
      case 'none':
        throw new ValidationError(this.props.name, 'these brokers need a frontEnd, got none: name another');
    }
  }

  private balancerAddresses(): Readonly<Record<string, string>> {
    return this.platform.reserveBalancerAddresses(this.brokersName);
  }

  /** Host for clients, by a private name where there is a zone for it. */
  private createNames(listeners: SiteListeners, frontEnd: Target): string {
    const { alias = listeners.alias } = this.props;
    const dns = this.nameHosts(listeners.nodes);
    if (dns === undefined) return 'name' in frontEnd ? frontEnd.name : frontEnd.address;
    return 'name' in frontEnd ? dns.addAlias(alias, frontEnd.name) : dns.addRecord(alias, frontEnd.address);
  }

  private balancerProps({ balancer }: SiteListeners): BalancerProps {
    const { settings } = this;
    return {
      network: this.network,
      servers: this.platform,
      name: this.props.name,
      allowFrom: settings.clients.map((cidr) => Peer.ipv4(cidr)),
      listeners: balancer?.() ?? [],
      deletionProtection: settings.deletionProtection,
      tags: settings.tags,
    };
  }
}

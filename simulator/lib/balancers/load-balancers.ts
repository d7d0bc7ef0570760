import { MachineNetwork } from '../machines/network';
import { AlicloudProvider } from '../provider/provider';
import { Renewal } from '../renewal';
import { Balancer } from './balancer';
import { BalancerContainer } from './balancer-container';
import { classicLoadBalancers } from './classic-load-balancers';
import { renderConfiguration } from './haproxy-configuration';
import { networkLoadBalancers } from './network-load-balancers';

/** Resource types that affect the load balancers' configuration. */
const CHANGING = /^alicloud_(?:slb|nlb)_|^alicloud_security_group_rule$/;

/** The load balancers of the cloud, each in a container that carries its traffic to the machines. */
export class LoadBalancers {
  private readonly containers = new Map<string, BalancerContainer>();
  private readonly renewal = new Renewal(() => this.renewAll());

  /** @param image of the containers, with HAProxy and `ip` */
  public constructor(
    private readonly network: MachineNetwork,
    private readonly provider: AlicloudProvider,
    private readonly image: string,
  ) {}

  /** Those with a private address: the internet is not simulated. */
  public get all(): readonly Balancer[] {
    return [...classicLoadBalancers(this.provider), ...networkLoadBalancers(this.provider)].filter(
      ({ addresses }) => addresses.every((address) => this.network.has(address)),
    );
  }

  /**
   * Applies the cloud's latest change to a resource of this type.
   * @throws Error when a load balancer cannot be started
   */
  public async follow(type: string): Promise<void> {
    if (CHANGING.test(type)) await this.renew();
  }

  /** Brings all of them to what the cloud says by now. @throws Error when one cannot be started */
  public renew(): Promise<void> {
    return this.renewal.request();
  }

  private async renewAll(): Promise<void> {
    const balancers = this.all;
    const ids = balancers.map(({ id }) => id);
    for (const [id, container] of this.containers) {
      if (ids.includes(id)) continue;
      this.containers.delete(id);
      await container.remove();
    }
    for (const balancer of balancers) await this.provide(balancer);
  }

  private async provide(balancer: Balancer): Promise<void> {
    const configuration = renderConfiguration(balancer, this.network.gateway);
    const known = this.containers.get(balancer.id);
    // A network load balancer can get another zone, and an address there.
    if (known?.addresses.join() === balancer.addresses.join()) {
      await known.configure(configuration);
      return;
    }
    const started = await BalancerContainer.start(this.network, this.image, balancer, configuration);
    this.containers.set(balancer.id, started);
  }
}

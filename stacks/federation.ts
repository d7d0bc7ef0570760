import { RabbitMqCluster } from 'cdktf-brokers';
import { addFederationLinks } from 'cdktf-brokers/environments';
import { Construct } from 'constructs';
import { SitesStack, SitesStackProps } from './sites';

/** Configures the stack with a federation. */
export interface FederationStackProps extends SitesStackProps {
  /** Two or three. @default `north`, `south` and `west` */
  readonly sites?: readonly string[];
}

/**
 * Sites that are all active. Events published at one site reach all of them, and jobs go to a site with a
 * waiting consumer.
 */
export class FederationStack extends SitesStack {
  /** Clusters by the name of their site. */
  public readonly sites: ReadonlyMap<string, RabbitMqCluster>;

  public constructor(scope: Construct, id: string, props: FederationStackProps) {
    super(scope, id, props);
    const { sites = ['north', 'south', 'west'], reconnectDelaySeconds = 5 } = props;
    this.sites = new Map(sites.map((name) => [name, this.addSite(name)]));
    const clusters = Object.fromEntries(this.sites);
    addFederationLinks(this, { clusters, exchange: 'events', queue: 'jobs', reconnectDelaySeconds });
  }
}

import { createShovelSites, ShovelSites } from 'cdktf-brokers/environments';
import { Construct } from 'constructs';
import { SitesStack, SitesStackProps } from './sites';

/** Configures the stack with shovels. */
export interface ShovelStackProps extends SitesStackProps {
  /** Queues with a dynamic shovel each. @default one named `orders` */
  readonly queues?: readonly string[];
  /** Queues with a static shovel each. @default none */
  readonly staticQueues?: readonly string[];
}

/** Two clusters: messages published at the near one are moved to the queues of the far one. */
export class ShovelStack extends SitesStack {
  public readonly sites: ShovelSites;

  public constructor(scope: Construct, id: string, props: ShovelStackProps) {
    super(scope, id, props);
    const { queues = ['orders'], staticQueues = [], reconnectDelaySeconds = 5 } = props;
    this.sites = createShovelSites(this, {
      near: this.site('near'),
      far: this.site('far'),
      queues,
      staticQueues,
      reconnectDelaySeconds,
    });
    this.describe('near', this.sites.near);
    this.describe('far', this.sites.far);
  }
}

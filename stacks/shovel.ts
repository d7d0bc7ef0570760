import { RabbitMqCluster } from 'cdktf-brokers';
import { addShovelLinks } from 'cdktf-brokers/environments';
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
  public readonly sites: Readonly<Record<'near' | 'far', RabbitMqCluster>>;

  public constructor(scope: Construct, id: string, props: ShovelStackProps) {
    super(scope, id, props);
    const { queues = ['orders'], staticQueues = [], reconnectDelaySeconds = 5 } = props;
    this.sites = { near: this.addSite('near'), far: this.addSite('far') };
    addShovelLinks(this, { ...this.sites, queues, staticQueues, reconnectDelaySeconds });
  }
}

import { TerraformOutput, TerraformStack } from 'cdktf';
import { DockerPlatform, HaproxyPair, Monitoring, RabbitMqCluster } from 'cdktf-brokers';
import { Construct } from 'constructs';
import { publishOnLoopback } from './loopback';

/** Configures the stack with monitoring. */
export interface MonitoringStackProps {
  /** @default a free one */
  readonly subnet?: string;
  /** Prefix of all host names. @default 'watched-' */
  readonly prefix?: string;
  /** Memory of each broker. @default 2048 */
  readonly memoryMiB?: number;
  /** Ports of 127.0.0.1 for those of the stack. @default only the addresses of the Docker network */
  readonly published?: Readonly<Record<'amqp' | 'management' | 'pages', number>>;
}

/** RabbitMQ behind a pair of proxies, and the host that watches both, on the local Docker engine. */
export class MonitoringStack extends TerraformStack {
  public constructor(
    scope: Construct,
    id: string,
    { subnet, prefix = 'watched-', memoryMiB = 2048, published }: MonitoringStackProps = {},
  ) {
    super(scope, id);
    const platform = new DockerPlatform(this, 'docker', {
      networkName: `${prefix}brokers`,
      removalPolicy: 'delete',
      ...(subnet === undefined ? {} : { subnet }),
    });

    const orders = new RabbitMqCluster(this, 'orders', {
      platform,
      name: `${prefix}orders`,
      memoryMiB,
    });
    orders.addQueue('incoming', { alarm: { backlog: 10_000 } });
    const front = new HaproxyPair(this, 'front', {
      platform,
      name: `${prefix}front`,
      listeners: orders.listeners(),
    });

    // Add receivers as `notify`, e.g. `[Notify.dingTalk({ url: Secret.fromVariable(this, 'robot_url') })]`.
    const monitoring = new Monitoring(this, 'monitoring', { platform, name: `${prefix}monitoring` });
    monitoring.watch(orders, front);

    if (published !== undefined) {
      const { amqp, management, pages } = published;
      this.output('published', {
        ...publishOnLoopback(platform, front, { amqp }),
        ...publishOnLoopback(platform, orders, { management }),
        ...publishOnLoopback(platform, monitoring, { pages }),
      });
    }
    this.output('amqp_endpoint', front.endpoint('amqp'));
    this.output('management_urls', orders.managementUrls);
    this.output('administrator_name', orders.administratorName);
    this.output('administrator_password', orders.administratorPassword.value, true);
    this.output('overview_url', monitoring.overviewUrl);
    this.output('dashboard_url', monitoring.dashboardUrl);
    this.output('monitoring_password', monitoring.administratorPassword.value, true);
  }

  private output(name: string, value: unknown, sensitive = false): void {
    new TerraformOutput(this, name, { value, sensitive, staticId: true });
  }
}

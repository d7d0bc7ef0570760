import { App, TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import * as alicloud from '../../lib/alicloud';
import { preparedApp } from '../prepared-app';
import { Resources } from './synthesis';

export const ZONES = ['cn-hangzhou-h', 'cn-hangzhou-i', 'cn-hangzhou-j'];
const machineImage = alicloud.MachineImage.of('debian_13_x64_20G_alibase_20260815.vhd', 'debian-13');
const machine = { instanceType: 'ecs.g8i.8xlarge' };
const KINDS = ['rabbitmq', 'kafka', 'rocketmq', 'zookeeper', 'valkey', 'monitoring'];

/** Both platforms on ECS, with machines for every product. */
export const PLATFORMS = {
  EcsPlatform: (scope: Construct, network: alicloud.INetwork, props: object = {}): alicloud.EcsPlatform =>
    new alicloud.EcsPlatform(scope, 'ecs', {
      network,
      machineImage,
      machines: {
        ...Object.fromEntries(KINDS.map((kind) => [kind, machine])),
        proxy: { ...machine, zoneSpread: 1 },
      },
      ...props,
    }),
  SharedEcsPlatform: (
    scope: Construct,
    network: alicloud.INetwork,
    props: object = {},
  ): alicloud.SharedEcsPlatform =>
    new alicloud.SharedEcsPlatform(scope, 'ecs', { network, machineImage, machines: machine, ...props }),
};

interface Synthesised {
  readonly resource?: Readonly<Record<string, Resources>>;
  readonly moved?: readonly { readonly from: string; readonly to: string }[];
}

/** An app with a network stack, a broker stack and two application stacks. */
export class SeveralStacks {
  public readonly app = new App();
  public readonly base = this.addStack('base');
  public readonly brokers = this.addStack('brokers');
  public readonly shop = this.addStack('shop');
  public readonly billing = this.addStack('billing');
  public readonly network = new alicloud.Network(this.base, 'network', { cidr: '10.0.0.0/16', zones: ZONES });
  private texts: Readonly<Record<string, string>> | undefined;

  public addStack(id: string): TerraformStack {
    const stack = new TerraformStack(this.app, id);
    new alicloud.AlibabaCloudProvider(stack, 'provider', { region: 'cn-hangzhou' });
    return stack;
  }

  public addGroup(scope: Construct, id = 'web'): alicloud.SecurityGroup {
    return new alicloud.SecurityGroup(scope, id, { network: this.network });
  }

  /** Synthesises the app once, and returns one stack. */
  public synth(stack: TerraformStack): Synthesised {
    this.texts ??= preparedApp(this.app);
    return JSON.parse(this.texts[stack.node.id] ?? '') as Synthesised;
  }

  /** Returns a stack's firewall rules by their names in Terraform. */
  public rulesOf(stack: TerraformStack): Resources {
    return this.synth(stack).resource?.['alicloud_security_group_rule'] ?? {};
  }
}

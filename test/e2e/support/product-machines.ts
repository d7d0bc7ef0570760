import { basename } from 'node:path';
import { omitUndefined } from '../../../lib/core/model/options/options';
import { eventually } from '../../../scripts/command';
import { engineImages } from '../../../scripts/engine-images';
import { Machine, MachineCloud, MachineNetwork, Registry, startMachineCloud } from '../../../simulator/lib';
import { Environments } from './environments';
import { sharedSettings, SIMULATED_CLUSTER } from './prod-settings';

/** Chooses the product, and the addresses of its test. */
export interface ProductMachinesProps {
  readonly product: 'rabbitmq' | 'zookeeper' | 'valkey' | 'kafka' | 'rocketmq';
  readonly frontEnd: 'haproxy-keepalived' | 'slb' | 'none';
  /** @default the package's image */
  readonly image?: string;
  readonly cidr: string;
  readonly registryAddress: string;
  /**
   * If set, the simulated cloud also has OSS and a metadata service, which keep their files in this folder.
   * @default it has neither
   */
  readonly servicesFolder?: string;
  /** More settings of the environment. @default none */
  readonly settings?: object;
  /** More keys of the product's entry in `clusters`. @default none */
  readonly cluster?: object;
}

/** Runs the environment `prod` with three hosts of one product on machines of the simulator. */
export class ProductMachines {
  /** Starts the cloud and a registry with the images. Deploys nothing. */
  public static async start(props: ProductMachinesProps): Promise<ProductMachines> {
    const { product, frontEnd, cidr, registryAddress: address, image = engineImages()[product] } = props;
    const network = await MachineNetwork.create(`e2e-${product}-ecs`, cidr);
    const cloud = await startMachineCloud(
      network,
      undefined,
      omitUndefined({ servicesFolder: props.servicesFolder }),
    );
    const { proxy } = engineImages();
    const images = [image, ...(frontEnd === 'haproxy-keepalived' ? [proxy] : [])];
    const registry = await Registry.start(network, { address, images });
    const entry = { product, slot: 1, frontEnd, ...SIMULATED_CLUSTER, memoryMiB: 256 };
    const prod = {
      ...sharedSettings(registry, engineImages(), cidr),
      ...props.settings,
      images: { [product]: basename(image), proxy: basename(proxy) },
      clusters: { [product]: { ...entry, ...props.cluster } },
    };
    const environments = new Environments(cloud.environment, { prod });
    return new ProductMachines(product, network, cloud, environments);
  }

  private constructor(
    private readonly product: string,
    public readonly network: MachineNetwork,
    public readonly cloud: MachineCloud,
    public readonly environments: Environments,
  ) {}

  /** The cluster's outputs, without the prefix that is its name. */
  public get outputs(): Record<string, unknown> {
    return this.environments.outputs('prod', this.product);
  }

  /** Finds the machine whose container `service` is the leader. */
  public leader(service: string): Promise<Machine> {
    const leads = `docker exec ${service} /opt/brokers/bin/${this.product}-node leads`;
    return eventually('a leader', 60, async () => {
      for (const number of [1, 2, 3]) {
        const machine = this.cloud.instances.machine(`prod-${this.product}-${number}`);
        if (machine.isRunning && (await machine.exec(leads)).code === 0) return machine;
      }
      return undefined;
    });
  }

  /** Waits until `status` finds that every host is healthy, and returns what it printed. */
  public whole(): Promise<string> {
    return eventually('all hosts serve', 300, async () => {
      const { code, output } = await this.environments.status('prod');
      if (code !== 0) throw new Error(output);
      return output;
    });
  }

  public async remove(): Promise<void> {
    await this.network.remove();
    this.environments.remove();
    this.cloud.stop();
  }
}

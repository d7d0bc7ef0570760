import { Address4 } from 'ip-address';
import { must, run } from '../../../scripts/command';
import { load } from '../../../scripts/load';
import { provideSimulatorImages } from './images';

/** A Docker resource as listed by `scripts/setup/resources.mjs`. */
interface Resource {
  readonly kind: string;
  readonly id: string;
  readonly name: string;
}

/**
 * A network of machines. Everything on it has the network's name as a prefix and as a label, and is removed
 * with the network.
 */
export class MachineNetwork {
  /**
   * Creates the network, after removing anything that a killed run left of it.
   * @param name the network's name, and the prefix of all names on it. `npm test -- --clean` removes names
   * that begin with `e2e-`.
   * @param subnet e.g. `172.30.20.0/24`
   * @throws Error when an image cannot be built or the subnet is in use
   */
  public static async create(name: string, subnet: string): Promise<MachineNetwork> {
    await provideSimulatorImages();
    const network = new MachineNetwork(name, subnet);
    await network.remove();
    await must('docker', 'network', 'create', ...network.labels, '--subnet', subnet, name);
    return network;
  }

  /** Returns the network that an earlier process created, with everything on it, or creates a new one. */
  public static async resume(name: string, subnet: string): Promise<MachineNetwork> {
    return (await MachineNetwork.find(name, subnet)) ?? MachineNetwork.create(name, subnet);
  }

  /** Returns the network that an earlier process created, if it still exists. */
  public static async find(name: string, subnet: string): Promise<MachineNetwork | undefined> {
    const { code } = await run('docker', ['network', 'inspect', name]);
    return code === 0 ? new MachineNetwork(name, subnet) : undefined;
  }

  /** Removes a network and everything on it, if it exists. */
  public static async takeAway(name: string): Promise<void> {
    await new MachineNetwork(name, '').remove();
  }

  /** The `docker` options that label a new resource as belonging to this network. */
  public readonly labels: readonly string[];

  private constructor(
    public readonly name: string,
    public readonly subnet: string,
  ) {
    this.labels = ['--label', 'cdktf-brokers.stack=machines', '--label', `cdktf-brokers.network=${name}`];
  }

  /** The Docker host's address on this network. */
  public get gateway(): string {
    return this.addressAt(1);
  }

  /** The last address that a container can have. */
  public get lastAddress(): string {
    const last = new Address4(this.subnet).endAddress().bigInt() - 1n;
    return Address4.fromBigInt(last).correctForm();
  }

  /** Returns the subnet's network address plus `offset`. */
  public addressAt(offset: number): string {
    return Address4.fromBigInt(
      new Address4(this.subnet).startAddress().bigInt() + BigInt(offset),
    ).correctForm();
  }

  /** Returns whether an address is in this network. */
  public has(address: string): boolean {
    return Address4.isValid(address) && new Address4(address).isInSubnet(new Address4(this.subnet));
  }

  /** The name of a container or volume on this network. */
  public nameFor(name: string): string {
    return `${this.name}-${name}`;
  }

  /** Removes the machines, registries, disks with their loop devices, volumes and the network. */
  public async remove(): Promise<void> {
    const { removeLeftovers, removePushNames } = await load<{
      removeLeftovers: (resources: readonly Resource[]) => Promise<Resource[]>;
      removePushNames: (prefix: string) => Promise<void>;
    }>('leftovers');
    const left = await removeLeftovers(await this.resources());
    await removePushNames(this.name);
    if (left.length > 0) throw new Error(`could not be removed: ${left.map(({ name }) => name).join(', ')}`);
  }

  /** Lists the Docker resources of this network that still exist. */
  public async leftovers(): Promise<string[]> {
    return (await this.resources()).map(({ kind, name }) => `${kind} ${name}`);
  }

  private async resources(): Promise<Resource[]> {
    const { resourcesOf } = await load<{
      resourcesOf: (of: { network: string }) => Promise<Resource[]>;
    }>('resources');
    return resourcesOf({ network: this.name });
  }
}

import { Address4 } from 'ip-address';
import { must, run } from '../../../scripts/command';
import { load } from '../../../scripts/load';
import { provideSimulatorImages } from './images';

/** What `scripts/setup/resources.mjs` finds on the engine. */
interface Resource {
  readonly kind: string;
  readonly id: string;
  readonly name: string;
}

/** A network of machines; everything on it carries its name as a prefix and as a label, and goes away with it. */
export class MachineNetwork {
  /**
   * Makes the network, after taking away what a killed run left of it.
   * @param name of the network and before all names on it; `npm test -- --clean` takes away what begins with `e2e-`
   * @param subnet e.g. `172.30.20.0/24`
   * @throws Error when an image cannot be built or the subnet is taken
   */
  public static async create(name: string, subnet: string): Promise<MachineNetwork> {
    await provideSimulatorImages();
    const network = new MachineNetwork(name, subnet);
    await network.remove();
    await must('docker', 'network', 'create', ...network.labels, '--subnet', subnet, name);
    return network;
  }

  /** The network that an earlier process has made, with all that is on it; a new one where there is none. */
  public static async resume(name: string, subnet: string): Promise<MachineNetwork> {
    return (await MachineNetwork.find(name, subnet)) ?? MachineNetwork.create(name, subnet);
  }

  /** Returns the network that an earlier process has made, if the engine still has it. */
  public static async find(name: string, subnet: string): Promise<MachineNetwork | undefined> {
    const { code } = await run('docker', ['network', 'inspect', name]);
    return code === 0 ? new MachineNetwork(name, subnet) : undefined;
  }

  /** Takes away a network with all that is on it, where there is one. */
  public static async takeAway(name: string): Promise<void> {
    await new MachineNetwork(name, '').remove();
  }

  /** Options of `docker` that mark what it makes as this network's. */
  public readonly labels: readonly string[];

  private constructor(
    public readonly name: string,
    public readonly subnet: string,
  ) {
    this.labels = ['--label', 'cdktf-brokers.stack=machines', '--label', `cdktf-brokers.network=${name}`];
  }

  /** Address of the engine's own machine on this network. */
  public get gateway(): string {
    return this.addressAt(1);
  }

  /** The last address that a container can have. */
  public get lastAddress(): string {
    const last = new Address4(this.subnet).endAddress().bigInt() - 1n;
    return Address4.fromBigInt(last).correctForm();
  }

  /** Returns the address that is `offset` after the subnet's own. */
  public addressAt(offset: number): string {
    return Address4.fromBigInt(
      new Address4(this.subnet).startAddress().bigInt() + BigInt(offset),
    ).correctForm();
  }

  /** Whether an address is one of this network's. */
  public has(address: string): boolean {
    return Address4.isValid(address) && new Address4(address).isInSubnet(new Address4(this.subnet));
  }

  /** The name of a container or volume on this network. */
  public nameFor(name: string): string {
    return `${this.name}-${name}`;
  }

  /** Takes away machines, registries, disks with their loop devices, volumes and the network. */
  public async remove(): Promise<void> {
    const { removeLeftovers, removePushNames } = await load<{
      removeLeftovers: (resources: readonly Resource[]) => Promise<Resource[]>;
      removePushNames: (prefix: string) => Promise<void>;
    }>('leftovers');
    const left = await removeLeftovers(await this.resources());
    await removePushNames(this.name);
    if (left.length > 0) throw new Error(`could not be removed: ${left.map(({ name }) => name).join(', ')}`);
  }

  /** Names of what the engine still has of this network. */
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

import { eventually } from '../../../scripts/command';
import { AlicloudProvider } from '../provider/provider';
import { formatValue } from '../provider/values';
import { DataDisk } from './data-disk';
import { Machine, MachineProps } from './machine';
import { MachineNetwork } from './network';
import { firewallScript } from './security-rules';

/** An instance as it was requested from the simulated cloud. */
export interface Instance {
  readonly id: string;
  readonly address: string;
  readonly userData: Buffer;
}

/** Properties of a machine that the cloud does not provide. */
export type InstanceMachineProps = Pick<MachineProps, 'image' | 'instanceId' | 'hosts' | 'authority'>;

/** Runs the simulated cloud's instances as machines, with firewalls that follow their security groups. */
export class InstanceMachines {
  protected readonly machines = new Map<string, Machine>();
  /** Keyed by the cloud's disk id. */
  private readonly disks = new Map<string, Promise<DataDisk>>();

  /** @param bootScript runs on each machine together with its firewall script, and must be idempotent */
  public constructor(
    protected readonly network: MachineNetwork,
    protected readonly provider: AlicloudProvider,
    private readonly bootScript = '',
  ) {}

  /** The instance of that name. @throws Error when there is none */
  public instance(name: string): Instance {
    const found = this.provider
      .resources('alicloud_instance')
      .find(({ values }) => values['host_name'] === name);
    if (found === undefined) throw new Error(`no instance ${name} was made`);
    return {
      id: found.id,
      address: formatValue(found.values['private_ip']),
      userData: Buffer.from(formatValue(found.values['user_data']), 'base64'),
    };
  }

  /** Starts the machine of an instance with its data disks, which are the same at each start. */
  public async start(name: string, props: InstanceMachineProps = {}): Promise<Machine> {
    const machine = await Machine.start(this.network, await this.propsOf(name, props));
    this.machines.set(name, machine);
    return machine;
  }

  /** Takes over the machine that an earlier process started for an instance, or creates it if it is gone. */
  protected async takeOver(name: string, props: InstanceMachineProps, running: boolean): Promise<Machine> {
    const machine = await Machine.resume(this.network, await this.propsOf(name, props), running);
    this.machines.set(name, machine);
    return machine;
  }

  /** The machine of that name. @throws Error when it was not started */
  public machine(name: string): Machine {
    const found = this.machines.get(name);
    if (found === undefined) throw new Error(`no machine ${name} was started`);
    return found;
  }

  /** The data disk of the instance of that name. @throws Error when it has none */
  public dataDisk(name: string): Promise<DataDisk> {
    const [disk] = this.disksOf(this.instance(name).id);
    if (disk === undefined) throw new Error(`instance ${name} has no data disk`);
    return disk;
  }

  /** Returns the container name for the machine of that name, which need not exist yet. */
  public containerOf(name: string): string {
    return this.network.nameFor(name);
  }

  /**
   * Waits until the container on each machine reports that it is healthy. The default timeout is three times
   * what a busy Docker engine needs.
   */
  public async ready(names: readonly string[] = [...this.machines.keys()], seconds = 300): Promise<void> {
    await Promise.all(names.map((name) => this.waitUntilServing(name, seconds)));
  }

  /** The stages that a machine reported during its first boot, one per line. */
  public stages(name: string): Promise<string> {
    return this.machine(name).execOrThrow("grep '^brokers: ' /var/log/cloud-init-output.log");
  }

  /** Removes all machines and their disks. */
  public async remove(): Promise<void> {
    for (const machine of this.machines.values()) await machine.destroy();
    this.machines.clear();
    for (const id of [...this.disks.keys()]) await this.removeDisk(id);
  }

  private disksOf(instanceId: string): readonly Promise<DataDisk>[] {
    return this.provider
      .resources('alicloud_ecs_disk_attachment')
      .filter(({ values }) => values['instance_id'] === instanceId)
      .map(({ values }) => this.disk(formatValue(values['disk_id'])));
  }

  private async propsOf(name: string, props: InstanceMachineProps): Promise<MachineProps> {
    const { id, address, userData } = this.instance(name);
    return {
      name,
      address,
      userData,
      ramDisk: true,
      atBoot: () => this.scriptOf(address),
      disks: await Promise.all(this.disksOf(id)),
      ...props,
    };
  }

  /** Returns the script that a machine must run at each boot, and when the cloud's security rules change. */
  protected scriptOf(address: string): string {
    return `${firewallScript(this.provider, address, this.network.gateway)}\n${this.bootScript}`;
  }

  /** Returns the disk with this cloud id. Creates a blank one on first use. */
  protected disk(id: string): Promise<DataDisk> {
    return this.disks.getOrInsertComputed(id, () =>
      this.findDisk(id).then(
        (found) => found ?? DataDisk.create(this.network, serialOf(id), this.sizeMiBOf(id)),
      ),
    );
  }

  /** Removes a disk with its data, if it was ever created. */
  protected async removeDisk(id: string): Promise<void> {
    const disk = (await this.disks.get(id)) ?? (await this.findDisk(id));
    this.disks.delete(id);
    await disk?.remove();
  }

  /** RabbitMQ blocks publishers on a disk that is smaller than its memory. Unwritten blocks take no space. */
  private sizeMiBOf(diskId: string): number {
    const disk = this.provider.resources('alicloud_ecs_disk').find(({ id }) => id === diskId);
    return 1024 * Number(disk?.values['size']);
  }

  private findDisk(id: string): Promise<DataDisk | undefined> {
    return DataDisk.find(this.network, serialOf(id));
  }

  private async waitUntilServing(name: string, seconds: number): Promise<void> {
    const [container, command] = name.includes('proxy')
      ? ['proxy', 'proxy-ready']
      : ['rabbitmq', 'rabbitmq-node ready'];
    await eventually(`${name} serves`, seconds, async () => {
      const { code, output } = await this.machine(name).exec(
        `docker exec ${container} /opt/brokers/bin/${command}`,
      );
      if (code !== 0) throw new Error(output.trim());
      return true;
    });
  }
}

/** Returns the serial number that the disk with this id has inside a machine. */
export function serialOf(diskId: string): string {
  return diskId.replace('d-', '');
}

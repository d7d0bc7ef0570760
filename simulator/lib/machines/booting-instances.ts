import { run } from '../../../scripts/command';
import { CloudMachines } from '../provider/ecs-api';
import { Operation } from '../provider/journal';
import { AlicloudProvider } from '../provider/provider';
import { spelled } from '../provider/values';
import { Renewal } from '../renewal';
import { InstanceMachineProps, InstanceMachines, serialOf } from './instances';
import { Machine } from './machine';
import { MachineNetwork } from './network';

const INSTANCE = 'alicloud_instance';
const ATTACHMENT = 'alicloud_ecs_disk_attachment';
const DISK = 'alicloud_ecs_disk';
/** Resources whose change is one of what machines let through. */
const FIREWALL: readonly string[] = [
  'alicloud_security_group_rule',
  'alicloud_havip_attachment',
  'alicloud_slb_load_balancer',
  INSTANCE,
];
/** Runs a script that comes on standard input from a file: what reads its own standard input would else read the rest of it. */
const FROM_FILE = [
  'script=$(mktemp /run/command.XXXXXX)',
  // A busy Docker engine may not signal the end of the input.
  'head -c "$2" >"$script"',
  'code=0',
  'timeout "$1" sh "$script" </dev/null 2>&1 || code=$?',
  'rm "$script"',
  'exit "$code"',
].join('\n');
const TIMED_OUT = 124;

/** Machines that boot when their instances are made, go with them, and run what Cloud Assistant is asked to run. */
export class BootingInstances extends InstanceMachines implements CloudMachines {
  /** By the id of the instance. */
  private readonly booting = new Map<string, Promise<Machine>>();
  private readonly online = new Set<string>();
  private readonly renewing = new Map<string, Promise<void>>();
  private readonly firewalls = new Renewal(() => this.renewFirewalls());

  /**
   * @param machineProps of the machine with that host name
   * @param bootScript is run on each machine with its firewall, and can be run again
   */
  public constructor(
    network: MachineNetwork,
    provider: AlicloudProvider,
    private readonly machineProps: (name: string) => InstanceMachineProps,
    bootScript?: string,
  ) {
    super(network, provider, bootScript);
  }

  /** Does to the machines what the cloud has just done to their instances and disks. */
  public async follow(operation: Operation): Promise<void> {
    const { type, id } = operation;
    switch (`${operation.operation} ${type}`) {
      case `create ${INSTANCE}`: {
        if (this.provider.faults.takes('no-boot')) break;
        const name = this.hostName(id);
        // The cloud calls an instance running long before it has booted, and Terraform goes on.
        this.know(id, this.start(name, { instanceId: id, ...this.machineProps(name) }));
        break;
      }
      case `update ${INSTANCE}`:
        await this.endInterruption(operation);
        if (operation.changed.includes('status')) await this.turn(id);
        break;
      case `delete ${INSTANCE}`:
        await this.takeAway(id);
        break;
      case `create ${ATTACHMENT}`:
        await this.attach(id);
        break;
      case `delete ${ATTACHMENT}`:
        await this.detach(id);
        break;
      case `delete ${DISK}`:
        await this.removeDisk(id);
        break;
    }
    if (FIREWALL.includes(type)) this.rulesChanged();
  }

  /** Takes over the machines that an earlier process created, and recreates those that are gone. */
  public async resume(): Promise<void> {
    for (const { id, values } of this.provider.resources(INSTANCE)) {
      const name = this.hostName(id);
      const running = values['status'] !== 'Stopped';
      this.know(id, this.takeOver(name, { instanceId: id, ...this.machineProps(name) }, running), running);
    }
    await Promise.allSettled(this.booting.values());
    await this.firewalls.request();
  }

  /** Takes the machine of a host away as somebody does in the console, and its data disk too where that is `lost`. */
  public async lose(name: string, disk: 'kept' | 'lost'): Promise<void> {
    const { id } = this.instance(name);
    await this.takeAway(id);
    await this.loseDisk(name, disk);
    this.provider.remove(INSTANCE, id);
  }

  /** Detaches the data disk of a host as somebody does in the console, and deletes it where it is `lost`. */
  public async loseDisk(name: string, disk: 'kept' | 'lost'): Promise<void> {
    const instance = this.instance(name).id;
    for (const { id, values } of this.provider.resources(ATTACHMENT)) {
      if (values['instance_id'] !== instance) continue;
      this.provider.remove(ATTACHMENT, id);
      await this.detach(id);
      if (disk === 'kept') continue;
      const diskId = spelled(values['disk_id']);
      this.provider.remove(DISK, diskId);
      await this.removeDisk(diskId);
    }
  }

  public rulesChanged(): void {
    void this.firewalls.request();
  }

  public isOnline(instanceId: string): boolean {
    // The cloud misses an agent without power as well.
    const machine = this.machines.get(this.hostName(instanceId));
    return this.online.has(instanceId) && machine?.isRunning === true;
  }

  public async run(
    instanceId: string,
    script: string,
    seconds: number,
  ): Promise<{ readonly code?: number; readonly output: string }> {
    await this.firewalls.settled();
    const machine = await this.booting.get(instanceId);
    if (machine === undefined) throw new Error(`there is no machine ${instanceId}`);
    const numbers = [seconds, Buffer.byteLength(script)].map(String);
    const shell = ['exec', '--interactive', machine.container, 'sh', '-c', FROM_FILE, 'run', ...numbers];
    const { code, output } = await run('docker', shell, { input: script });
    return code === TIMED_OUT ? { output } : { code, output };
  }

  public async stop(instanceId: string): Promise<void> {
    this.online.delete(instanceId);
    await (await this.booting.get(instanceId))?.shutDown();
  }

  public async boot(instanceId: string): Promise<void> {
    await this.renewing.get(instanceId);
    await (await this.booting.get(instanceId))?.boot();
    this.online.add(instanceId);
  }

  /** Cuts the power of a machine, and boots it again. @throws Error when there is none of that name */
  public async cutPower(name: string): Promise<void> {
    const { id } = this.instance(name);
    this.online.delete(id);
    await (await this.booting.get(id))?.powerOff();
    await this.boot(id);
  }

  public async renewSystemDisk(instanceId: string): Promise<void> {
    const machine = await this.booting.get(instanceId);
    if (machine === undefined) return;
    const renewing = machine.renew(this.instance(machine.name).userData);
    this.renewing.set(instanceId, renewing);
    await renewing;
  }

  private know(id: string, starting: Promise<Machine>, running = true): void {
    this.booting.set(id, starting);
    starting.then(
      () => {
        if (running) this.online.add(id);
      },
      (error: unknown) => {
        console.error(`the machine of ${id} does not boot: ${String(error)}`);
      },
    );
  }

  private async takeAway(id: string): Promise<void> {
    const machine = await this.booting.get(id);
    if (machine === undefined) return;
    this.online.delete(id);
    this.booting.delete(id);
    this.machines.delete(machine.name);
    await machine.destroy();
  }

  /** Boots an instance after a change that the provider does not make while it runs. */
  private async endInterruption({ id, interruption }: Operation): Promise<void> {
    if (interruption === undefined) return;
    // The cloud has stopped it before a change of this kind.
    if (interruption !== 'stopped') await this.stop(id);
    if (interruption === 'reset') await this.renewSystemDisk(id);
    await this.boot(id);
  }

  /** Starts or stops an instance as the cloud says that it is. */
  private async turn(id: string): Promise<void> {
    const instance = this.provider.resources(INSTANCE).find((each) => each.id === id);
    await (instance?.values['status'] === 'Stopped' ? this.stop(id) : this.boot(id));
  }

  private async attach(attachmentId: string): Promise<void> {
    const attachment = this.provider.resources(ATTACHMENT).find(({ id }) => id === attachmentId);
    const machine = await this.booting.get(spelled(attachment?.values['instance_id']));
    await machine?.attach(await this.disk(spelled(attachment?.values['disk_id'])));
  }

  /** @param attachmentId has the ids of the disk and of the instance, as the provider makes it */
  private async detach(attachmentId: string): Promise<void> {
    const [disk = '', instance = ''] = attachmentId.split(':');
    await (await this.booting.get(instance))?.detach(serialOf(disk));
  }

  private hostName(id: string): string {
    const instance = this.provider.resources(INSTANCE).find((each) => each.id === id);
    return spelled(instance?.values['host_name']);
  }

  /** Brings all machines the rules that there are by now: each may name any machine. */
  private async renewFirewalls(): Promise<void> {
    await Promise.allSettled(this.booting.values());
    const renewed = [...this.machines.values()]
      .filter(({ isRunning }) => isRunning)
      .map(async (machine) => {
        await machine.must(this.scriptOf(machine.address));
      });
    for (const result of await Promise.allSettled(renewed))
      if (result.status === 'rejected')
        console.error(`rules do not reach a machine: ${String(result.reason)}`);
  }
}

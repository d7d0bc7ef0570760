import { must, run } from '../../../scripts/command';
import { load } from '../../../scripts/load';
import { MachineNetwork } from './network';

/** The functions of `scripts/setup/machine-disks.mjs`. */
interface MachineDisks {
  readonly DISK_LABEL: string;
  readonly createDisk: (volume: string, sizeMiB: number) => Promise<LoopDevice>;
  readonly findDisk: (volume: string) => Promise<LoopDevice>;
  readonly growDisk: (volume: string, sizeMiB: number) => Promise<void>;
  readonly snapshotDisk: (volume: string) => Promise<void>;
  readonly revertDisk: (volume: string) => Promise<void>;
  readonly releaseDisk: (volume: string) => Promise<void>;
}

/** A block device of the engine's kernel. */
export interface LoopDevice {
  /** Its name there, e.g. `loop3`. */
  readonly device: string;
  readonly major: number;
  readonly minor: number;
}

/** A disk of its own, as `alicloud_ecs_disk` is one: blank at first, outlives the machines that it is attached to. */
export class DataDisk {
  /**
   * @param id shows in the machine as `/dev/disk/by-id/virtio-<id>`, as the cloud's disk ids do without their `d-`
   * @throws Error when the engine's kernel has no loop devices
   */
  public static async create(network: MachineNetwork, id: string, sizeMiB: number): Promise<DataDisk> {
    const { DISK_LABEL, createDisk } = await load<MachineDisks>('machine-disks');
    const volume = volumeOf(network, id);
    await must('docker', 'volume', 'create', ...network.labels, '--label', DISK_LABEL, volume);
    return new DataDisk(id, volume, await createDisk(volume, sizeMiB));
  }

  /** The disk that an earlier process has made, with its data; undefined when there is none. */
  public static async find(network: MachineNetwork, id: string): Promise<DataDisk | undefined> {
    const volume = volumeOf(network, id);
    if ((await run('docker', ['volume', 'inspect', volume])).code !== 0) return undefined;
    return new DataDisk(id, volume, await (await load<MachineDisks>('machine-disks')).findDisk(volume));
  }

  private constructor(
    public readonly id: string,
    private readonly volume: string,
    public readonly loop: LoopDevice,
  ) {}

  /** Makes the disk larger while machines run, as `ResizeDisk` of type `online` does. */
  public async grow(sizeMiB: number): Promise<void> {
    await (await load<MachineDisks>('machine-disks')).growDisk(this.volume, sizeMiB);
  }

  /** Keeps what has reached the disk, in the place of its last snapshot. */
  public async snapshot(): Promise<void> {
    await (await load<MachineDisks>('machine-disks')).snapshotDisk(this.volume);
  }

  /** Puts the disk back to its snapshot, as `ResetDisk` does. Its machine must be off. */
  public async rollBack(): Promise<void> {
    await (await load<MachineDisks>('machine-disks')).revertDisk(this.volume);
  }

  /** Removes the disk with its data. A machine that still has it keeps it until it ends. */
  public async remove(): Promise<void> {
    await (await load<MachineDisks>('machine-disks')).releaseDisk(this.volume);
    await must('docker', 'volume', 'rm', this.volume);
  }
}

function volumeOf(network: MachineNetwork, id: string): string {
  return network.nameFor(`disk-${id}`);
}

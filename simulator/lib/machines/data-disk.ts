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

/** A block device in the Docker host's kernel. */
export interface LoopDevice {
  /** The device name, e.g. `loop3`. */
  readonly device: string;
  readonly major: number;
  readonly minor: number;
}

/**
 * A separate disk, like an `alicloud_ecs_disk`. It starts blank and outlives the machines it is attached to.
 */
export class DataDisk {
  /**
   * @param id appears in the machine as `/dev/disk/by-id/virtio-<id>`, like a cloud disk id without its `d-`
   * @throws Error when the Docker host's kernel has no loop devices
   */
  public static async create(network: MachineNetwork, id: string, sizeMiB: number): Promise<DataDisk> {
    const { DISK_LABEL, createDisk } = await load<MachineDisks>('machine-disks');
    const volume = volumeOf(network, id);
    await must('docker', 'volume', 'create', ...network.labels, '--label', DISK_LABEL, volume);
    return new DataDisk(id, volume, await createDisk(volume, sizeMiB));
  }

  /** Returns the disk that an earlier process created, with its data, or undefined if there is none. */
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

  /** Grows the disk while machines run, like `ResizeDisk` with type `online`. */
  public async grow(sizeMiB: number): Promise<void> {
    await (await load<MachineDisks>('machine-disks')).growDisk(this.volume, sizeMiB);
  }

  /** Takes a snapshot of the data written to the disk, replacing the previous snapshot. */
  public async snapshot(): Promise<void> {
    await (await load<MachineDisks>('machine-disks')).snapshotDisk(this.volume);
  }

  /** Reverts the disk to its snapshot, like `ResetDisk`. Its machine must be off. */
  public async rollBack(): Promise<void> {
    await (await load<MachineDisks>('machine-disks')).revertDisk(this.volume);
  }

  /**
   * Removes the disk with its data. A machine that still has it attached can use it until the machine stops.
   */
  public async remove(): Promise<void> {
    await (await load<MachineDisks>('machine-disks')).releaseDisk(this.volume);
    await must('docker', 'volume', 'rm', this.volume);
  }
}

function volumeOf(network: MachineNetwork, id: string): string {
  return network.nameFor(`disk-${id}`);
}

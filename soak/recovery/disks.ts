import { must } from '../../scripts/command';
import { load } from '../../scripts/load';

const SIZE_MIB = 32_768;

type Step = (volume: string) => Promise<void>;

/** Lists what this file uses of `scripts/setup/machine-disks.mjs`. */
interface MachineDisks extends Record<`${'format' | 'flush' | 'snapshot' | 'revert' | 'release'}Disk`, Step> {
  readonly DISK_LABEL: string;
  readonly createDisk: (volume: string, sizeMiB: number) => Promise<{ readonly device: string }>;
}

/** Provides ext4 block devices that can lose unflushed writes. Their backing files are sparse. */
export class Disks {
  /** The paths of the devices. */
  public readonly devices: string[] = [];
  private readonly volumes: string[] = [];

  public constructor(private readonly prefix: string) {}

  public async add(count: number): Promise<void> {
    const { DISK_LABEL, createDisk, formatDisk } = await load<MachineDisks>('machine-disks');
    while (this.volumes.length < count) {
      const volume = `${this.prefix}-${this.volumes.length + 1}`;
      await must('docker', 'volume', 'create', '--label', DISK_LABEL, volume);
      this.volumes.push(volume);
      this.devices.push(`/dev/${(await createDisk(volume, SIZE_MIB)).device}`);
      await formatDisk(volume);
    }
  }

  /** Flushes all writes so far, as the kernel does after `vm.dirty_expire_centisecs`. */
  public async flush(): Promise<void> {
    const { flushDisk } = await load<MachineDisks>('machine-disks');
    await Promise.all(this.volumes.map(flushDisk));
  }

  /**
   * Discards all writes that have not been flushed. The writing processes must be paused.
   * @param end stops the writing processes, after which the engine unmounts the disks
   */
  public async cutPower(end: () => Promise<void>): Promise<void> {
    const { snapshotDisk, revertDisk } = await load<MachineDisks>('machine-disks');
    await Promise.all(this.volumes.map(snapshotDisk));
    await end();
    await Promise.all(this.volumes.map(revertDisk));
  }

  public async remove(): Promise<void> {
    const { releaseDisk } = await load<MachineDisks>('machine-disks');
    for (const volume of this.volumes) {
      await releaseDisk(volume);
      await must('docker', 'volume', 'rm', volume);
    }
  }
}

import { must } from '../../scripts/command';
import { load } from '../../scripts/load';
import type { Place } from '../../test/e2e/apps/stack';
import { Fault, repeatedly, Step } from '../../test/e2e/checker/fault';
import { freezing } from '../../test/e2e/checker/host-faults';
import type { Deployment } from '../../test/e2e/support/deployment';

const SIZE_MIB = 32_768;
const PLANNED_VOLUME = /docker_volume\.\S+ will be created[^]*?\+ name += "(.+)"/g;

type DiskAction = (volume: string) => Promise<void>;

/** Lists what this file uses of `scripts/setup/machine-disks.mjs`. */
interface MachineDisks extends Record<
  `${'format' | 'flush' | 'snapshot' | 'revert' | 'release'}Disk`,
  DiskAction
> {
  readonly DISK_LABEL: string;
  readonly createDisk: (volume: string, sizeMiB: number) => Promise<{ readonly device: string }>;
}

/** Provides ext4 block devices that can lose unflushed writes. Their backing files are sparse. */
export class Disks {
  /** The path of each device, by the deployment's volume on it. */
  private readonly devices: Record<string, string> = {};
  /** The volumes with the backing files. */
  private readonly volumes: string[] = [];

  public constructor(private readonly deployment: Pick<Deployment<Place>, 'environment' | 'plan'>) {}

  /**
   * Gives each volume of the deployment a disk. Call it before the first deploy.
   * @param sizesMiB the size of each disk that a test fills, by volume
   */
  public async create(sizesMiB: Readonly<Record<string, number>> = {}): Promise<void> {
    const { DISK_LABEL, createDisk, formatDisk, releaseDisk } = await load<MachineDisks>('machine-disks');
    this.deployment.environment['DEVICES'] = '{}';
    const { output } = await this.deployment.plan();
    for (const [, name = ''] of output.matchAll(PLANNED_VOLUME)) {
      // The deployment removes what has its prefix.
      const volume = `e2e-disk-of-${name}`;
      await must('docker', 'volume', 'create', '--label', DISK_LABEL, volume);
      this.volumes.push(volume);
      // A killed run leaves its devices attached.
      await releaseDisk(volume);
      this.devices[name] = `/dev/${(await createDisk(volume, sizesMiB[name] ?? SIZE_MIB)).device}`;
      await formatDisk(volume);
    }
    if (this.volumes.length === 0) throw new Error(`the plan creates no volume:\n${output}`);
    this.deployment.environment['DEVICES'] = JSON.stringify(this.devices);
  }

  /** Describes a power cut of all containers that use the disks, as a fault for the checker. */
  public powerCut(): Fault {
    return {
      name: 'power cut',
      holdSeconds: [0, 2],
      aim: async () => {
        const filters = Object.keys(this.devices).map((name) => `--filter=volume=${name}`);
        const containers = (await must('docker', 'ps', '--format={{.Names}}', ...filters)).split('\n');
        const onAll = (action: string, doneAlready: RegExp): Step => ({
          command: ['docker', action, ...containers],
          doneAlready,
        });
        return {
          target: 'all hosts',
          // A busy engine may fail to pause one of them, so each is paused again.
          inject: [onAll('pause', /./), ...containers.map(freezing)],
          work: () => this.cutPower(() => repeatedly(onAll('kill', /is not running/))),
          heal: [
            onAll('unpause', /is not (?:paused|running)/),
            { command: ['docker', 'start', ...containers] },
          ],
        };
      },
    };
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

  /** Call it after the deployment is removed. */
  public async remove(): Promise<void> {
    const { releaseDisk } = await load<MachineDisks>('machine-disks');
    for (const volume of this.volumes) {
      await releaseDisk(volume);
      await must('docker', 'volume', 'rm', volume);
    }
  }
}
